// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.agent.base.problem.CheckResult;
import warren.agent.base.problem.ProblemCode;
import warren.agent.base.store.TestNodes;
import warren.agent.membership.map.TestMaps;
import warren.agent.membership.websocket.EntryFailure;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.control.Diagnosis;
import warren.control.PathSide;
import warren.control.PeerCount;
import warren.paths.Contact;

class HealthReportTest {
    private static final Instant NOW = Instant.parse("2026-12-17T12:00:00Z");

    /// Among the facts, represents a peer whose only relay is unreachable.
    private static final String RELAY_SILENT = "RELAY_SILENT";

    /// Among the facts, represents a refused join exchange.
    private static final String REFUSED = "OTHER_SECRET";

    private static Member member(int number, MemberState state) {
        NodeRecord record = TestNodes.node("n" + number, 20 + number).own();
        return TestMaps.member(record, state);
    }

    private static Stream<String> words(String text) {
        return text == null || text.equals("healthy")
                ? Stream.empty()
                : Stream.of(text.split(" +"));
    }

    private static List<Diagnosis> findings(String codes) {
        return words(codes).map(code -> ProblemCode.valueOf(code).of("cause", "remedy")).toList();
    }

    private static PeerEvidence evidence(
            Member peer, int silentSeconds, String facts, PathSide remote) {
        return evidence(peer, silentSeconds, facts, remote, List.of(), null);
    }

    private static PeerEvidence evidence(
            Member peer,
            int silentSeconds,
            String facts,
            PathSide remote,
            List<String> unresolved,
            NodeRecord successor) {
        return new PeerEvidence(
                new SilentPeer(peer, NOW.minusSeconds(silentSeconds)),
                NOW,
                peer.record().name(),
                51820,
                words(facts)
                        .filter(fact -> !fact.equals(REFUSED) && !fact.equals(RELAY_SILENT))
                        .map(PeerEvidence.Fact::valueOf)
                        .collect(Collectors.toSet()),
                null,
                words(facts).anyMatch(REFUSED::equals)
                        ? findings("SECRET_MISMATCH").getFirst()
                        : null,
                unresolved,
                words(facts).anyMatch(RELAY_SILENT::equals) ? List.of("hub") : List.of(),
                List.of("hub"),
                successor,
                remote);
    }

