// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import warren.control.Diagnosis;

/// The table gives only advice that the facts leave possible.
final class PeerCauseTest {
    @ParameterizedTest
    @CsvSource({
        "others ONLY_IPV4 unrouted, no-underlay-route, share no IP version",
        "others ONLY_IPV6, udp-blocked, has only IPv6",
        "others ONLY_IPV4 BOTH_BEHIND_NAT, no-relay, has only IPv4",
        "others USES_ENTRY_POINT hears, udp-blocked, WebSocket",
        "others USES_ENTRY_POINT BOTH_BEHIND_NAT, no-relay, no relay",
        "USES_ENTRY_POINT JOIN_PORT_OPEN, udp-blocked, join port"
    })
    void namesTheRelayPortIfNoDirectPathCanWork(String facts, String code, String cause) {
        Diagnosis found = StatusSamples.cause(facts, List.of());
        assertEquals(code, found.code());
        assertTrue(
                found.cause().startsWith("host-b") && found.cause().contains(cause), found::line);
        assertTrue(found.remedy().contains("UDP 51822 on host-c"), found::line);
        assertFalse(found.remedy().matches(".*(51820|restore).*"), found::line);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "PROBE_REPLY FILTERED",
                "JOIN_PORT_OPEN",
                "AGENT_REPLY LOSSY",
                "PING_REPLY PROBE_REPLY"
            })
    void blamesACloneInsteadOfAFirewall(String facts) {
        List<Diagnosis> clones = StatusSamples.clones(1);
        assertEquals(clones.getFirst(), StatusSamples.cause(facts + " own-clone", List.of()));
        assertEquals(clones.getLast(), StatusSamples.cause(facts + " peer-clone", List.of()));
        assertEquals(
                StatusSamples.cause(facts, List.of()),
                StatusSamples.cause(facts + " other-clone", List.of()));
    }

    @Test
    void everyProblemHasOneToThreeRemedies() {
        StatusSamples.all()
                .forEach(
                        it ->
                                assertTrue(
                                        !it.remedies().isEmpty() && it.remedies().size() <= 3,
                                        it::line));
    }

    @Test
    void anOldReportOfACloneAdvisesNoDeletion() {
        for (Diagnosis clone : StatusSamples.clones(60)) {
            assertTrue(clone.cause().contains("last seen 60 s ago"), clone::line);
            assertFalse(clone.remedy().contains("remove"), clone::line);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "PROBE_LOST, peer-unreachable",
        "PROBE_LOST STILL_SENDING, peer-unreachable",
        "PROBE_LOST others, udp-blocked",
        "PROBE_REPLY FILTERED, tunnel-filtered"
    })
    void anUnattendedJoinPortLeavesTheCauseOpenUnlessTheAgentAnswers(String facts, String code) {
        assertEquals(
                code,
                StatusSamples.cause("JOIN_PORT_OPEN JOIN_PORT_UNATTENDED " + facts, List.of())
                        .code());
    }

    @Test
    void onlyAnAdminsOpenJoinPortRulesOutAnEviction() {
        String facts = "NO_PUBLIC_ADMIN JOIN_PORT_OPEN";

        assertEquals("udp-blocked", StatusSamples.cause(facts, List.of()).code());
        Diagnosis found = StatusSamples.cause(facts + " worker", List.of());
        assertEquals(PeerCause.CHECK_MEMBERSHIP, found.remedies().getFirst());
    }
}
