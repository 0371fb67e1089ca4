// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.traffic;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.Ports;
import warren.agent.machine.firewall.FlowGroup;
import warren.agent.naming.names.AddressNames;
import warren.agent.naming.names.KnownAddresses;
import warren.cluster.node.NodeId;
import warren.control.MissingNode;
import warren.net.IpAddress;

/// Collects the recent traffic of several nodes, and tells it apart from that of the containers
/// that had its addresses before. Thread-safe; blocks.
record TrafficSurvey(TrafficFetcher fetcher, Supplier<AddressNames> addresses) {
    /// How long to wait for the names of a client that has just started.
    private static final long NAMES_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(800);

    private static final long NAMES_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final Comparator<MissingNode> BY_NAME =
            Comparator.comparing(MissingNode::name).thenComparing(MissingNode::id);

    /// Which traffic needs an entry in the tables of both ends.
    enum Check {
        /// That of an address which another container has had until recently.
        REUSED_ADDRESSES,
        /// Also all TCP connections. A server keeps an idle connection for days after its client
        /// has crashed, and another container may have the client's address by then.
        ALL_CLIENTS
    }

    /// @param names as of the end of the survey
    /// @param ofFormerClients the traffic from an address before its running container got it
    /// @param unconfirmed those of the `flows` that their client's own table lacks
    record Result(
            AddressNames names,
            List<FlowCount> flows,
            List<FlowCount> ofFormerClients,
            Set<FlowGroup> unconfirmed,
            List<MissingNode> missing) {}

    /// What the table at its other end says about a flow.
    private enum Verdict {
        /// The flow counts as that of the containers that have its addresses now.
        CURRENT,
        /// The table lacks the flow, although its address has not been reused.
        UNCONFIRMED,
        /// The table lacks the flow, and its address has been reused.
        OF_FORMER_CONTAINER,
        /// The address has been reused, and its node has not answered.
        UNDECIDED
    }

    /// The outcome of reading the tables at the other ends of doubtful flows.
    ///
    /// @param oneSided each flow that was not confirmed, with its [FlowCount#otherEnd]
    /// @param silent the other ends whose nodes have not answered
    private record Doubts(Map<FlowCount, IpAddress> oneSided, Map<IpAddress, MissingNode> silent) {
        Verdict verdict(FlowCount flow, Set<IpAddress> reused) {
            IpAddress end = oneSided.get(flow);
            if (end == null) {
                return Verdict.CURRENT;
            }
            if (reused.contains(end)) {
                return silent.containsKey(end) ? Verdict.UNDECIDED : Verdict.OF_FORMER_CONTAINER;
            }
            return silent.containsKey(end) ? Verdict.CURRENT : Verdict.UNCONFIRMED;
        }

        /// @param flow one that is [Verdict#UNDECIDED]
        MissingNode silentNode(FlowCount flow) {
            return Objects.requireNonNull(silent.get(oneSided.get(flow)));
        }
    }

    /// Asks all nodes.
    ///
    /// @param before the addresses as of now
    /// @param tables the containers whose tables to read; null for all of them
    Result ofAllNodes(KnownAddresses before, @Nullable Collection<IpAddress> tables, Check check) {
        return run(
                before, fetcher.allNodes(), tables == null ? null : before.byNode(tables), check);
    }

    /// Asks only the nodes of these containers, which read only these containers' tables.
    ///
    /// @param before the addresses as of now
    Result ofContainers(KnownAddresses before, Collection<IpAddress> containers, Check check) {
        Map<NodeId, List<IpAddress>> tables = before.byNode(containers);
        return run(before, List.copyOf(tables.keySet()), tables, check);
    }

