// SPDX-License-Identifier: Apache-2.0
package warren.agent.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.agent.map.TunnelHealth;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.PeerState;
import warren.net.PresharedKey;
import warren.net.PublicKey;

class PeerHealthTest {
    private static final Endpoint AT = Endpoint.of(IpAddress.parse("192.0.2.1"), 51820);

    private PathKind kind = PathKind.FAR;
    private final PeerPath path = new PeerPath(true, _ -> kind, 0);
    private final PeerHealth health = new PeerHealth(path, 0);

    @BeforeEach
    void startACheck() {
        received(0);
        health.update(true, 0);
        health.start(0);
    }

    private void received(long bytes) {
        PublicKey key = new PublicKey(new byte[32]);
        path.observe(
                new PeerState(key, PresharedKey.none(), AT, Instant.EPOCH, bytes, 0, 0, List.of()),
                AT,
                Instant.EPOCH,
                0);
    }

    @ParameterizedTest
    @CsvSource({"900000, LOSSY", "1100000, PRESUMED"})
    void lossUnderHeavyTrafficIsPutDownToCongestion(long bytes, TunnelHealth expected) {
        received(bytes);
        health.failed(TunnelHealth.LOSSY, 0);
        assertEquals(expected, health.health());
    }

    @Test
    void aCheckThatPassesWhileTheAgentIsDownProvesTheTunnel() {
        health.update(false, 0);
        health.passed(0);
        assertEquals(TunnelHealth.WITHOUT_AGENT, health.health());
        health.update(true, 0);
        assertEquals(TunnelHealth.PRESUMED, health.health());
    }

    @ParameterizedTest
    @CsvSource({"RELAY, FILTERED", "FAR, SILENT"})
    void onlySilenceOnTheDirectPathOutdatesAFilter(PathKind next, TunnelHealth expected) {
        health.failed(TunnelHealth.FILTERED, 0);
        kind = next;
        health.start(0);
        health.failed(TunnelHealth.SILENT, 0);
        assertEquals(expected, health.health());
    }

    @Test
    void silenceFromBeforeAMemberReturnedIsNoFailure() {
        health.update(false, 0);
        health.failed(TunnelHealth.SILENT, 0);
        assertTrue(health.hasFailed());
        health.update(true, 0);
        assertFalse(health.hasFailed());
    }

    @Test
    void aSilentPeerIsCheckedAtOnceOnlyIfItsPacketsAreNew() {
        health.failed(TunnelHealth.SILENT, 0);
        received(100);
        assertEquals(PeerHealth.Need.NOW, health.need(false, 0));

        health.start(0);
        received(200);
        health.failed(TunnelHealth.SILENT, 0);
        received(300);
        assertEquals(PeerHealth.Need.REGULAR, health.need(false, 0));
    }
}
