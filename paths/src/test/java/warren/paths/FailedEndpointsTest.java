// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static warren.paths.TunnelHealth.FILTERED;
import static warren.paths.TunnelHealth.SILENT;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import warren.net.Endpoint;
import warren.net.IpAddress;

class FailedEndpointsTest {
    private static final Endpoint IPV4 = Endpoint.of(IpAddress.parse("192.0.2.1"), 51820);
    private static final Endpoint IPV6 = Endpoint.of(IpAddress.parse("2001:db8::1"), 51820);

    private final FailedEndpoints failed = new FailedEndpoints();

    private static PathTime at(int seconds) {
        return new PathTime(TimeUnit.SECONDS.toNanos(seconds));
    }

    @Test
    void endpointsShareOneBackoffAndTakeTurns() {
        failed.failed(IPV4, FILTERED, false, at(0));
        assertFalse(failed.mayTry(IPV6, false, at(14)));
        assertTrue(failed.mayTry(IPV6, true, at(1)), "nothing works");
        assertTrue(failed.mayTry(IPV6, false, at(15)));
        assertTrue(failed.failedEarlier(IPV6, IPV4));
        assertNull(failed.confirmed(at(15)));

        failed.failed(IPV6, FILTERED, true, at(20));
        assertFalse(failed.mayTry(IPV4, false, at(139)));
        assertTrue(failed.mayTry(IPV4, false, at(140)));
        assertTrue(failed.failedEarlier(IPV4, IPV6));
        assertFalse(failed.failedEarlier(IPV6, IPV4));
        assertEquals(FILTERED, failed.confirmed(at(139)));
    }

    @Test
    void theEndpointWhoseFilterIsGoneIsRetriedFirst() {
        failed.failed(IPV4, FILTERED, false, at(0));
        failed.failed(IPV6, FILTERED, true, at(20));
        failed.probesAnswered(IPV6, at(25));
        assertTrue(failed.takeRetry(at(35)));
        assertTrue(failed.mayTry(IPV6, false, at(35)));
        assertFalse(failed.mayTry(IPV4, false, at(35)));
    }

    @Test
    void aRetryWhileNothingWorksTakesThePlaceOfTheFirstTrial() {
        failed.failed(IPV4, FILTERED, false, at(0));
        failed.retriedUrgently(IPV4, at(15));
        assertFalse(failed.mayTry(IPV4, false, at(134)));
        assertTrue(failed.mayTry(IPV4, false, at(135)));
    }

    @Test
    void anEndpointThatStopsAnsweringShortensOneBackoff() {
        failed.failed(IPV4, FILTERED, false, at(0));
        for (int start : new int[] {20, 100}) {
            failed.failed(IPV4, FILTERED, true, at(start));
            failed.probesLost(IPV4, null, at(start));
            for (int test = 0; test < 3; test++) {
                failed.unanswered(IPV4, true, at(start));
            }
            assertEquals(start == 20, failed.mayTry(IPV6, false, at(start + 15)));
        }
    }

    @Test
    void probesShortenAnotherBackoffOnlyAfterTheyWereLostOrRight() {
        failed.failed(IPV4, FILTERED, false, at(0));
        assertTrue(isShortened(20));
        assertFalse(isShortened(40));
        failed.probesLost(IPV4, null, at(55));
        assertTrue(isShortened(60));
        failed.passed(IPV4);
        assertTrue(isShortened(80));
    }

    private boolean isShortened(int seconds) {
        failed.failed(IPV4, FILTERED, true, at(seconds));
        failed.probesAnswered(IPV4, at(seconds));
        return failed.mayTry(IPV4, false, at(seconds + 15));
    }

    @Test
    void aFirstFailureInATrialSkipsTheShortBackoff() {
        failed.failed(IPV4, FILTERED, true, at(0));
        assertFalse(failed.mayTry(IPV4, false, at(119)));
        assertNull(failed.confirmed(at(1)));
    }

    @Test
    void aTrialThatThePeerEndsFirstKeepsTheReportedFault() {
        failed.failed(IPV4, FILTERED, false, at(0));
        failed.failed(IPV4, SILENT, true, at(17));
        assertNull(failed.confirmed(at(18)), "silence confirms nothing");

        failed.failed(IPV4, FILTERED, true, at(139));
        failed.failed(IPV4, SILENT, true, at(441));
        assertEquals(FILTERED, failed.confirmed(at(1000)));
    }

    @Test
    void anEarlyTrialThatThePeerEndsFirstKeepsTheReportedFault() {
        failed.failed(IPV4, FILTERED, false, at(0));
        failed.failed(IPV4, FILTERED, true, at(17));
        failed.probesAnswered(IPV4, at(75));
        failed.failed(IPV4, SILENT, true, at(80));
        assertEquals(FILTERED, failed.confirmed(at(81)));
    }

    @Test
    void silenceDoesNotBringBackAFaultThatHasEnded() {
        failed.failed(IPV4, FILTERED, false, at(0));
        failed.failed(IPV4, FILTERED, true, at(17));
        failed.passed(IPV4);
        failed.failed(IPV4, SILENT, true, at(100));
        assertNull(failed.confirmed(at(101)));
    }

    @Test
    void oldFailuresAreForgotten() {
        failed.failed(IPV4, FILTERED, false, at(0));
        failed.failed(IPV4, FILTERED, true, at(20));
        assertFalse(failed.takeRetry(at(1000)));
        failed.failed(IPV4, FILTERED, false, at(1000));
        assertTrue(failed.mayTry(IPV4, false, at(1015)));
    }

    @Test
    void aFilterThatIsSeenPreventsRetriesHoweverLongItLasts() {
        failed.failed(IPV4, FILTERED, false, at(0));
        failed.probesLost(IPV4, FILTERED, at(1000));
        boolean _ = failed.takeRetry(at(1001));

        assertFalse(failed.mayTry(IPV4, false, at(1001)));
        assertEquals(FILTERED, failed.confirmed(at(1001)));
        assertTrue(failed.mayTry(IPV4, true, at(1001)), "nothing works");

        failed.probesLost(IPV4, null, at(1005));
        assertTrue(failed.takeRetry(at(1005)));
        assertTrue(failed.mayTry(IPV4, false, at(1005)));
    }

    /// Such an endpoint is no longer watched, so nothing else would end its filter.
    @Test
    void heavyLossReplacesAFilter() {
        failed.failed(IPV4, FILTERED, false, at(0));
        failed.probesLost(IPV4, FILTERED, at(5));

        failed.failed(IPV4, TunnelHealth.LOSSY, false, at(10));

        assertTrue(failed.mayTry(IPV4, false, at(25)));
    }

    @Test
    void underHeavyLossThreeSilentTestsShortenNoBackoff() {
        failed.failed(IPV4, TunnelHealth.LOSSY, true, at(0));
        for (int test = 1; test <= 10; test++) {
            failed.unanswered(IPV4, true, at(5 * test));
            assertEquals(test == 10, failed.mayTry(IPV4, false, at(50)));
        }
    }

    @Test
    void heavyLossPreventsRetriesUntilFourTestsInARowShowNone() {
        failed.failed(IPV4, FILTERED, false, at(0));
        failed.probesLost(IPV4, TunnelHealth.LOSSY, at(5));
        failed.probesLost(IPV4, FILTERED, at(10));
        assertEquals(TunnelHealth.LOSSY, failed.confirmed(at(10)));

        for (int test = 2; test <= 4; test++) {
            failed.probesLost(IPV4, null, at(5 + 5 * test));
            assertEquals(test == 4, failed.mayTry(IPV4, false, at(30)));
        }
    }
}
