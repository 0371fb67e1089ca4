// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import warren.agent.machine.tunnel.DesiredPeer;
import warren.agent.machine.tunnel.FakeTunnel;
import warren.agent.membership.key.KeyRotation;
import warren.agent.membership.key.KeySwitch;
import warren.cluster.node.NodeId;
import warren.net.InterfaceState;
import warren.net.PeerState;
import warren.net.PresharedKey;
import warren.net.PrivateKey;
import warren.net.PublicKey;
import warren.paths.NewSession;
import warren.wireguard.X25519;

/// With a device that cannot keep sessions, like the kernel's.
class KeySwitchTest {
    private static final NodeId PEER = new NodeId(0, 2);
    private static final Instant NOW = Instant.EPOCH;
    private static final PrivateKey OWN = KeyRotation.generate(new Random(1));
    private static final PublicKey OLD =
            new X25519().publicKey(KeyRotation.generate(new Random(2)));
    private static final PublicKey NEW =
            new X25519().publicKey(KeyRotation.generate(new Random(3)));

    /// The milliseconds at which the handshake is repeated.
    private static List<Long> repeats(int self, Instant previousHandshake, long succeedsAt) {
        KeySwitch keys = new KeySwitch(new FakeTunnel(), new NodeId(0, self));
        List<DesiredPeer> desiredPeers =
                List.of(
                        new DesiredPeer(
                                PEER,
                                NEW,
                                PresharedKey.none(),
                                List.of(),
                                null,
                                NewSession.IF_NEEDED,
                                false,
                                0));
        List<Long> repeats = new ArrayList<>();
        long end = TimeUnit.MINUTES.toNanos(1);
        for (long nanos = 0; nanos < end; nanos = keys.dueNanos(end)) {
            long millis = nanos / 1_000_000;
            Instant handshake = millis >= succeedsAt ? NOW : null;
            PeerState peer =
                    new PeerState(
                            nanos == 0 ? OLD : NEW,
                            PresharedKey.none(),
                            null,
                            nanos == 0 ? previousHandshake : handshake,
                            0,
                            0,
                            0,
                            List.of());
            if (keys.apply(
                            OWN,
                            desiredPeers,
                            new InterfaceState(OWN, 1, 0, List.of(peer)),
                            Map.of(PEER, peer),
                            NOW,
                            nanos)
                    .recreate()
                    .contains(NEW)) {
                repeats.add(millis);
            }
        }
        return repeats;
    }

    @Test
    void theTwoEndsRepeatAtDifferentTimesAndThenStop() {
        assertEquals(List.of(350L, 1050L, 2450L, 5250L), repeats(1, NOW, Long.MAX_VALUE));
        assertEquals(List.of(550L, 1650L, 3850L), repeats(3, NOW, Long.MAX_VALUE));
    }

    @Test
    void completedHandshakeIsNotRepeated() {
        assertEquals(List.of(350L), repeats(1, NOW, 400));
    }

    @Test
    void idlePeerNeedsNoHandshake() {
        assertEquals(List.of(), repeats(1, null, Long.MAX_VALUE));
    }
}
