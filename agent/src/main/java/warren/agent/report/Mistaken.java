// SPDX-License-Identifier: Apache-2.0
package warren.agent.report;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import warren.agent.member.MembersView;
import warren.agent.problem.ProblemCode;
import warren.cluster.node.Member;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.control.Finding;

/// Finds nodes that are easily confused, and describes them in findings for `status`. Pure.
public final class Mistaken {
    private Mistaken() {}

    /// Names used by more than one node. Harmless: ids identify nodes.
    public static List<Finding> doubled(MembersView view) {
        Map<String, List<NodeId>> bearers = new TreeMap<>();
        bearers.computeIfAbsent(view.own().name(), _ -> new ArrayList<>()).add(view.own().id());
        for (Member member : view.members()) {
            if (member.state().isListed()) {
                bearers.computeIfAbsent(member.record().name(), _ -> new ArrayList<>())
                        .add(member.id());
            }
        }
        List<Finding> findings = new ArrayList<>();
        bearers.forEach(
                (name, ids) -> {
                    if (ids.size() > 1) {
                        findings.add(duplicate(name, ids));
                    }
                });
        return findings;
    }

    private static Finding duplicate(String name, List<NodeId> ids) {
        return ProblemCode.DUPLICATE_NAME.of(
                ids.size()
                        + " nodes are called "
                        + name
                        + ": "
                        + String.join(", ", ids.stream().map(NodeId::toString).toList()),
                "refer to them by ID, or have one leave and join with another --name");
    }

    /// Identities that two machines use at once.
    public static List<Finding> cloned(Collection<NodeId> clones, MembersView view) {
        List<Finding> findings = new ArrayList<>();
        if (clones.contains(view.own().id())) {
            findings.add(
                    ProblemCode.CLONED_NODE.of(
                            "another machine runs with this node's identity (a copied disk?)",
                            "stop its agent and remove /var/lib/warren there, or here"));
        }
        for (Member member : view.members()) {
            if (clones.contains(member.id())) {
                NodeRecord record = member.record();
                findings.add(
                        ProblemCode.CLONED_NODE.of(
                                "two machines run with the identity of node "
                                        + record.name()
                                        + " ("
                                        + record.id()
                                        + "), a copied disk?",
                                "stop one of the agents and remove" + " /var/lib/warren there"));
            }
        }
        return findings;
    }
}
