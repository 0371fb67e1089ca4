// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static warren.paths.Timings.MILLISECOND;
import static warren.paths.Timings.SECOND;

import java.util.List;
import org.junit.jupiter.api.Test;

/// The relations that a change to one of the [Timings] must preserve.
class TimingsTest {
    // WireGuard's timers, from section 6 of the whitepaper.
    private static final long HANDSHAKE_RETRY = 5 * SECOND;
    private static final long KEEPALIVE_TIMEOUT = 10 * SECOND;

    // The defaults of `nf_conntrack_udp_timeout`, after which a NAT forgets an unanswered packet.
    private static final long LINUX_NAT_TIMEOUT = 30 * SECOND;
    private static final long OPENWRT_NAT_TIMEOUT = 60 * SECOND;

    /// The manual promises another path within this time.
    private static final long FALLBACK_PROMISE = 30 * SECOND;

    private static final long FAILING_CHECK = TunnelCheck.ROUNDS * Timings.CHECK_ROUND;

    private static void assertShorter(long shorter, long longer) {
        assertTrue(
                shorter < longer,
                shorter / MILLISECOND + " ms is not below " + longer / MILLISECOND + " ms");
    }

    @Test
    void oneLostHandshakeFailsNoCheckAndEndsNoTurn() {
        assertShorter(HANDSHAKE_RETRY, FAILING_CHECK);
        assertShorter(HANDSHAKE_RETRY, Timings.RELAY_TURN);
        assertShorter(HANDSHAKE_RETRY + Timings.HANDSHAKE, Timings.CANDIDATE_TURN);
    }

    @Test
    void aPeerWithoutAnAgentHasTimeToSendAKeepalive() {
        assertShorter(KEEPALIVE_TIMEOUT, Timings.AGENTLESS_TURN);
    }

    @Test
    void aSearchRepeatsItsProbesAndEndsBeforeWireGuardRetries() {
        assertShorter(Timings.SEARCH_ROUND, Timings.SHORT_SEARCH);
        assertShorter(Timings.IDLE_SEARCH_ROUND, Timings.SEARCH);
        assertShorter(Timings.UNANSWERED + Timings.SEARCH + Timings.HEAD_START, HANDSHAKE_RETRY);
    }

    @Test
    void aNewPeerBehindNatIsProbedBeforeItsEndpointIsGuessed() {
        assertShorter(Timings.RELAY_SEARCH + Timings.IDLE_SEARCH_ROUND, Timings.FIRST_ENDPOINT);
    }

    @Test
    void thePeersTrialDoesNotMakeThisNodeLeaveItsRelay() {
        assertShorter(TunnelCheck.TRIAL_ROUNDS * Timings.CHECK_ROUND, Timings.RELAY_TURN);
    }

    @Test
    void packetsFromBeforeAFaultDoNotCountAtTheEndOfItsCheck() {
        assertShorter(Timings.RECEIVING, FAILING_CHECK);
    }

    @Test
    void aFilterLeavesTimeForTwoRelaysWithinThePromise() {
        assertShorter(
                Timings.CHECK_PAUSE + FAILING_CHECK + Timings.SEARCH + 2 * Timings.RELAY_TURN,
                FALLBACK_PROMISE);
    }

    @Test
    void aRegistrationKeepsItsNatMapping() {
        assertShorter(Timings.REGISTRATION_REFRESH, LINUX_NAT_TIMEOUT);
    }

    @Test
    void aPeerIsReportedAsSilentOnlyAfterWireguardHasTriedAgain() {
        assertShorter(HANDSHAKE_RETRY, Timings.HANDSHAKE_SILENCE);
        assertShorter(KEEPALIVE_TIMEOUT + HANDSHAKE_RETRY, Timings.SESSION_SILENCE);
    }

    /// The mapping that an unsolicited probe leaves in the peer's NAT spoils hole punching.
    @Test
    void laterUpgradesWaitUntilThePeersNatHasForgottenEarlierProbes() {
        assertShorter(LINUX_NAT_TIMEOUT, Timings.UPGRADE_PAUSES.get(2));
        assertShorter(OPENWRT_NAT_TIMEOUT, Timings.UPGRADE_PAUSES.get(3));
    }

    @Test
    void pausesGrow() {
        for (List<Long> pauses : List.of(Timings.UPGRADE_PAUSES, Timings.RETRY_PAUSES)) {
            assertEquals(pauses.stream().sorted().distinct().toList(), pauses);
        }
    }

    @Test
    void aFailureIsRememberedUntilItsRetry() {
        assertShorter(
                Timings.RETRY_PAUSES.getLast() + 2 * Timings.RETRY_WINDOW, Timings.FAILURE_MEMORY);
    }

    @Test
    void aFilterIsTestedTwiceBeforeTheFirstRetry() {
        assertShorter(
                2 * (Timings.FILTER_TEST_PAUSE + Timings.FILTER_TEST),
                Timings.RETRY_PAUSES.getFirst());
    }

    @Test
    void aSpareEntryPointHasTimeToBeTestedAndConnected() {
        assertShorter(Timings.ENTRY_TEST_PAUSE + Timings.ENTRY_START, Timings.SPARE_TURN);
    }

    /// During that check, the peer's replies go by VXLAN and may be lost.
    @Test
    void thePingsThatTestAPeerOutlastItsFailingVxlanCheck() {
        assertShorter(FAILING_CHECK, VxlanPath.PINGS * Timings.VXLAN_ATTEMPT);
    }
}
