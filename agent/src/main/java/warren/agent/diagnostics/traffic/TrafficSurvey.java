// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.traffic;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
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

/// Collects the recent traffic of several nodes. Thread-safe; blocks.
record TrafficSurvey(DiagnosticClient client, TrafficReader reader) {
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

    /// @param onlyFromWorkers the flows that only their client's node has reported, which is a
    ///     worker
    record Result(
            List<FlowCount> flows, Set<FlowGroup> onlyFromWorkers, List<MissingNode> missing) {}

    /// This node and its peers, except ephemeral nodes that have vanished.
    List<NodeId> allNodes() {
        NetworkMap map = client.map().get();
        return Stream.concat(
                        Stream.of(map.own().id()),
                        map.peers().stream().filter(it -> !it.isAbsentEphemeral()).map(Member::id))
                .toList();
    }

    /// @param tables for each node, the containers whose tables it reads; null for all of them
    Result run(Collection<NodeId> nodes, @Nullable Map<NodeId, List<IpAddress>> tables) {
        NetworkMap map = client.map().get();
        var total = new AtomicInteger();
        long survey = client.host().random().nextLong();
        Map<NodeId, NodeTraffic> answers =
                client.inPool(
                        List.copyOf(nodes),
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
        List<MissingNode> missing = new ArrayList<>();
        for (NodeId node : nodes) {
            NodeTraffic answer = answers.get(node);
            if (answer == null || answer.incomplete()) {
                missing.add(
                        new MissingNode(
                                map.ref(node).name(),
                                node.toString(),
                                answer == null
                                        ? silence(map.member(node))
                                        : MissingNode.Reason.INCOMPLETE));
            }
        }
        missing.sort(Comparator.comparing(MissingNode::name));
        return merge(map, answers, missing);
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
    private static Result merge(
            NetworkMap map, Map<NodeId, NodeTraffic> answers, List<MissingNode> missing) {
        Set<FlowGroup> fromWorkers = new HashSet<>();
        Set<FlowGroup> fromServers = new HashSet<>();
        Map<FlowGroup, FlowCount> admitted = new HashMap<>();
        Map<FlowGroup, FlowCount> refused = new HashMap<>();
        answers.forEach(
                (node, answer) -> {
                    for (FlowCount each : answer.flows()) {
                        FlowGroup group = each.group();
                        Map<FlowGroup, FlowCount> all = each.refused() ? refused : admitted;
                        if (!group.client().equals(map.inOverlay(group.client()))
                                || !group.server().equals(map.inOverlay(group.server()))) {
                            continue;
                        }
                        if (node.equals(map.nodeAt(group.server()))) {
                            all.put(group, each);
                            if (!each.refused()) {
                                fromServers.add(group);
                            }
                        } else if (node.equals(map.nodeAt(group.client()))) {
                            all.putIfAbsent(group, each);
                            if (map.isOtherWorker(node)) {
                                fromWorkers.add(group);
                            }
                        }
                    }
                });
        fromWorkers.removeAll(fromServers);
        return new Result(
                Stream.concat(admitted.values().stream(), refused.values().stream()).toList(),
                fromWorkers,
                missing);
    }
}
