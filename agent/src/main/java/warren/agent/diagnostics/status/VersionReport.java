// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.status;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.base.problem.ProblemCode;
import warren.agent.membership.map.NetworkMap;
import warren.cluster.gossip.Unreadable;
import warren.cluster.node.Capability;
import warren.cluster.node.Member;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.control.Diagnosis;
import warren.control.VersionCount;
import warren.control.text.ShellText;

/// Describes the releases in a cluster, and input that this release cannot read.
public final class VersionReport {
    private static final int MAX_LISTED = 4;

    private VersionReport() {}

    static List<String> capabilities(NodeRecord record) {
        return Stream.of(Capability.values())
                .filter(record::supports)
                .map(Capability::label)
                .toList();
    }

    static List<VersionCount> count(List<Member> peers) {
        Map<String, Integer> counts = new TreeMap<>();
        for (Member peer : peers) {
            counts.merge(Objects.requireNonNullElse(peer.record().version(), ""), 1, Integer::sum);
        }
        List<VersionCount> all = new ArrayList<>();
        counts.forEach((name, n) -> all.add(new VersionCount(name.isEmpty() ? null : name, n)));
        all.sort(Comparator.comparingInt(VersionCount::count).reversed());
        return all;
    }

    public static List<Diagnosis> problems(List<Unreadable> inputs, NetworkMap map) {
        List<Diagnosis> problems = new ArrayList<>();
        map.peers().stream()
                .filter(it -> it.state().isListed() && it.record().isTooOld())
                .limit(MAX_LISTED)
                .forEach(it -> problems.add(tooOld(it.record().name(), it.record().version())));
        if (map.hasWorkers()) {
            map.peers().stream()
                    .map(Member::record)
                    .filter(it -> !it.supports(Capability.WORKERS))
                    .limit(MAX_LISTED)
                    .forEach(it -> problems.add(lacksWorkers(it.name())));
        }
        inputs.stream().limit(MAX_LISTED).forEach(input -> problems.add(describe(input, map)));
        if (inputs.size() > MAX_LISTED) {
            problems.add(
                    ProblemCode.VERSION_MISMATCH.of(
                            "peers send more that this node cannot read",
                            "list all of it with `warren peers`"));
        }
        return problems;
    }

    static Diagnosis lacksWorkers(String node) {
        return ProblemCode.VERSION_MISMATCH
                .of(node + " does not know this cluster's workers")
                .because("its version of Warren exchanges no traffic with workers")
                .fix("upgrade Warren on " + node);
    }

    /// @param version null if the node does not report it
    static Diagnosis tooOld(String node, @Nullable String version) {
        return ProblemCode.VERSION_MISMATCH
                .of(
                        node
                                + " runs "
                                + (version == null
                                        ? "an old build of Warren"
                                        : "Warren " + version))
                .because(
                        "this node needs " + NodeRecord.OLDEST_VERSION + " or later on all members")
                .fix("upgrade Warren on " + node + ", and reboot that host")
                .fix(
                        "if " + node + " is permanently gone, forget it",
                        "warren forget " + ShellText.quote(node));
    }

    static Diagnosis describe(Unreadable input, NetworkMap map) {
        String author = name(input.author(), map);
        String what =
                switch (input.kind()) {
                    case DATAGRAM -> "gossip datagrams";
                    case RECORD -> "the node record of " + author;
                };
        return unreadable(what, name(input.sender(), map), author);
    }

    private static String name(NodeId id, NetworkMap map) {
        return map.member(id) == null ? "node " + id : map.name(id);
    }

    static Diagnosis unreadable(String what, String sender, String author) {
        return ProblemCode.VERSION_MISMATCH
                .of("cannot read " + what + " sent by " + sender)
                .fix(
                        "compare `warren --version` here and on "
                                + author
                                + ", and upgrade the older one");
    }
}
