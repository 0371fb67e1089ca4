// SPDX-License-Identifier: Apache-2.0

/// The kernel's own WireGuard, over generic netlink: [warren.linux.wireguard.Wireguard] reads and
/// changes a tunnel using the types of `warren.net`. The interface itself is created with
/// `warren.linux.route`.
@NullMarked
package warren.linux.wireguard;

import org.jspecify.annotations.NullMarked;
