// SPDX-License-Identifier: Apache-2.0
package warren.wireguard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import warren.net.PrivateKey;
import warren.net.PublicKey;

class KeyRotationSessionTest {
    private final TestPair pair = TestPair.connected();
    private final Random random =
            new Random(-Long.getLong("warren.seed", 1)); // the pair uses 1 and 2

    private PrivateKey key() {
        byte[] bytes = new byte[32];
        random.nextBytes(bytes);
        return new PrivateKey(bytes);
    }

    private static void follow(TestNode node, PublicKey key) {
        node.device.rotatePeerKey(
                node.device.peers().getFirst().publicKey(), key, node.now, node.outbox);
        node.drain();
    }

    @Test
    void noPacketIsLostInAnyOrderOfSwitchesAndDeliveries() {
        int expected = pair.a.delivered.size() + pair.b.delivered.size();
        for (int step = 0; step < 3000; step++) {
            pair.at(pair.a.now + 10_000_000);
            TestNode node = random.nextBoolean() ? pair.a : pair.b;
            TestNode other = node == pair.a ? pair.b : pair.a;
            switch (random.nextInt(12)) {
                case 0 -> node.device.rotatePrivateKey(key());
                case 1 -> follow(node, other.key());
                case 2, 3, 4 -> {
                    assertEquals(
                            SealOutcome.SEALED,
                            node == pair.a ? pair.sendFromA(1) : pair.sendFromB(2));
                    expected++;
                }
                default -> {
                    if (!node.sent.isEmpty()) {
                        other.receive(node.sent.remove());
                    }
                }
            }
        }
        pair.deliver();
        assertEquals(expected, pair.a.delivered.size() + pair.b.delivered.size());
    }

    @Test
    void receivesWithASessionThatTwoMoreHandshakesOvertook() {
        pair.at(TestPair.SECOND);
        follow(pair.a, pair.b.key());
        pair.b.receive(pair.a.sent.remove());
        pair.a.receive(pair.b.sent.remove());
        pair.b.receive(pair.a.sent.remove()); // b switches to the session, but sends nothing yet

        pair.at(2 * TestPair.SECOND);
        follow(pair.a, pair.b.key());
        follow(pair.b, pair.a.key());
        pair.b.receive(pair.a.sent.remove());
        pair.sendFromB(2);
        pair.deliver();
        assertEquals(1, pair.a.delivered.size());
    }

    @Test
    void aSupersededSessionClosesOnceThePeerHasMovedOn() {
        TestNode.Wire delayed = pair.sendFromBWire();
        pair.at(TestPair.SECOND);
        follow(pair.a, pair.b.key());
        pair.deliver();
        pair.at(2 * TestPair.SECOND);
        follow(pair.b, pair.a.key());
        pair.deliver();

        pair.a.receive(delayed);
        assertEquals(1, pair.a.drops(Drop.UNKNOWN_INDEX));
    }

    @Test
    void onlyAHandshakeWithTheNewKeyCounts() {
        pair.at(1_000_000_000);
        follow(pair.a, pair.b.key());
        pair.b.receive(pair.a.sent.remove());
        PrivateKey next = key();
        follow(pair.b, new X25519().publicKey(next));
        pair.deliver(); // confirms the session that began under the old key
        Peer peer = pair.b.device.peers().getFirst();
        assertNull(peer.lastHandshake());

        pair.a.device.rotatePrivateKey(next);
        follow(pair.b, pair.a.key());
        pair.deliver();
        assertNotNull(peer.lastHandshake());
    }

    @Test
    void newKeyMayRepeatTheTimestampsOfTheOldOne() {
        TestNode restarted = TestNode.seeded("192.0.2.9", 9);
        restarted.addPeer(pair.b, "0.0.0.0/0");
        follow(pair.b, restarted.key());
        pair.b.sent.clear();
        restarted.send(TestNode.ip("10.0.0.1", "10.0.0.2", 40, 1));
        pair.b.receive(restarted.sent.remove());
        assertEquals(MessageKind.RESPONSE, pair.b.sent.remove().kind());
    }

    @Test
    void keyOfAnotherPeerOrOfTheDeviceIsRefused() {
        Peer peer = pair.a.peer(pair.b);
        Peer third = pair.a.device.addPeer(new X25519().publicKey(key()));
        for (PublicKey taken : List.of(third.publicKey(), pair.a.key())) {
            pair.a.device.rotatePeerKey(pair.b.key(), taken, 0, pair.a.outbox);
            assertEquals(pair.b.key(), peer.publicKey());
        }
        assertSame(third, pair.a.device.peer(third.publicKey()));
    }
}
