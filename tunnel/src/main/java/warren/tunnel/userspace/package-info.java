// SPDX-License-Identifier: Apache-2.0

/// A running userspace WireGuard interface. Packet loops carry packets between a TUN interface and
/// UDP sockets, around the pure protocol of `warren.wireguard`. Alongside them run a timer and a
/// monitor of the interface, and requests from the UAPI socket change the tunnel. Packet loops are
/// platform threads and allocate nothing; all other work is serialised by one lock.
/// `UserspaceInterface` assembles the parts and tears them down.
@NullMarked
package warren.tunnel.userspace;

import org.jspecify.annotations.NullMarked;
