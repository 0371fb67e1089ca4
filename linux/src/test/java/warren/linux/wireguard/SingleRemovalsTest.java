// SPDX-License-Identifier: Apache-2.0
package warren.linux.wireguard;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;
import warren.net.InterfaceConfig;
import warren.net.InterfaceState;
import warren.net.IpPrefix;
import warren.net.PeerConfig;
import warren.net.PeerState;
import warren.net.PresharedKey;
import warren.net.PublicKey;

class SingleRemovalsTest {
    private static final PublicKey ALPHA = new PublicKey(Captured.key(3));
    private static final PublicKey BETA = new PublicKey(Captured.key(5));
    private static final IpPrefix ONE = IpPrefix.parse("10.100.0.1/32");
    private static final IpPrefix TWO = IpPrefix.parse("10.100.0.2/32");
    private static final InterfaceState NOW =
            new InterfaceState(null, 0, 0, List.of(peer(ALPHA, ONE), peer(BETA, TWO)));

    private static PeerState peer(PublicKey key, IpPrefix allowed) {
        return new PeerState(key, PresharedKey.none(), null, null, 0, 0, 0, List.of(allowed));
    }

    @Test
    void prefixIsRemovedThroughATemporaryPeer() {
        List<PeerConfig> peers = replace(removal(ALPHA, ONE));
        assertEquals(3, peers.size());
        PeerConfig temporaryPeer = peers.getFirst();
        assertEquals(List.of(ONE), temporaryPeer.allowedIps().added());
        assertEquals(PeerConfig.removal(temporaryPeer.publicKey()), peers.get(1));
        assertEquals(PeerConfig.of(ALPHA), peers.getLast());
    }

    @Test
    void prefixOfAnotherPeerIsKept() {
        assertEquals(List.of(PeerConfig.of(ALPHA)), replace(removal(ALPHA, TWO)));
    }

    @Test
    void prefixMovesBetweenPeersWithoutAGap() {
        PeerConfig addition = PeerConfig.of(BETA).changingAllowedIps(List.of(), List.of(ONE));
        assertEquals(
                List.of(PeerConfig.of(ALPHA), addition), replace(removal(ALPHA, ONE), addition));
    }

    private static PeerConfig removal(PublicKey peer, IpPrefix removed) {
        return PeerConfig.of(peer).changingAllowedIps(List.of(removed), List.of());
    }

    private static List<PeerConfig> replace(PeerConfig... changes) {
        InterfaceConfig change = InterfaceConfig.unchanged().withPeers(List.of(changes));
        return SingleRemovals.replace(change, NOW).peers();
    }
}
