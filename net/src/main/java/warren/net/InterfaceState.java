// SPDX-License-Identifier: Apache-2.0
package warren.net;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The state that a WireGuard tunnel reports. Immutable. Contains secrets: it never prints them,
/// and its owner destroys the keys when done.
///
/// @param privateKey the tunnel's key; null if it has none
/// @param listenPort the bound UDP port; 0 if none is bound
/// @param fwmark the unsigned mark of outgoing datagrams; 0 for none
/// @param peers in no particular order
public record InterfaceState(
        @Nullable PrivateKey privateKey, int listenPort, int fwmark, List<PeerState> peers) {
    public InterfaceState {
        peers = List.copyOf(peers);
    }

    public Optional<PeerState> peer(PublicKey publicKey) {
        return peers.stream().filter(peer -> peer.publicKey().equals(publicKey)).findFirst();
    }

    /// Wipes all keys.
    public void destroy() {
        if (privateKey != null) {
            privateKey.destroy();
        }
        peers.forEach(peer -> peer.presharedKey().destroy());
    }
}
