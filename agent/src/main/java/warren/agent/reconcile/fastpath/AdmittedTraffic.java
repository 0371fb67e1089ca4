// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile.fastpath;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import warren.agent.machine.ebpf.PermitKey;
import warren.agent.machine.firewall.AccessFilters;
import warren.agent.machine.firewall.Clients;
import warren.net.IpAddress;

/// The ruleset's access filters as entries for the fast path's [PermitTable].
///
/// @param omitted the containers whose entries do not fit, and whose traffic takes the normal path
record AdmittedTraffic(AccessFilters filters, Set<IpAddress> omitted) {
    static final AdmittedTraffic NONE = new AdmittedTraffic(AccessFilters.NONE, Set.of());

    private static final int TCP = 6;
    private static final int UDP = 17;

    /// @param capacity how many permits the table holds
    static AdmittedTraffic of(AccessFilters filters, int capacity) {
        Set<IpAddress> omitted = new HashSet<>();
        long used = 0;
        for (AccessFilters.Target target : filters.targets()) {
            long needed = target.isDevice() ? 0 : count(target);
            if (used + needed > capacity) {
                omitted.add(target.address());
            } else {
                used += needed;
            }
        }
        return new AdmittedTraffic(filters, omitted);
    }

    /// Passes on the permits that `other` lacks, once for each entry of a rule that grants them.
    /// Visits no permit of an unchanged rule or client.
    void forEachPermitBeyond(AdmittedTraffic other, Consumer<PermitKey> receiver) {
        Map<IpAddress, AccessFilters.Target> theirs = new HashMap<>();
        other.included().forEach(it -> theirs.put(it.address(), it));
        Map<List<Clients>, List<IpAddress>> differences = new HashMap<>();
        for (AccessFilters.Target target : included()) {
            AccessFilters.Target counterpart = theirs.get(target.address());
            List<AccessFilters.Permit> before =
                    counterpart == null ? List.of() : counterpart.permits();
            for (int i = 0; i < target.permits().size(); i++) {
                AccessFilters.Permit entry = target.permits().get(i);
                List<IpAddress> clients =
                        i < before.size()
                                ? clientsBeyond(entry, before.get(i), differences)
                                : clients(entry);
                for (PermitKey service :
                        clients.isEmpty() ? List.<PermitKey>of() : services(target, entry)) {
                    clients.forEach(it -> receiver.accept(service.withClient((int) it.low())));
                }
            }
        }
    }

    /// Whether an address has a rule, even a pending rule.
    boolean restricts(IpAddress address) {
        return Stream.concat(filters.targets().stream(), filters.pending().stream())
                .anyMatch(it -> it.address().equals(address));
    }

    /// Devices never use the fast path.
    private List<AccessFilters.Target> included() {
        return filters.targets().stream()
                .filter(it -> !it.isDevice() && !omitted.contains(it.address()))
                .toList();
    }

    /// @param known earlier results, by the clients of both entries
    private static List<IpAddress> clientsBeyond(
            AccessFilters.Permit entry,
            AccessFilters.Permit other,
            Map<List<Clients>, List<IpAddress>> known) {
        if (entry.equals(other)) {
            return List.of();
        }
        Clients ours = entry.clients();
        Clients theirs = other.clients();
        if (ours == null || theirs == null || !entry.hasSamePortsAs(other)) {
            return clients(entry);
        }
        return known.computeIfAbsent(
                List.of(ours, theirs),
                _ -> {
                    Set<IpAddress> common = new HashSet<>(theirs.addresses());
                    return ours.addresses().stream().filter(it -> !common.contains(it)).toList();
                });
    }

    /// Counts a container's permits without creating them, because there may be millions.
    private static long count(AccessFilters.Target target) {
        return target.permits().stream()
                .mapToLong(entry -> (long) clients(entry).size() * services(target, entry).size())
                .sum();
    }

    /// The permits that the entry would need if it admitted anyone.
    private static List<PermitKey> services(
            AccessFilters.Target target, AccessFilters.Permit entry) {
        int server = (int) target.address().low();
        if (entry.protocols().isEmpty()) {
            return List.of(PermitKey.allTraffic(server, PermitKey.ANYONE));
        }
        List<PermitKey> permits = new ArrayList<>();
        for (String name : entry.protocols()) {
            int protocol = name.equals("tcp") ? TCP : UDP;
            permits.addAll(
                    PermitKey.ports(
                            server,
                            PermitKey.ANYONE,
                            protocol,
                            entry.firstPort(),
                            entry.lastPort()));
        }
        return permits;
    }

    private static List<IpAddress> clients(AccessFilters.Permit entry) {
        return Objects.requireNonNullElse(entry.sources(), List.of(IpAddress.v4(PermitKey.ANYONE)));
    }
}
