// SPDX-License-Identifier: Apache-2.0
package warren.net;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A change to a WireGuard tunnel. Whatever is null, false or not listed stays as it is. Immutable,
/// except that the owner may wipe the keys.
///
/// @param privateKey the new key; the all-zero key removes the tunnel's key
/// @param listenPort 0 to 65535; 0 lets the kernel choose
/// @param fwmark the unsigned mark of outgoing datagrams; 0 for none
/// @param replacePeers whether to remove every peer not listed, with its sessions
/// @param peers changes of peers, applied in order
public record InterfaceConfig(
        @Nullable PrivateKey privateKey,
        @Nullable Integer listenPort,
        @Nullable Integer fwmark,
        boolean replacePeers,
        List<PeerConfig> peers) {
    public InterfaceConfig {
        if (listenPort != null && (listenPort < 0 || listenPort > 65535)) {
            throw new IllegalArgumentException("port " + listenPort + " is not within 0..65535");
        }
        peers = List.copyOf(peers);
    }

    /// Changes nothing; start from it and add changes.
    public static InterfaceConfig unchanged() {
        return new InterfaceConfig(null, null, null, false, List.of());
    }

    public InterfaceConfig withPrivateKey(PrivateKey key) {
        return new InterfaceConfig(key, listenPort, fwmark, replacePeers, peers);
    }

    public InterfaceConfig withListenPort(int port) {
        return new InterfaceConfig(privateKey, port, fwmark, replacePeers, peers);
    }

    public InterfaceConfig withFwmark(int mark) {
        return new InterfaceConfig(privateKey, listenPort, mark, replacePeers, peers);
    }

    public InterfaceConfig replacingPeers() {
        return new InterfaceConfig(privateKey, listenPort, fwmark, true, peers);
    }

    public InterfaceConfig withPeer(PeerConfig peer) {
        List<PeerConfig> more = new ArrayList<>(peers);
        more.add(peer);
        return withPeers(more);
    }

    public InterfaceConfig withPeers(List<PeerConfig> all) {
        return new InterfaceConfig(privateKey, listenPort, fwmark, replacePeers, all);
    }
}
