// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile.fastpath;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import warren.agent.machine.ebpf.PermitKey;
import warren.agent.machine.firewall.AccessFilters;
import warren.net.IpAddress;

/// The ruleset's access filters as entries for the fast path's [PermitTable].
///
/// @param omitted the containers whose entries do not fit, and whose traffic takes the normal path
record AdmittedTraffic(AccessFilters filters, Set<PermitKey> permits, Set<IpAddress> omitted) {
    static final AdmittedTraffic NONE = new AdmittedTraffic(AccessFilters.NONE, Set.of(), Set.of());

    private static final int TCP = 6;
    private static final int UDP = 17;

    /// @param capacity how many permits the table holds
    static AdmittedTraffic of(AccessFilters filters, int capacity) {
        Set<PermitKey> permits = new HashSet<>();
        Set<IpAddress> omitted = new HashSet<>();
        for (AccessFilters.Target target : filters.targets()) {
            if (permits.size() + count(target) > capacity) {
                omitted.add(target.address());
                continue;
            }
            for (AccessFilters.Permit entry : target.permits()) {
                List<PermitKey> services = services(target, entry);
                for (int client : clients(entry)) {
                    services.forEach(service -> permits.add(service.withClient(client)));
                }
            }
        }
        return new AdmittedTraffic(filters, permits, omitted);
    }

    /// Counts a container's permits without creating them, because there may be millions.
    private static long count(AccessFilters.Target target) {
        return target.permits().stream()
                .mapToLong(entry -> (long) clients(entry).length * services(target, entry).size())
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

    private static int[] clients(AccessFilters.Permit entry) {
        List<IpAddress> sources = entry.sources();
        return sources == null
                ? new int[] {PermitKey.ANYONE}
                : sources.stream().mapToInt(it -> (int) it.low()).toArray();
    }
}
