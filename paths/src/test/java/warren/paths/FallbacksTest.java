// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static warren.paths.Times.ZERO;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import warren.cluster.node.NodeId;
import warren.net.Endpoint;
import warren.net.IpAddress;

class FallbacksTest {
    private static final Endpoint DIRECT = Endpoint.of(IpAddress.v4(1), 51820);
    private static final Endpoint RELAY = Endpoint.of(IpAddress.v4(2), 51822);
    private static final Endpoint OTHER = Endpoint.of(IpAddress.v4(3), 51822);
    private static final long LONG_SILENCE = TimeUnit.MINUTES.toNanos(1);

    private final FailedEndpoints failed = new FailedEndpoints();
    private final Fallbacks fallbacks = new Fallbacks(failed);

    private void update(boolean alive, Endpoint... relays) {
        fallbacks.update(
                new PeerEndpoints(
                        new NodeId(0, 1),
                        alive,
                        List.of(DIRECT),
                        List.of(),
                        null,
                        List.of(),
                        false),
                List.of(relays));
    }

    @BeforeEach
    void useTheOnlyRelay() {
        fallbacks.usedDirect(DIRECT);
        update(true, RELAY);
        fallbacks.passed(RELAY);
    }

    @Test
    void theDirectEndpointGetsATurnOnlyIfItPassedItsLastCheck() {
        assertNull(fallbacks.afterSilence(RELAY, LONG_SILENCE));
        fallbacks.passed(DIRECT);
        assertEquals(DIRECT, fallbacks.afterSilence(RELAY, LONG_SILENCE));
        failed.failed(DIRECT, TunnelHealth.FILTERED, false, ZERO);
        assertNull(fallbacks.afterSilence(RELAY, LONG_SILENCE));
        fallbacks.usedDirect(Endpoint.of(IpAddress.v4(4), 51820));
        assertNull(fallbacks.afterSilence(RELAY, LONG_SILENCE));
    }

    @Test
    void aSilentPeerWithoutAnAgentIsAlwaysTriedDirectly() {
        update(false, OTHER, RELAY);
        assertEquals(DIRECT, fallbacks.afterSilence(RELAY, LONG_SILENCE));
    }

    /// Heavy loss on a relay also makes gossip suspect the peer.
    @Test
    void aRelayThatPassesSomePacketsIsNotLeftForAnEndpointThatNeverWorked() {
        update(false, RELAY);
        assertNull(fallbacks.afterFailure(RELAY, _ -> true));
        fallbacks.passed(DIRECT);
        assertEquals(DIRECT, fallbacks.afterFailure(RELAY, _ -> true));
    }

    /// Under heavy loss, the registration with a relay comes and goes.
    @Test
    void aFailedRelayThatReturnsDoesNotTakeTheTurnOfAnother() {
        update(true, OTHER);
        update(true, RELAY, OTHER);
        failed.failed(RELAY, TunnelHealth.LOSSY, false, ZERO);
        assertEquals(OTHER, fallbacks.afterFailure(RELAY, _ -> true));
    }

    @Test
    void aChangeOfRelaysGivesTheOnlyRelayAnotherTurn() {
        update(true);
        update(true, RELAY);
        failed.failed(RELAY, TunnelHealth.LOSSY, false, ZERO);
        assertEquals(RELAY, fallbacks.afterFailure(RELAY, _ -> true));
    }

    @Test
    void aNewRelayEndsTheCurrentTurn() {
        assertNull(fallbacks.afterSilence(RELAY, 0));
        update(true, OTHER, RELAY);
        assertEquals(OTHER, fallbacks.afterSilence(RELAY, 0));
        assertNull(fallbacks.afterSilence(OTHER, 0));
    }

    @Test
    void handshakesWithAnUnreachableMemberEnd() {
        assertEquals(4, IntStream.range(0, 10).filter(_ -> fallbacks.takeHandshake()).count());
        fallbacks.passed(RELAY);
        assertTrue(fallbacks.takeHandshake());
        update(false, RELAY);
        assertFalse(fallbacks.takeHandshake());
    }
}
