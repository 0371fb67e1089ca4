// SPDX-License-Identifier: Apache-2.0

/// Pings of a chosen size, which the JDK cannot send.
@NullMarked
package warren.linux.icmp;

import org.jspecify.annotations.NullMarked;
