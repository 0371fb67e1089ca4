// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.traffic;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.diagnostics.remote.DiagnosticClient;
import warren.agent.machine.container.Container;
import warren.agent.machine.container.Ports;
import warren.agent.machine.firewall.FlowGroup;
import warren.agent.machine.host.TestTraffic;
import warren.agent.membership.map.NetworkMap;
import warren.agent.naming.access.RefusedFlows;
import warren.agent.naming.names.AddressNames;
import warren.linux.conntrack.Flow;
import warren.linux.conntrack.TrackedFlow;
import warren.net.IpAddress;

/// Reads this node's recent traffic from the conntrack tables inside its containers. The host's own
/// table lacks the traffic on the fast path. Thread-safe; blocks.
final class TrafficReader {
    private static final Logger LOG = System.getLogger(TrafficReader.class.getName());

    /// The kernel lists several tables at once, apart from the first few entries of each.
    private static final int THREADS = 4;

    private static final Duration TIMEOUT = Duration.ofSeconds(6);

    private final DiagnosticClient client;
    private final RefusedFlows refusals;
    private final Supplier<AddressNames> addresses;

    TrafficReader(
            DiagnosticClient client, RefusedFlows refusals, Supplier<AddressNames> addresses) {
        this.addresses = addresses;
        this.client = client;
        this.refusals = refusals;
    }

    /// @param containers those whose tables to read; null for all. The refusals are always listed
    NodeTraffic read(@Nullable Collection<IpAddress> containers) {
        NetworkMap map = client.map().get();
        var totals = new Totals();
        try {
            totals.refused.addAll(currentRefusals());
        } catch (IOException e) {
            totals.fail("the ruleset", e);
        }

        // A container on several networks is attached several times, but has one table.
        Map<Path, List<Container>> byNamespace =
                map.local().containers().stream().collect(Collectors.groupingBy(Container::netns));
        Set<IpAddress> wanted = containers == null ? null : Set.copyOf(containers);
        List<Path> paths =
                byNamespace.entrySet().stream()
                        .filter(
                                it ->
                                        wanted == null
                                                || it.getValue().stream()
                                                        .map(Container::address)
                                                        .anyMatch(wanted::contains))
                        .map(Map.Entry::getKey)
                        .toList();
        int done =
                client.inPool(
                                paths,
                                THREADS,
                                TIMEOUT,
                                it -> scan(map, byNamespace.getOrDefault(it, List.of()), totals))
                        .size();
        return totals.result(done < paths.size());
    }

    /// Omits the refusals of an address that another container has now.
    private List<FlowCount> currentRefusals() throws IOException {
        Map<FlowGroup, Long> all = refusals.read();
        if (all.isEmpty()) {
            return List.of();
        }
        AddressNames names = addresses.get();
        return all.entrySet().stream()
                .filter(
                        refusal ->
                                Stream.of(refusal.getKey().client(), refusal.getKey().server())
                                        .noneMatch(
                                                it ->
                                                        names.known().hasOwnTable(it)
                                                                && !names.labelSince(
                                                                                it,
                                                                                refusal.getValue())
                                                                        .equals(names.label(it))))
                .map(it -> FlowCount.refused(it.getKey()))
                .toList();
    }

    private boolean scan(NetworkMap map, List<Container> attachments, Totals totals) {
        Set<IpAddress> own =
                attachments.stream().map(Container::address).collect(Collectors.toSet());
        try {
            client.host().scanConntrack(attachments.getFirst(), it -> add(map, own, it, totals));
        } catch (IOException e) {
            // A container that is just starting or stopping has no rules that track connections.
            Container now = client.map().get().container(attachments.getFirst().address());
            if (attachments.getFirst().equals(now) && !attachments.getFirst().isUnnamed()) {
                totals.fail(attachments.getFirst().title(), e);
            }
        }
        return true;
    }

    /// @param own the IPv4 addresses of the container whose table has the entry
    private static void add(NetworkMap map, Set<IpAddress> own, TrackedFlow entry, Totals totals) {
        boolean inbound = own.contains(map.ipv4(entry.request().destination()));
        // The container may translate addresses, as it does for a stable address.
        Flow flow = inbound ? entry.request() : entry.reply().reversed();
        IpAddress from = map.inOverlay(flow.source());
        IpAddress to = map.inOverlay(flow.destination());
        if (from == null
                || to == null
                || own.contains(from) == inbound
                || TestTraffic.matches(entry)) {
            return;
        }
        FlowGroup group = FlowGroup.of(from, to, flow.protocol(), flow.destinationPort());
        if (!entry.replied() && group.protocol() == Ports.Protocol.TCP) {
            return;
        }
        if (inbound) {
            totals.add(new FlowCount(group, FlowCount.Source.SERVER, 1, entry.bytes()));
        } else if (entry.replied()) {
            totals.add(new FlowCount(group, FlowCount.Source.CLIENT, 1, entry.bytes()));
        } else { // only the server knows whether the datagrams have arrived
            totals.add(new FlowCount(group, FlowCount.Source.CLIENT, 0, 0));
        }
    }

    /// Thread-safe.
    private static final class Totals {
        final List<FlowCount> refused = new ArrayList<>();
        private final Map<FlowGroup, FlowCount> inbound = new HashMap<>();
        private final Map<FlowGroup, FlowCount> outbound = new HashMap<>();
        private boolean incomplete;

        synchronized void add(FlowCount flow) {
            Map<FlowGroup, FlowCount> side =
                    flow.source() == FlowCount.Source.SERVER ? inbound : outbound;
            if (side.size() < NodeTraffic.MAX_FLOWS || side.containsKey(flow.group())) {
                side.merge(flow.group(), flow, FlowCount::plus);
            } else {
                incomplete = true;
            }
        }

        synchronized void fail(String source, IOException e) {
            LOG.log(
                    Level.DEBUG,
                    "traffic not listed source={0} reason={1}",
                    source,
                    e.getMessage());
            incomplete = true;
        }

        /// A connection between two containers of this node is in both tables, and counts once.
        synchronized NodeTraffic result(boolean timedOut) {
            List<FlowCount> all = new ArrayList<>(refused);
            inbound.values()
                    .forEach(
                            it ->
                                    all.add(
                                            outbound.containsKey(it.group())
                                                    ? it.from(FlowCount.Source.BOTH)
                                                    : it));
            outbound.values().stream()
                    .filter(it -> !inbound.containsKey(it.group()))
                    .forEach(all::add);
            return new NodeTraffic(
                    all.stream().limit(NodeTraffic.MAX_FLOWS).toList(),
                    incomplete || timedOut || all.size() > NodeTraffic.MAX_FLOWS);
        }
    }
}
