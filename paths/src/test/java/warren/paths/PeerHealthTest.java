// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static warren.paths.Times.ZERO;

import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.PeerState;
import warren.net.PresharedKey;
import warren.net.PublicKey;

class PeerHealthTest {
    private static final Endpoint AT = Endpoint.of(IpAddress.parse("192.0.2.1"), 51820);

    private PathKind kind = PathKind.FAR;
    private final PeerPath path = new PeerPath(true, _ -> kind, (_, _, _) -> {}, ZERO);
    private final PeerHealth health = new PeerHealth(path, ZERO);

    @BeforeEach
    void startACheck() {
        received(0);
        health.update(true, ZERO);
        health.start(ZERO);
    }

    private void received(long bytes) {
        PublicKey key = new PublicKey(new byte[32]);
        path.observe(
                new PeerState(key, PresharedKey.none(), AT, Instant.EPOCH, bytes, 0, 0, List.of()),
                AT,
                Instant.EPOCH,
                ZERO);
    }

    @ParameterizedTest
    @CsvSource({"900000, LOSSY", "1100000, PRESUMED"})
    void lossUnderHeavyTrafficIsPutDownToCongestion(long bytes, TunnelHealth expected) {
        received(bytes);
        health.failed(TunnelHealth.LOSSY, ZERO);
        assertEquals(expected, health.health());
    }

    @ParameterizedTest
    @CsvSource({"9000000, 10, LOSSY", "11000000, 10, PRESUMED", "1100000, 2000, PRESUMED"})
    void aCheckThatLastsAMinuteNeedsMoreTrafficUnlessRepliesAreLate(
            long bytes, long roundTripMillis, TunnelHealth expected) {
        PathTime end = ZERO.plus(Timings.MINUTE);
        health.pace().replied(roundTripMillis * Timings.MILLISECOND);
        boolean _ = health.pace().tick(health.check(), end);
        received(bytes);

        health.failed(TunnelHealth.LOSSY, end);

        assertEquals(expected, health.health());
    }

    /// Congestion, unlike a fault, lets checks pass now and then without having failed.
    @ParameterizedTest
    @CsvSource({
        "true, 3, 1, 8",
        "true, 3, 2, 8", // the peer drops pings
        "true, 3, 3, 0",
        "true, 2, 1, 0",
        "false, 3, 1, 0"
    })
    void theEndOfHeavyLossRestoresTheBudgetForFindingItAgain(
            boolean reported, int checks, int rounds, int requests) {
        TunnelCheck check = health.check();
        while (health.pace().affordableRound(check, ZERO) != null) {
            TunnelCheck.Round round = check.plan();
            check.roundSent();
            health.pace().sent(round, ZERO);
            boolean _ = round.number() > 0 && check.answered(round, TunnelCheck.Reply.LARGE);
            boolean _ = health.pace().tick(check, ZERO);
        }
        if (reported) {
            health.failed(TunnelHealth.LOSSY, ZERO);
        }

        health.passed(ZERO);
        for (int i = 0; i < checks; i++) {
            health.start(ZERO);
            for (int round = 0; round < rounds; round++) {
                health.check().roundSent();
            }
            health.passed(ZERO);
        }

        TunnelCheck.Round next = health.pace().affordableRound(check, ZERO);
        assertEquals(requests, next == null ? 0 : next.large());
    }

    @Test
    void heavyTrafficDoesNotEndAReportOfLoss() {
        health.failed(TunnelHealth.LOSSY, ZERO);
        health.start(ZERO);
        received(50_000_000);
        health.failed(TunnelHealth.LOSSY, ZERO);
        assertEquals(TunnelHealth.LOSSY, health.health());
    }

    @Test
    void aCheckThatPassesWhileTheAgentIsDownProvesTheTunnel() {
        health.update(false, ZERO);
        health.passed(ZERO);
        assertEquals(TunnelHealth.WITHOUT_AGENT, health.health());
        health.update(true, ZERO);
        assertEquals(TunnelHealth.PRESUMED, health.health());
    }

    @ParameterizedTest
    @CsvSource({"RELAY, FILTERED", "FAR, SILENT"})
    void onlySilenceOnTheDirectPathOutdatesAFilter(PathKind next, TunnelHealth expected) {
        health.failed(TunnelHealth.FILTERED, ZERO);
        kind = next;
        health.start(ZERO);
        health.failed(TunnelHealth.SILENT, ZERO);
        assertEquals(expected, health.health());
    }

    @ParameterizedTest
    @CsvSource({"0, true", "100, false"})
    void afterSilenceOneReplyIsEnoughUnlessThePeerWasHeard(long bytes, boolean passes) {
        received(bytes);
        health.failed(TunnelHealth.SILENT, ZERO);
        health.start(ZERO);

        TunnelCheck check = health.check();
        assertEquals(passes, check.answered(check.plan(), TunnelCheck.Reply.LARGE));
    }

    @Test
    void silenceFromBeforeAMemberReturnedIsNoFailure() {
        health.update(false, ZERO);
        health.failed(TunnelHealth.SILENT, ZERO);
        assertTrue(health.hasFailed());
        health.update(true, ZERO);
        assertFalse(health.hasFailed());
    }

    @Test
    void aSilentPeerIsCheckedAtOnceOnlyIfItsPacketsAreNew() {
        health.failed(TunnelHealth.SILENT, ZERO);
        received(100);
        assertEquals(PeerHealth.Need.NOW, health.need(false, ZERO));

        health.start(ZERO);
        received(200);
        health.failed(TunnelHealth.SILENT, ZERO);
        received(300);
        assertEquals(PeerHealth.Need.REGULAR, health.need(false, ZERO));
    }
}
