// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.status;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import warren.agent.base.problem.ProblemCode;
import warren.agent.membership.member.MembersView;
import warren.cluster.node.Member;
import warren.cluster.node.NodeId;
import warren.control.Diagnosis;

/// Finds nodes that are easily confused, and describes them in findings for `status`. Pure.
public final class DuplicateNodes {
    /// While both machines run, they replace each other's record more often than this.
    private static final Duration CURRENT = Duration.ofSeconds(45);

    private static final String OWN_RECORDS =
            "another agent has signed records with this node's key, as happens after a disk is copied";

    private DuplicateNodes() {}

    /// Names used by more than one node. Case is ignored, as in DNS. Duplicates are harmless,
    /// because IDs identify nodes. A dead node does not count: it has a finding of its own, and
    /// cannot be renamed.
    public static List<Diagnosis> sameName(MembersView view) {
        Map<String, List<NodeId>> byName = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        byName.computeIfAbsent(view.own().name(), _ -> new ArrayList<>()).add(view.own().id());
        for (Member member : view.members()) {
            if (member.state().isPresent() && !member.isAbsentEphemeral()) {
                byName.computeIfAbsent(member.record().name(), _ -> new ArrayList<>())
                        .add(member.id());
            }
        }
        return byName.entrySet().stream()
                .filter(each -> each.getValue().size() > 1)
                .map(each -> duplicate(each.getKey(), each.getValue()))
                .toList();
    }

    static Diagnosis duplicate(String name, List<NodeId> ids) {
        String list = String.join(", ", ids.stream().map(NodeId::toString).toList());
        return ProblemCode.DUPLICATE_NAME
                .of(ids.size() + " nodes are called " + name)
                .because("their IDs are " + list)
                .fix(
                        "if a host has joined again, remove its former identity with `warren forget ID`")
                .fix("refer to these nodes by ID")
                .fix("let one node leave, and join it with another `--name`");
    }

    /// Identities that two machines use at once.
    ///
    /// @param clones how long ago each clone was last seen
    public static List<Diagnosis> sameIdentity(Map<NodeId, Duration> clones, MembersView view) {
        List<Diagnosis> findings = new ArrayList<>();
        Duration own = clones.get(view.own().id());
        if (own != null) {
            String verb = isCurrent(own) ? "runs" : "ran";
            findings.add(
                    cloned(
                            "another machine " + verb + " with this node's identity",
                            OWN_RECORDS,
                            own));
        }
        for (Member member : view.members()) {
            Duration age = clones.get(member.id());
            if (age != null) {
                String summary =
                        "two machines %s with the identity of node %s"
                                .formatted(isCurrent(age) ? "run" : "ran", member.record().name());
                findings.add(cloned(summary, recordsOf(member.id()), age));
            }
        }
        return findings;
    }

    /// The finding about a clone of this node, or else of the peer.
    static Optional<Diagnosis> cloneAtEitherEnd(
            Map<NodeId, Duration> clones, MembersView view, NodeId peer) {
        Map<NodeId, Duration> ends = new HashMap<>(clones);
        ends.keySet().retainAll(List.of(view.own().id(), peer));
        return sameIdentity(ends, view).stream().findFirst();
    }

    private static String recordsOf(NodeId id) {
        return "two agents have signed records as " + id + ", as happens after a disk is copied";
    }

    private static boolean isCurrent(Duration age) {
        return age.compareTo(CURRENT) < 0;
    }

    private static Diagnosis cloned(String summary, String evidence, Duration age) {
        Diagnosis clone = ProblemCode.CLONED_NODE.of(summary).because(evidence);
        return isCurrent(age)
                ? clone.because(
                                "both machines show the same node ID in `warren status`, and the copy is the machine that was created or restored later")
                        .fix(
                                "if the copy still runs, stop its agent, remove /var/lib/warren on that machine only, and join it again")
                : clone.because("the clone was last seen " + age.toSeconds() + " s ago")
                        .fix("if the copy is gone, wait a few minutes for this report to clear");
    }
}
