// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.userspace;

import java.nio.file.Path;
import warren.wireguard.Aead;

/// How to run a tunnel. Immutable.
///
/// @param name of the interface
/// @param aead encrypts transport data
/// @param offloads to use if the kernel has them
/// @param queues of the interface; only one if the kernel refuses more
/// @param shared whether one thread serves both directions, if there is one queue
/// @param socketDirectory contains the UAPI socket
/// @param stateDirectory contains the handshake timestamps
public record TunnelOptions(
        String name,
        Aead aead,
        Offloads offloads,
        int queues,
        boolean shared,
        Path socketDirectory,
        Path stateDirectory) {
    /// The initial MTU of every WireGuard interface: Ethernet's 1500 less 80 for an IPv6 underlay.
    public static final int DEFAULT_MTU = 1420;
}
