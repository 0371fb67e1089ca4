// SPDX-License-Identifier: Apache-2.0
package warren.linux.wireguard;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import warren.net.InterfaceConfig;
import warren.net.InterfaceState;
import warren.net.IpPrefix;
import warren.net.PeerConfig;
import warren.net.PublicKey;

/// Removes single allowed IPs even on kernels that can only replace the whole list, which would
/// drop packets. An allowed IP belongs to the last peer it was assigned to, so the request assigns
/// them to a temporary peer and then removes that peer.
final class SingleRemovals {
    /// The temporary peer's public key. No matching private key is known or needed.
    private static final PublicKey TEMPORARY_PEER =
            new PublicKey("warren takes allowed ips by this".getBytes(StandardCharsets.US_ASCII));

    private SingleRemovals() {}

    static boolean has(InterfaceConfig change) {
        return change.peers().stream().anyMatch(peer -> !peer.allowedIps().removed().isEmpty());
    }

    /// The same change without single removals.
    ///
    /// @param now the tunnel's state; a prefix is removed only if that peer owns it
    static InterfaceConfig replace(InterfaceConfig change, InterfaceState now) {
        Set<IpPrefix> given = new HashSet<>();
        change.peers().forEach(peer -> given.addAll(peer.allowedIps().added()));
        List<IpPrefix> taken = new ArrayList<>();
        List<PeerConfig> peers = new ArrayList<>();
        for (PeerConfig peer : change.peers()) {
            now.peer(peer.publicKey()).stream()
                    .flatMap(state -> state.allowedIps().stream())
                    .filter(peer.allowedIps().removed()::contains)
                    .filter(prefix -> !given.contains(prefix))
                    .forEach(taken::add);
            peers.add(
                    peer.allowedIps().removed().isEmpty()
                            ? peer
                            : peer.changingAllowedIps(List.of(), peer.allowedIps().added()));
        }
        if (!taken.isEmpty()) {
            peers.addFirst(PeerConfig.removal(TEMPORARY_PEER));
            peers.addFirst(PeerConfig.of(TEMPORARY_PEER).changingAllowedIps(List.of(), taken));
        }
        return change.withPeers(peers);
    }
}
