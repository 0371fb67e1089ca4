// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.status;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import warren.agent.base.problem.CheckResult;
import warren.agent.base.problem.ProblemCode;
import warren.agent.membership.websocket.EntryFailure;
import warren.cluster.node.NodeId;
import warren.control.Diagnosis;
import warren.control.PeerCount;
import warren.control.text.NameList;

/// This node's health at one moment. Pure.
///
/// @param local the checks of this host
/// @param remote the problems with peers that no local check explains
/// @param causes why each tested peer does not answer
/// @param tolerated drops at the tunnel's port that explain no silent peer. They are not among the
///     findings, except as the reason for relaying
public record HealthReport(
        PeerCount count,
        List<CheckResult> local,
        List<Diagnosis> remote,
        Map<NodeId, Diagnosis> causes,
        List<Diagnosis> tolerated) {
    private static final int NAMED_PEERS = 4;

    /// @param relayed the names of the peers that answer through a relay
    /// @param clones finds a clone at either end of the path to a peer. The checks report it too
    /// @param mayHaveExpired whether this node is ephemeral, and has been out of contact for so
    ///     long that it may have expired
    static HealthReport of(
            List<CheckResult> checks,
            Connections connections,
            List<PeerEvidence> tested,
            List<String> relayed,
            List<EntryFailure> entryFailures,
            Function<NodeId, Optional<Diagnosis>> clones,
            boolean mayHaveExpired) {
        List<Diagnosis> own = CheckResult.findingsOf(checks);
        PeerCount count = connections.count();
        Map<NodeId, Diagnosis> causes = new LinkedHashMap<>();
        for (PeerEvidence peer : tested) {
            Diagnosis cloned = clones.apply(peer.id()).orElse(null);
            new PeerCause(peer, own, entryFailures, count.connected() > 0, cloned)
                    .find()
                    .ifPresent(cause -> causes.put(peer.id(), cause));
        }
        int connected =
                count.connected() + (int) tested.stream().filter(PeerEvidence::isConnected).count();
        boolean excluded = ProblemCode.EVICTED.isIn(own) || ProblemCode.SECRET_OUTDATED.isIn(own);
        List<Diagnosis> drops = tunnelDrops(own);
        List<Diagnosis> tolerated =
                Collections.disjoint(drops, causes.values()) ? drops : List.of();
        List<Diagnosis> remote =
                causes.values().stream()
                        .filter(cause -> !own.contains(cause))
                        .filter(cause -> !ProblemCode.CLONED_NODE.matches(cause))
                        .distinct()
                        .toList();
        PeerCount shown =
                excluded
                        ? new PeerCount(count.total(), 0, 0)
                        : new PeerCount(count.total(), connected, count.idle());
        List<CheckResult> local =
                checks.stream().map(check -> relevant(check, tolerated, relayed)).toList();
        List<Diagnosis> summary = summarise(remote, connections, tested);
        if (mayHaveExpired && fitsExpiry(shown, local, summary, tested)) {
            summary =
                    Stream.concat(
                                    Stream.of(stranded()),
                                    summary.stream()
                                            .filter(
                                                    it ->
                                                            !ProblemCode.PEER_UNREACHABLE.matches(
                                                                    it)))
                            .toList();
        }
        return new HealthReport(shown, local, summary, causes, tolerated);
    }

    private static CheckResult relevant(
            CheckResult check, List<Diagnosis> tolerated, List<String> relayed) {
        String healthy = check.summary();
        List<Diagnosis> findings = new ArrayList<>();
        for (Diagnosis finding : check.findings()) {
            if (!tolerated.contains(finding)) {
                findings.add(finding);
            } else if (relayed.isEmpty()) {
                healthy = finding.cause() + "; they may be unrelated traffic";
            } else {
                findings.add(forcesRelay(finding, relayed));
            }
        }
        return new CheckResult(check.about(), healthy, findings);
    }

    private static List<Diagnosis> summarise(
            List<Diagnosis> found, Connections connections, List<PeerEvidence> tested) {
        List<SilentPeer> silent = connections.silent();
        boolean anyConnected = tested.stream().anyMatch(PeerEvidence::isConnected);
        if (found.size() > 1
                && connections.count().connected() + connections.count().idle() == 0
                && found.stream().allMatch(ProblemCode.PEER_UNREACHABLE::matches)
                && tested.stream().noneMatch(it -> it.isConnected() || it.route() != null)) {
            // The fault is probably near this node, so do not suggest forgetting the others.
            return List.of(allSilent(silent.getLast().since(), tested.getFirst().facts()));
        }
        List<Diagnosis> all = new ArrayList<>(found);
        int untested = silent.size() - tested.size();
        if (untested > 0 && (!found.isEmpty() || tested.isEmpty() || anyConnected)) {
            all.add(untested(untested, !tested.isEmpty()));
        }
        return all;
    }

    /// Whether no peer answers, and nothing else explains that. Nodes that joined after an expiry
    /// do not look for the expired node, so waiting may not help.
    private static boolean fitsExpiry(
            PeerCount count,
            List<CheckResult> local,
            List<Diagnosis> remote,
            List<PeerEvidence> tested) {
        return count.total() > 0
                && count.connected() + count.idle() == 0
                && tested.stream().allMatch(it -> it.route() == null)
                && remote.stream().allMatch(HealthReport::fitsRemovedPeer)
                && CheckResult.findingsOf(local).stream()
                        .noneMatch(it -> ProblemCode.impact(it) == ProblemCode.Impact.TUNNEL);
    }

    /// Whether a peer that has left the cluster or vanished can cause this finding.
    private static boolean fitsRemovedPeer(Diagnosis finding) {
        return Stream.of(ProblemCode.PEER_UNREACHABLE, ProblemCode.PEER_AGENT_DOWN)
                .anyMatch(code -> code.matches(finding));
    }

    static Diagnosis stranded() {
        return ProblemCode.PEER_UNREACHABLE
                .of("no known node answers")
                .because(
                        "this node is ephemeral and may have expired, and nodes that joined since then do not know it")
                .fix(
                        "on this node, paste a new invitation from a running member, which keeps this node's identity and containers",
                        "warren join -");
    }

    public List<Diagnosis> findings() {
        return Stream.concat(CheckResult.findingsOf(local).stream(), remote.stream()).toList();
    }

    /// The drops at either end that explain why a connected peer is reached through a relay.
    public List<Diagnosis> reasonsForRelay(PeerEvidence peer, String ownName) {
        return Stream.concat(
                        findings().stream().filter(ProblemCode.FIREWALL_FORCES_RELAY::matches),
                        tunnelDrops(peer.remoteFindings()).stream()
                                .map(drops -> forcesRelay(drops, List.of(ownName))))
                .toList();
    }

    /// @param facts of any of the peers
    static Diagnosis allSilent(Instant since, Set<PeerEvidence.Fact> facts) {
        boolean mayBeExcluded = facts.contains(PeerEvidence.Fact.NO_PUBLIC_ADMIN);
        return ProblemCode.PEER_UNREACHABLE
                .of("no other node has answered since " + PeerCause.TIME.format(since))
                .because(mayBeExcluded ? PeerCause.MAY_BE_EXCLUDED : PeerCause.UNKNOWN)
                .fix("if they are running, check this node's network and any upstream firewalls")
                .fix(mayBeExcluded, PeerCause.CHECK_MEMBERSHIP)
                .fix(PeerCause.RECONNECT)
                .fix(facts.contains(PeerEvidence.Fact.NO_ENTRY_POINT), PeerCause.ENTRY_POINT);
    }

    static Diagnosis untested(int count, boolean afterOthers) {
        String peers = (afterOthers ? " more" : "") + (count == 1 ? " peer does" : " peers do");
        return ProblemCode.PEER_UNREACHABLE
                .of(count + peers + " not answer")
                .fix(
                        "list the peers, and test a silent peer with `warren why NODE`",
                        "warren peers");
    }

    /// @param relayed the names of the peers that the dropping node reaches only through a relay
    public static Diagnosis forcesRelay(Diagnosis drops, List<String> relayed) {
        String names = NameList.of(relayed, NAMED_PEERS);
        return new Diagnosis(
                ProblemCode.FIREWALL_FORCES_RELAY.label(),
                "traffic with " + names + " needs a relay",
                Stream.concat(Stream.of(drops.summary()), drops.evidence().stream()).toList(),
                drops.remedies(),
                drops.node());
    }

    /// The counters do not tell whose packets were dropped, and a firewall may rightly drop packets
    /// from hosts outside the cluster.
    private static List<Diagnosis> tunnelDrops(List<Diagnosis> findings) {
        return findings.stream().filter(ProblemCode.FIREWALL_DROPS_TUNNEL::matches).toList();
    }
}