    private static List<Diagnosis> assess(String local, int connected, List<PeerEvidence> silent) {
        Connections connections =
                new Connections(
                        new PeerCount(connected + silent.size(), connected, 0),
                        silent.stream().map(PeerEvidence::silentPeer).toList());
        return HealthReport.of(
                        List.of(new CheckResult("x", "fine", findings(local))),
                        connections,
                        silent.stream().limit(4).toList(),
                        List.of(),
                        findings(local).stream()
                                .filter(ProblemCode.WEBSOCKET_UNREACHABLE::matches)
                                .map(it -> new EntryFailure(new NodeId(0, 9), false, it))
                                .toList(),
                        _ -> Optional.empty(),
                        false)
                .findings();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
    # facts | local problems | the peer's | other peers connected | reported
    AGENT_REPLY | FIREWALL_DROPS_TUNNEL | FIREWALL_DROPS_TUNNEL | 0 |
    AGENT_REPLY | | FIREWALL_DROPS_GOSSIP | 1 | firewall-drops-gossip
    PROBE_LOST | | | 1 | peer-unreachable
    PROBE_LOST | FIREWALL_DROPS_TUNNEL | | 0 | firewall-drops-tunnel
    PROBE_LOST | FIREWALL_DROPS_TUNNEL | | 1 | peer-unreachable
    PROBE_LOST | FIREWALL_DROPS_TUNNEL | healthy | 1 | firewall-drops-tunnel
    PROBE_LOST | DUPLICATE_NAME | | 0 | duplicate-name peer-unreachable
    PROBE_LOST | | FIREWALL_DROPS_TUNNEL | 1 | firewall-drops-tunnel
    PROBE_LOST | | healthy | 1 | udp-blocked
    PROBE_LOST STILL_SENDING | | | 1 | udp-blocked
    PROBE_LOST STILL_SENDING | FIREWALL_DROPS_TUNNEL | | 1 | firewall-drops-tunnel
    PROBE_LOST JOIN_PORT_OPEN | | | 0 | udp-blocked
    PROBE_LOST JOIN_PORT_OPEN | RULESET_FAILED | | 0 | ruleset-failed
    PROBE_LOST JOIN_PORT_OPEN | EVICTED | | 0 | evicted
    PROBE_LOST JOIN_PORT_REFUSED | | | 1 | peer-agent-down
    PROBE_LOST PING_REPLY | RECONCILE_FAILED | | 0 | reconcile-failed peer-agent-down
    PING_REPLY | | | 1 | peer-unreachable
    PING_REPLY JOIN_PORT_OPEN | | | 1 | peer-unreachable
    PING_REPLY JOIN_PORT_OPEN | | healthy | 1 | firewall-drops-gossip
    PING_REPLY PROBE_LOST JOIN_PORT_OPEN | | | 1 | peer-agent-down
    PROBE_REPLY FILTERED | | | 1 | tunnel-filtered
    AGENT_REPLY LOSSY | | | 1 | packet-loss
    PING_REPLY PROBE_REPLY | | | 1 | firewall-drops-gossip
    PROBE_REPLY STILL_SENDING ECHOES_DROPPED | | | 1 | firewall-drops-gossip
    AGENT_REPLY SMALL_ONLY | | | 1 | mtu-black-hole
    AGENT_REPLY SMALL_ONLY OVER_WEBSOCKET | | | 1 | packet-loss
    PROBE_REPLY STILL_SENDING FILTERED | | | 1 | tunnel-filtered
    PROBE_REPLY JOIN_PORT_OPEN | | | 1 | peer-unreachable
    BOTH_BEHIND_NAT | | healthy | 1 | no-relay
    BOTH_BEHIND_NAT | | | 1 | peer-unreachable
    OTHER_SECRET JOIN_PORT_OPEN | SECRET_MISMATCH | | 1 | secret-mismatch
    NO_COMMON_SECRET | | | 1 | secret-mismatch
    """)
    void reportsOnlyWhatTheEvidenceSupports(
            String facts, String local, String remote, int connected, String codes) {
        PathSide side =
                remote == null
                        ? null
                        : new PathSide("n1", 0, null, List.of(), findings(remote), false);
        List<Diagnosis> found =
                assess(
                        local,
                        connected,
                        List.of(evidence(member(1, MemberState.DEAD), 90, facts, side)));
        assertEquals(words(codes).toList(), found.stream().map(Diagnosis::code).toList());
        assertFalse(found.toString().contains("leave --force"), found::toString);
        if (side != null || facts.matches(".*(_REPLY|STILL_SENDING).*")) {
            assertFalse(found.toString().contains("forget"), () -> "it runs: " + found);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
    # facts | unresolved name | another node has its address | reported | text
    PROBE_LOST | home.test | false | endpoint-unresolved | home.test does not resolve
    JOIN_PORT_REFUSED | home.test | false | peer-agent-down | refuses connections
    RELAY_SILENT | | false | peer-unreachable | its relay hub either); test the relay from this node: `warren why hub`
    PROBE_LOST | | true | peer-replaced | `warren forget n1`
    PROBE_LOST STILL_SENDING | | true | udp-blocked | its packets
    """)
    void namesAProblemWithTheAddressUnlessThePeerWasFound(
            String facts, String name, boolean replaced, String code, String text) {
        PeerEvidence peer =
                evidence(
                        member(1, MemberState.DEAD),
                        20,
                        facts,
                        null,
                        words(name).toList(),
                        replaced ? member(2, MemberState.ALIVE).record() : null);
        List<Diagnosis> found = assess(null, 1, List.of(peer));
        assertEquals(List.of(code), found.stream().map(Diagnosis::code).toList());
        assertTrue(found.getFirst().line().contains(text), found::toString);
    }

