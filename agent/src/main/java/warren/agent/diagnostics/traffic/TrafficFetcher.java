// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.traffic;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.diagnostics.remote.DiagnosticClient;
import warren.agent.diagnostics.remote.Request;
import warren.agent.machine.firewall.FlowGroup;
import warren.agent.membership.map.NetworkMap;
import warren.cluster.node.Capability;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeId;
import warren.control.MissingNode;
import warren.control.TrafficPage;
import warren.net.IpAddress;

/// Asks several nodes for their recent traffic, and merges their answers. Thread-safe; blocks.
record TrafficFetcher(DiagnosticClient client, TrafficReader reader) {
    /// With a round trip of 200 ms, 1000 nodes take about three seconds.
    private static final int THREADS = 64;

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /// How long a running agent may take to read its tables.
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(8);

    /// More addresses would not fit a request, so their node then reads all tables.
    private static final int MAX_ADDRESSES = 500;

    /// Bounds the memory of one survey. Beyond this total, each node still contributes a few flows,
    /// so that some busy or hostile nodes cannot hide all others.
    private static final int MAX_FLOWS = 60_000;

    private static final int FEW_FLOWS = 40;

    record Answers(List<FlowCount> flows, Map<NodeId, MissingNode> missing) {}

    /// This node and its peers, except ephemeral nodes that have vanished.
    List<NodeId> allNodes() {
        NetworkMap map = client.map().get();
        return Stream.concat(
                        Stream.of(map.own().id()),
                        map.peers().stream().filter(it -> !it.isAbsentEphemeral()).map(Member::id))
                .toList();
    }

    /// @param tables for each node, the containers whose tables it reads; null for all of them
    Answers ask(List<NodeId> nodes, @Nullable Map<NodeId, List<IpAddress>> tables) {
        NetworkMap map = client.map().get();
        var total = new AtomicInteger();
        long survey = client.host().random().nextLong();
        Map<NodeId, NodeTraffic> answers =
                client.inPool(
                        nodes,
                        THREADS,
                        TIMEOUT,
                        it -> {
                            List<IpAddress> own =
                                    tables == null ? null : tables.getOrDefault(it, List.of());
                            List<IpAddress> wanted =
                                    own == null || own.size() > MAX_ADDRESSES ? null : own;
                            return it.equals(map.own().id())
                                    ? reader.read(wanted)
                                    : fetch(map.member(it), survey, wanted, total);
                        });
        Map<NodeId, MissingNode> missing = new HashMap<>();
        for (NodeId node : nodes) {
            NodeTraffic answer = answers.get(node);
            if (answer == null || answer.incomplete()) {
                missing.put(
                        node,
                        new MissingNode(
                                map.ref(node).name(),
                                node.toString(),
                                answer == null
                                        ? silence(map.member(node))
                                        : MissingNode.Reason.INCOMPLETE));
            }
        }

        return new Answers(merge(map, answers), missing);
    }

    private static MissingNode.Reason silence(@Nullable Member member) {
        return member == null || member.record().supports(Capability.TRAFFIC)
                ? MissingNode.Reason.SILENT
                : MissingNode.Reason.OUTDATED;
    }

    private @Nullable NodeTraffic fetch(
            @Nullable Member member,
            long survey,
            @Nullable List<IpAddress> containers,
            AtomicInteger total) {
        if (member == null
                || member.state() == MemberState.DEAD
                || !member.record().supports(Capability.TRAFFIC)) {
            return null;
        }
        List<FlowCount> all = new ArrayList<>();
        for (int number = 0;
                number < NodeTraffic.MAX_FLOWS / TrafficPages.FLOWS_PER_PAGE;
                number++) {
            TrafficPage page =
                    client.requestWhileRunning(
                            member,
                            new Request.Traffic(survey, number, containers),
                            DiagnosticClient.REQUEST_TIMEOUT,
                            READ_TIMEOUT);
            List<FlowCount> flows = page == null ? null : FlowCount.decode(page.flows());
            if (page == null || flows == null || flows.size() > TrafficPages.FLOWS_PER_PAGE) {
                return number == 0 ? null : new NodeTraffic(all, true);
            }
            if (total.addAndGet(flows.size()) > MAX_FLOWS
                    && (page.more() || flows.size() > FEW_FLOWS)) {
                flows.stream().limit(FEW_FLOWS).forEach(all::add);
                break;
            }
            all.addAll(flows);
            if (!page.more()) {
                return new NodeTraffic(all, page.incomplete());
            }
        }
        return new NodeTraffic(all, true);
    }

    /// A node's answer counts only for the traffic of its own addresses. If both ends report the
    /// same traffic, the server's figures count.
    private static List<FlowCount> merge(NetworkMap map, Map<NodeId, NodeTraffic> answers) {
        Map<FlowGroup, FlowCount> admitted = new HashMap<>();
        Set<FlowCount> refused = new HashSet<>();
        answers.forEach(
                (node, answer) -> {
                    for (FlowCount each : answer.flows()) {
                        FlowGroup group = each.group();
                        boolean hasServer = node.equals(map.nodeAt(group.server()));
                        boolean hasClient = node.equals(map.nodeAt(group.client()));
                        if (!(hasServer || hasClient)
                                || !group.client().equals(map.inOverlay(group.client()))
                                || !group.server().equals(map.inOverlay(group.server()))) {
                            continue;
                        }
                        if (each.refused()) {
                            refused.add(FlowCount.refused(group));
                        } else if (hasServer && hasClient) {
                            admitted.put(group, each);
                        } else {
                            admitted.merge(
                                    group,
                                    each.from(
                                            hasServer
                                                    ? FlowCount.Source.SERVER
                                                    : FlowCount.Source.CLIENT),
                                    TrafficFetcher::combine);
                        }
                    }
                });
        return Stream.concat(admitted.values().stream(), refused.stream()).toList();
    }

    private static FlowCount combine(FlowCount first, FlowCount next) {
        if (first.source() == next.source()) { // a node has repeated itself
            return first;
        }
        return (next.source() == FlowCount.Source.SERVER ? next : first)
                .from(FlowCount.Source.BOTH);
    }
}
