// SPDX-License-Identifier: Apache-2.0

/// The kernel's connection tracking table, through ctnetlink.
@NullMarked
package warren.linux.conntrack;

import org.jspecify.annotations.NullMarked;
