// SPDX-License-Identifier: Apache-2.0

/// The ports and loopback endpoints that are the same on every node.
@NullMarked
package warren.net.port;

import org.jspecify.annotations.NullMarked;