    @Test
    void dropsAtTheTunnelPortAreTheReasonForARelay() {
        List<CheckResult> checks =
                List.of(new CheckResult("firewall", "fine", findings("FIREWALL_DROPS_TUNNEL")));
        Connections all = new Connections(new PeerCount(2, 2, 0), List.of());
        assertEquals(
                List.of(
                        ProblemCode.FIREWALL_FORCES_RELAY
                                .of("traffic with c needs a relay", "remedy")
                                .because("cause")),
                HealthReport.of(
                                checks,
                                all,
                                List.of(),
                                List.of("c"),
                                List.of(),
                                _ -> Optional.empty(),
                                false)
                        .findings());
        assertEquals(
                List.of(),
                HealthReport.of(
                                checks,
                                all,
                                List.of(),
                                List.of(),
                                List.of(),
                                _ -> Optional.empty(),
                                false)
                        .findings());
    }

    @Test
    void aSecondOutageStartsAfterTheLastAnswer() {
        Member peer = member(1, MemberState.DEAD);
        Connections before =
                new Connections(new PeerCount(1, 0, 0), List.of(new SilentPeer(peer, NOW)));
        assertEquals(before, before.after(Map.of(peer.id(), NOW.minusSeconds(9))));
        assertEquals(
                List.of(new SilentPeer(peer, NOW.plusSeconds(9))),
                before.after(Map.of(peer.id(), NOW.plusSeconds(9))).silent());
    }

    @ParameterizedTest
    @CsvSource({
        "1, 90, 1, 1, true",
        "1, 40, 1, 1, false",
        "3, 90, 0, 1, false",
        "9, 90, 1, 5, true"
    })
    void suggestsForgetOnlyForLongSilenceWhileOthersAnswer(
            int silent, int seconds, int connected, int lines, boolean forget) {
        List<Diagnosis> found =
                assess(
                        null,
                        connected,
                        IntStream.range(0, silent)
                                .mapToObj(
                                        i ->
                                                evidence(
                                                        member(i, MemberState.DEAD),
                                                        seconds,
                                                        null,
                                                        null))
                                .toList());
        assertEquals(lines, found.size());
        assertEquals(forget, found.getFirst().remedy().contains("`warren forget n0`"));
    }

    @Test
    void unansweredPingsOverrideAFreshSession() {
        List<Member> all =
                IntStream.range(0, 3).mapToObj(i -> member(i, MemberState.ALIVE)).toList();
        Contact session = new Contact(null, NOW, null, null, NOW, null, true, null);
        Connections found =
                Connections.of(
                        all,
                        id -> id.equals(all.get(2).id()) ? Contact.NONE : session,
                        Map.of(all.get(1).id(), 0L),
                        _ -> true,
                        NOW,
                        7_000_000_000L);
        assertEquals(new PeerCount(3, 1, 1), found.count());
        assertEquals(List.of(new SilentPeer(all.get(1), NOW.minusSeconds(7))), found.silent());
    }

    @Test
    void aDetourThroughAVpnIsReportedWhenNoPeerAnswers() {
        Diagnosis detour = ProblemCode.PEER_UNREACHABLE.of("through the VPN", "check it");
        List<PeerEvidence> tested = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            SilentPeer peer = new SilentPeer(member(i, MemberState.DEAD), NOW.minusSeconds(30));
            Diagnosis route = i == 0 ? detour : null;
            tested.add(
                    new PeerEvidence(
                            peer, NOW, "n" + i, 51820, Set.of(), route, null, List.of(), List.of(),
                            List.of(), null, null));
        }
        assertEquals(detour, assess(null, 0, tested).getFirst());
    }

    @Test
    void aRelayThatIsDownIsNamedAlthoughOthersReachThePeer() {
        PathSide side = new PathSide("n1", 0, null, List.of(), List.of(), false);
        var peer = evidence(member(1, MemberState.ALIVE), 90, "BOTH_BEHIND_NAT RELAY_SILENT", side);
        Diagnosis found = assess(null, 1, List.of(peer)).getFirst();
        assertEquals("no-relay", found.code());
        assertEquals(
                "test the relay from this node: `warren why hub`; if the relay is gone for good, pipe"
                        + " `warren invite --worker --dial HOST` from each admin into `warren join -` on a new public host",
                found.remedy());
    }
}
