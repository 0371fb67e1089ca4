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
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.diagnostics.remote.DiagnosticClient;
import warren.agent.diagnostics.remote.Request;
import warren.agent.machine.container.Ports;
import warren.agent.machine.firewall.FlowGroup;
import warren.agent.membership.map.NetworkMap;
import warren.agent.naming.names.AddressNames;
import warren.agent.naming.names.KnownAddresses;
import warren.cluster.node.Capability;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeId;
import warren.control.MissingNode;
import warren.control.TrafficPage;
import warren.net.IpAddress;

/// Collects the recent traffic of several nodes. Thread-safe; blocks.
record TrafficSurvey(
        DiagnosticClient client, TrafficReader reader, Supplier<AddressNames> addresses) {
    /// How long to wait for the names of a client that has just started.
    private static final long NAMES_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(800);

    private static final long NAMES_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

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

    /// @param names as of the end of the survey
    /// @param ofFormerClients the traffic from an address before its running container got it
    record Result(
            AddressNames names,
            List<FlowCount> flows,
            List<FlowCount> ofFormerClients,
            List<MissingNode> missing) {}

    private record Answers(List<FlowCount> flows, List<MissingNode> missing) {}

    /// This node and its peers, except ephemeral nodes that have vanished.
    List<NodeId> allNodes() {
        NetworkMap map = client.map().get();
        return Stream.concat(
                        Stream.of(map.own().id()),
                        map.peers().stream().filter(it -> !it.isAbsentEphemeral()).map(Member::id))
                .toList();
    }

    /// Omits the traffic of addresses that change hands meanwhile. The next survey lists it.
    ///
    /// @param tables for each node, the containers whose tables it reads; null for all of them
    Result run(Collection<NodeId> nodes, @Nullable Map<NodeId, List<IpAddress>> tables) {
        long startNanos = client.host().nanoTime();
        KnownAddresses before = addresses.get().known();
        // The other ends' tables may still have the traffic of an address's previous container.
        Set<IpAddress> reused = before.reused();
        Map<NodeId, List<IpAddress>> more = before.byNode(reused);
        if (tables != null) {
            tables.forEach(
                    (node, own) -> more.computeIfAbsent(node, _ -> new ArrayList<>()).addAll(own));
        }
        Answers all =
                ask(
                        Stream.concat(nodes.stream(), more.keySet().stream()).distinct().toList(),
                        tables == null ? null : more);
        AddressNames names = namesOfClients(all.flows);
        Set<IpAddress> changed = new HashSet<>(names.known().reused());
        changed.removeAll(reused);
        changed.addAll(names.known().vacatedSince(startNanos));
        Map<Boolean, List<FlowCount>> byAge =
                all.flows.stream()
                        .filter(it -> it.refused() || it.connections() > 0)
                        .filter(
                                it ->
                                        !changed.contains(it.group().client())
                                                && !changed.contains(it.group().server()))
                        .collect(Collectors.partitioningBy(it -> isInherited(it, reused)));
        return new Result(
                names,
                byAge.getOrDefault(false, List.of()),
                byAge.getOrDefault(true, List.of()).stream()
                        .filter(it -> it.source() == FlowCount.Source.SERVER)
                        .toList(),
                all.missing);
    }

    private AddressNames namesOfClients(List<FlowCount> flows) {
        List<IpAddress> clients = flows.stream().map(it -> it.group().client()).distinct().toList();
        boolean _ =
                client.host()
                        .await(
                                () ->
                                        clients.stream()
                                                .noneMatch(addresses.get().known()::awaitsNames),
                                NAMES_POLL_NANOS,
                                NAMES_TIMEOUT_NANOS);
        return addresses.get();
    }

    /// The TCP traffic that its client's own table lacks. A server keeps an idle connection for
    /// days after its client has crashed, and another container may have the client's address by
    /// then.
    Set<FlowGroup> unconfirmed(List<FlowCount> flows, KnownAddresses known) {
        Set<FlowGroup> all =
                flows.stream()
                        .filter(it -> it.source() == FlowCount.Source.SERVER)
                        .map(FlowCount::group)
                        .filter(
                                it ->
                                        it.protocol() == Ports.Protocol.TCP
                                                && known.hasOwnTable(it.client()))
                        .collect(Collectors.toCollection(HashSet::new));
        Map<NodeId, List<IpAddress>> tables =
                known.byNode(all.stream().map(FlowGroup::client).distinct().toList());
        Answers clients = ask(List.copyOf(tables.keySet()), tables);
        clients.flows.stream()
                .filter(
                        it ->
                                it.source() == FlowCount.Source.CLIENT
                                        || it.source() == FlowCount.Source.BOTH)
                .forEach(it -> all.remove(it.group()));
        Set<String> silent =
                clients.missing.stream().map(MissingNode::id).collect(Collectors.toSet());
        all.removeIf(it -> silent.contains(String.valueOf(client.map().get().nodeAt(it.client()))));
        return all;
    }

    /// Whether one end has a reused address, and its own table lacks the traffic.
    private static boolean isInherited(FlowCount flow, Set<IpAddress> reused) {
        return switch (flow.source()) {
            case SERVER -> reused.contains(flow.group().client());
            case CLIENT -> reused.contains(flow.group().server());
            case BOTH, REFUSALS -> false;
        };
    }

    private Answers ask(List<NodeId> nodes, @Nullable Map<NodeId, List<IpAddress>> tables) {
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
                                    TrafficSurvey::combine);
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
