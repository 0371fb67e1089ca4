// SPDX-License-Identifier: Apache-2.0
package warren.wireguard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static warren.wireguard.TestPair.SECOND;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import warren.net.Endpoint;

/// Both ends begin a handshake, and the responses take a slower path than the initiations.
final class ReorderedHandshakeTest {
    private final TestPair pair = new TestPair();
    private final TestNode a = pair.a;
    private final TestNode b = pair.b;

    /// @param overtaking how many messages of the newer session arrive before the response
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void aLateResponseDoesNotReplaceANewerSession(int overtaking) {
        TestNode.Wire late = respondAndStartAgain();
        for (int i = 0; i < overtaking; i++) {
            b.receive(a.sent.remove());
            a.receive(b.sent.remove());
        }
        receiveThroughRelay(b, late);
        assertTrafficReachesA();
    }

    @Test
    void aLateResponseIsStillRefusedDuringTheNextRenewal() {
        TestNode.Wire late = respondAndStartAgain();
        pair.run(121 * SECOND);
        pair.sendFromA(4);
        while (!a.sent.isEmpty()) {
            b.receive(a.sent.remove());
        }
        b.receive(late);
        assertTrafficReachesA();
    }

    @Test
    void afterACrossingAnEndReturnsToItsOwnSessionAndRenewsIt() {
        pair.sendFromA(1);
        pair.sendFromB(2);
        a.receive(b.sent.remove());
        b.receive(a.sent.remove());
        receiveThroughRelay(a, b.sent.remove());
        receiveThroughRelay(b, a.sent.remove());
        pair.deliver();
        var handshake = b.peer(a).lastHandshake();

        pair.at(121 * SECOND);
        pair.sendFromA(3);
        pair.deliver();
        assertEquals(handshake, b.peer(a).lastHandshake(), "the return is not a new handshake");
        pair.sendFromB(4);
        assertEquals(1, b.sent.stream().filter(it -> it.kind() == MessageKind.INITIATION).count());
    }

    /// Lets `a` respond to `b`, forget that session, and send an initiation of its own.
    ///
    /// @return the response, which has not been delivered
    private TestNode.Wire respondAndStartAgain() {
        pair.sendFromB(1);
        a.receive(b.sent.remove());
        TestNode.Wire response = a.sent.remove();
        a.device.removePeer(b.key());
        a.addPeer(b, "10.0.0.2/32");
        pair.sendFromA(2);
        return response;
    }

    private static void receiveThroughRelay(TestNode node, TestNode.Wire wire) {
        node.receive(wire.bytes(), Endpoint.of(wire.from().address(), 51822));
    }

    private void assertTrafficReachesA() {
        pair.deliver();
        a.delivered.clear();
        pair.sendFromB(3);
        pair.deliver();
        assertEquals(1, a.delivered.size());
    }
}
