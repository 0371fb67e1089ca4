// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.traffic;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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

    /// Omits the traffic of addresses that change hands meanwhile. The next survey lists it.
    ///
    /// @param before the addresses as of now
    /// @param tables the containers whose tables to read; null for all of them
    Result run(
            KnownAddresses before,
            List<NodeId> nodes,
            @Nullable Collection<IpAddress> tables,
            Check check) {
        long startNanos = fetcher.client().host().nanoTime();
        Set<IpAddress> reused = before.reused();
        TrafficFetcher.Answers first =
                fetcher.ask(nodes, tables == null ? null : before.byNode(tables));
        List<FlowCount> all =
                first.flows().stream().filter(it -> it.refused() || it.connections() > 0).toList();

        Map<FlowCount, IpAddress> doubted = new HashMap<>();
        for (FlowCount each : all) {
            IpAddress end = each.otherEnd();
            if (end != null
                    && (reused.contains(end)
                            || (check == Check.ALL_CLIENTS && isFromTcpClient(each, before)))) {
                doubted.put(each, end);
            }
        }
        Map<IpAddress, MissingNode> silent = removeConfirmed(doubted, before, first.missing());

        AddressNames names = namesOfClients(all);
        Set<IpAddress> changed = new HashSet<>(names.known().reused());
        changed.removeAll(reused);
        changed.addAll(names.known().vacatedSince(startNanos));
        List<FlowCount> flows = new ArrayList<>();
        List<FlowCount> ofFormerClients = new ArrayList<>();
        Set<FlowGroup> unconfirmed = new HashSet<>();
        Map<String, MissingNode> missing = new LinkedHashMap<>();
        first.missing().forEach(it -> missing.put(it.id(), it));
        for (FlowCount each : all) {
            if (changed.contains(each.group().client())
                    || changed.contains(each.group().server())) {
                continue;
            }
            IpAddress end = doubted.get(each);
            MissingNode node = silent.get(end);
            if (end == null || !reused.contains(end)) {
                flows.add(each);
                if (end != null && node == null) {
                    unconfirmed.add(each.group());
                }
            } else if (node != null) {
                missing.putIfAbsent(node.id(), node);
            } else if (each.source() == FlowCount.Source.SERVER) {
                ofFormerClients.add(each);
            }
        }
        return new Result(
                names, flows, ofFormerClients, unconfirmed, List.copyOf(missing.values()));
    }

    private static boolean isFromTcpClient(FlowCount flow, KnownAddresses known) {
        return flow.source() == FlowCount.Source.SERVER
                && flow.group().protocol() == Ports.Protocol.TCP
                && known.hasOwnTable(flow.group().client());
    }

    /// Removes the flows that their other end's table has too. That table is read second, so that
    /// it also has the connections that began during the survey.
    ///
    /// @param doubted each flow with its [FlowCount#otherEnd]
    /// @param missing the nodes that have failed once, and are not awaited again
    /// @return the other ends whose nodes have not answered
    private Map<IpAddress, MissingNode> removeConfirmed(
            Map<FlowCount, IpAddress> doubted, KnownAddresses known, List<MissingNode> missing) {
        Map<NodeId, List<IpAddress>> otherEnds = known.byNode(Set.copyOf(doubted.values()));
        List<NodeId> nodes = new ArrayList<>(otherEnds.keySet());
        missing.forEach(it -> nodes.remove(NodeId.parse(it.id())));
        TrafficFetcher.Answers second = fetcher.ask(nodes, otherEnds);
        Map<FlowGroup, FlowCount.Source> sources = new HashMap<>();
        second.flows().stream()
                .filter(it -> !it.refused())
                .forEach(it -> sources.put(it.group(), it.source()));
        doubted.keySet()
                .removeIf(it -> sources.getOrDefault(it.group(), it.source()) != it.source());

        Map<IpAddress, MissingNode> silent = new HashMap<>();
        for (MissingNode node :
                Stream.concat(missing.stream(), second.missing().stream()).toList()) {
            otherEnds
                    .getOrDefault(NodeId.parse(node.id()), List.of())
                    .forEach(it -> silent.put(it, node));
        }
        return silent;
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
