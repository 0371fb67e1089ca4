// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.status;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import warren.agent.base.store.TestNodes;
import warren.agent.diagnostics.status.PeerEvidence.Fact;
import warren.agent.membership.map.TestMaps;
import warren.agent.membership.member.MembersView;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.Nodes;
import warren.control.Diagnosis;
import warren.control.PathSide;
import warren.net.IpAddress;
import warren.paths.TunnelHealth;

/// The problems that this package reports, with realistic names.
public final class StatusSamples {
    private static final Instant NOW = Instant.parse("2026-12-17T12:00:00Z");
    private static final NodeRecord OWN = TestNodes.node("host-a", 21).own();
    private static final NodeRecord PEER = TestNodes.node("host-b", 22).own();
    private static final NodeRecord WORKER =
            NodeRecord.sign(
                    PEER.content().withLimits(Nodes.LIMITS), Nodes.identity(1), TestNodes.CLUSTER);
    private static final Diagnosis NO_ROUTE =
            UnderlayRoutes.noRoute("host-b", Set.of(IpAddress.parse("203.0.113.2")));

    private StatusSamples() {}

    public static List<Diagnosis> all() {
        List<Diagnosis> all = new ArrayList<>(others());
        all.addAll(clones(1));
        all.addAll(clones(70));
        Stream.of(
                        "alone NO_ENTRY_POINT",
                        "others-connected",
                        "left",
                        "replaced",
                        "NO_COMMON_SECRET",
                        "unrouted others ONLY_IPV4",
                        "OVER_WEBSOCKET LOSSY",
                        "SMALL_ONLY",
                        "LOSSY",
                        "PING_REPLY PROBE_REPLY",
                        "PING_REPLY PROBE_LOST",
                        "PING_REPLY",
                        "PROBE_REPLY FILTERED NO_ENTRY_POINT",
                        "PROBE_REPLY",
                        "STILL_SENDING PROBE_LOST",
                        "unresolved",
                        "relay",
                        "others BOTH_BEHIND_NAT",
                        "alone NO_PUBLIC_ADMIN",
                        "alone NO_PUBLIC_ADMIN PROBE_REPLY FILTERED",
                        "alone NO_PUBLIC_ADMIN worker JOIN_PORT_OPEN",
                        "others USES_ENTRY_POINT",
                        "others hears",
                        "others",
                        "JOIN_PORT_OPEN",
                        "JOIN_PORT_OPEN JOIN_PORT_UNATTENDED",
                        "JOIN_PORT_REFUSED")
                .forEach(facts -> all.add(cause(facts, List.of())));
        return all;
    }

    private static List<Diagnosis> others() {
        List<String> peers = List.of("host-b");
        var failure = new IOException("Too many open files");
        return List.of(
                NO_ROUTE,
                UnderlayRoutes.throughVpn("host-b", "203.0.113.2", "tun0"),
                AddressShortage.describe(
                        TestNodes.node("host-a", 21).cluster().network().common(),
                        new NetworkUsage(45056, 4096)),
                ContainerHealth.failed(failure),
                RouteHealth.failed(failure),
                DuplicateNodes.duplicate("host-b", List.of(OWN.id(), PEER.id())),
                HealthReport.allSilent(NOW, Set.of(Fact.NO_ENTRY_POINT)),
                HealthReport.allSilent(NOW, Set.of(Fact.NO_PUBLIC_ADMIN)),
                HealthReport.stranded(),
                HealthReport.untested(3, true),
                PathFaults.slow("host-b", Duration.ofMillis(2100)),
                PathFaults.skew("host-b", 300_000),
                PathFaults.noEntryPoint(),
                PathFaults.departedRelay("203.0.113.3", peers),
                PathFaults.detour(TunnelHealth.FILTERED, peers, true),
                PathFaults.closedRelayPort("web-1"),
                new RouteLookup("10.100.0.3", "eth0", "warren0").finding(),
                TrustMismatches.unusedAddress(IpAddress.parse("10.0.0.1")),
                TrustMismatches.overlayTrusted(IpAddress.parse("10.100.0.1")),
                TrustMismatches.blocked("host-b"),
                VersionReport.tooOld("host-b", "0.2.0"),
                VersionReport.lacksWorkers("host-b"),
                VersionReport.unreadable("gossip datagrams", "host-b", "host-b"));
    }

    /// The findings about a clone of this node and about a clone of the peer.
    static List<Diagnosis> clones(int secondsAgo) {
        Duration age = Duration.ofSeconds(secondsAgo);
        return DuplicateNodes.sameIdentity(
                Map.of(OWN.id(), age, PEER.id(), age),
                new MembersView(OWN, List.of(peer(MemberState.ALIVE))));
    }

    /// @param facts the names of [Fact]s, and lower-case words for the other evidence
    static Diagnosis cause(String facts, List<Diagnosis> local) {
        Set<String> words = Set.of(facts.split(" "));
        Member peer =
                TestMaps.member(
                        words.contains("worker") ? WORKER : PEER,
                        words.contains("left") ? MemberState.LEFT : MemberState.DEAD);
        var remote =
                new PathSide(
                        "host-b",
                        0,
                        words.contains("hears") ? 1L : 90L,
                        List.of(),
                        List.of(),
                        false);
        var evidence =
                new PeerEvidence(
                        new SilentPeer(peer, NOW.minusSeconds(90)),
                        NOW,
                        "host-b",
                        51820,
                        Stream.of(Fact.values())
                                .filter(it -> words.contains(it.name()))
                                .collect(Collectors.toSet()),
                        words.contains("unrouted") ? NO_ROUTE : null,
                        null,
                        words.contains("unresolved") ? List.of("host-b.example.com") : List.of(),
                        words.contains("relay") ? List.of("host-c") : List.of(),
                        List.of("host-c"),
                        words.contains("replaced") ? OWN : null,
                        words.contains("others") ? remote : null);
        NodeRecord third = TestNodes.node("host-c", 77).own();
        Member other = TestMaps.alive(third);
        Map<NodeId, Duration> clones = new HashMap<>();
        Map.of("own-clone", OWN, "peer-clone", PEER, "other-clone", third)
                .forEach(
                        (word, node) -> {
                            if (words.contains(word)) {
                                clones.put(node.id(), Duration.ofSeconds(1));
                            }
                        });
        var view = new MembersView(OWN, List.of(peer, other));
        Diagnosis cloned = DuplicateNodes.cloneAtEitherEnd(clones, view, PEER.id()).orElse(null);
        return new PeerCause(evidence, local, List.of(), !words.contains("alone"), cloned)
                .find()
                .orElseThrow();
    }

    private static Member peer(MemberState state) {
        return TestMaps.member(PEER, state);
    }
}