    /// Omits the traffic of addresses that change hands meanwhile. The next survey lists it.
    private Result run(
            KnownAddresses before,
            List<NodeId> nodes,
            @Nullable Map<NodeId, List<IpAddress>> tables,
            Check check) {
        long startNanos = fetcher.client().host().nanoTime();
        Set<IpAddress> reused = before.reused();
        TrafficFetcher.Answers first = fetcher.ask(nodes, tables);
        List<FlowCount> all =
                first.flows().stream().filter(it -> it.refused() || it.connections() > 0).toList();
        Doubts doubts = askOtherEnds(doubtful(all, before, reused, check), before, first.missing());

        AddressNames names = namesOfClients(all);
        Set<IpAddress> changed = new HashSet<>(names.known().reused());
        changed.removeAll(reused);
        changed.addAll(names.known().vacatedSince(startNanos));
        List<FlowCount> flows = new ArrayList<>();
        List<FlowCount> ofFormerClients = new ArrayList<>();
        Set<FlowGroup> unconfirmed = new HashSet<>();
        Set<MissingNode> missing = new TreeSet<>(BY_NAME);
        missing.addAll(first.missing().values());
        for (FlowCount each : all) {
            if (changed.contains(each.group().client())
                    || changed.contains(each.group().server())) {
                continue;
            }
            switch (doubts.verdict(each, reused)) {
                case CURRENT -> flows.add(each);
                case UNCONFIRMED -> {
                    flows.add(each);
                    unconfirmed.add(each.group());
                }
                case OF_FORMER_CONTAINER -> {
                    if (each.source() == FlowCount.Source.SERVER) {
                        ofFormerClients.add(each);
                    }
                }
                case UNDECIDED -> missing.add(doubts.silentNode(each));
            }
        }
        return new Result(names, flows, ofFormerClients, unconfirmed, List.copyOf(missing));
    }

    /// The flows that need an entry at their other end, each with its [FlowCount#otherEnd].
    private static Map<FlowCount, IpAddress> doubtful(
            List<FlowCount> flows, KnownAddresses known, Set<IpAddress> reused, Check check) {
        Map<FlowCount, IpAddress> all = new HashMap<>();
        for (FlowCount each : flows) {
            IpAddress end = each.otherEnd();
            if (end != null
                    && (reused.contains(end)
                            || (check == Check.ALL_CLIENTS && isFromTcpClient(each, known)))) {
                all.put(each, end);
            }
        }
        return all;
    }

    private static boolean isFromTcpClient(FlowCount flow, KnownAddresses known) {
        return flow.source() == FlowCount.Source.SERVER
                && flow.group().protocol() == Ports.Protocol.TCP
                && known.hasOwnTable(flow.group().client());
    }

    /// The tables of the other ends are read second, so that they also have the connections that
    /// began during the survey.
    ///
    /// @param doubtful each flow with its [FlowCount#otherEnd]
    /// @param missing the nodes that have failed once, and are not awaited again
    private Doubts askOtherEnds(
            Map<FlowCount, IpAddress> doubtful,
            KnownAddresses known,
            Map<NodeId, MissingNode> missing) {
        if (doubtful.isEmpty()) {
            return new Doubts(Map.of(), Map.of());
        }
        Map<NodeId, List<IpAddress>> otherEnds = known.byNode(Set.copyOf(doubtful.values()));
        TrafficFetcher.Answers second =
                fetcher.ask(
                        otherEnds.keySet().stream().filter(it -> !missing.containsKey(it)).toList(),
                        otherEnds);
        Map<FlowGroup, FlowCount.Source> sources = new HashMap<>();
        second.flows().stream()
                .filter(it -> !it.refused())
                .forEach(it -> sources.put(it.group(), it.source()));
        Map<FlowCount, IpAddress> oneSided = new HashMap<>(doubtful);
        oneSided.keySet()
                .removeIf(it -> sources.getOrDefault(it.group(), it.source()) != it.source());

        Map<IpAddress, MissingNode> silent = new HashMap<>();
        otherEnds.forEach(
                (id, ends) -> {
                    MissingNode node = missing.getOrDefault(id, second.missing().get(id));
                    if (node != null) {
                        ends.forEach(it -> silent.put(it, node));
                    }
                });
        return new Doubts(oneSided, silent);
    }

    private AddressNames namesOfClients(List<FlowCount> flows) {
        Set<IpAddress> clients =
                flows.stream().map(it -> it.group().client()).collect(Collectors.toSet());
        var latest = new AtomicReference<AddressNames>();
        boolean _ =
                fetcher.client()
                        .host()
                        .await(
                                () -> {
                                    AddressNames names = addresses.get();
                                    latest.set(names);
                                    return clients.stream().noneMatch(names.known()::awaitsNames);
                                },
                                NAMES_POLL_NANOS,
                                NAMES_TIMEOUT_NANOS);
        return Objects.requireNonNull(latest.get());
    }
}
