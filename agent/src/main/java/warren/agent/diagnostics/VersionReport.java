// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import warren.agent.member.MembersView;
import warren.agent.problem.ProblemCode;
import warren.cluster.gossip.Unreadable;
import warren.cluster.node.Capability;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.control.Finding;
import warren.control.VersionCount;

/// Describes the releases in a cluster, and input that this release cannot read.
final class VersionReport {
    private static final int MAX_LISTED = 4;

    private VersionReport() {}

    static List<String> capabilities(NodeRecord record) {
        return Stream.of(Capability.values())
                .filter(record::supports)
                .map(Capability::label)
                .toList();
    }

    static List<VersionCount> count(Collection<NodeRecord> records) {
        Map<String, Integer> counts = new TreeMap<>();
        records.forEach(
                record ->
                        counts.merge(
                                Objects.requireNonNullElse(record.version(), ""), 1, Integer::sum));
        return counts.entrySet().stream()
                .map(
                        each ->
                                new VersionCount(
                                        each.getKey().isEmpty() ? null : each.getKey(),
                                        each.getValue()))
                .sorted(Comparator.comparingInt(VersionCount::count).reversed())
                .toList();
    }

    static List<Finding> problems(List<Unreadable> inputs, MembersView view) {
        List<Finding> problems = new ArrayList<>();
        inputs.stream().limit(MAX_LISTED).forEach(input -> problems.add(describe(input, view)));
        if (inputs.size() > MAX_LISTED) {
            problems.add(
                    ProblemCode.VERSION_MISMATCH.of(
                            "peers send more that this node cannot read",
                            "`warren peers` lists all"));
        }
        return problems;
    }

    static Finding describe(Unreadable input, MembersView view) {
        String author = name(input.author(), view);
        String what =
                switch (input.kind()) {
                    case DATAGRAM -> "gossip datagrams";
                    case RECORD -> "the node record of " + author;
                };
        return ProblemCode.VERSION_MISMATCH.of(
                "cannot read " + what + " sent by " + name(input.sender(), view),
                "compare `warren --version` here and on " + author + ", and upgrade the older one");
    }

    private static String name(NodeId id, MembersView view) {
        return view.members().stream()
                .filter(member -> member.id().equals(id))
                .map(member -> member.record().name())
                .findFirst()
                .orElse("node " + id);
    }
}
