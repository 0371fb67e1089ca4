// SPDX-License-Identifier: Apache-2.0
package warren.agent.fastpath.steering;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import warren.agent.fastpath.Permit;
import warren.agent.fastpath.PermitTable;
import warren.agent.firewall.AccessFilters;
import warren.net.IpAddress;

/// The ruleset's access filters as entries for the fast path's [PermitTable].
///
/// @param omitted the containers whose entries do not fit, and whose traffic takes the normal path
record AdmittedTraffic(Set<Permit> permits, Set<IpAddress> omitted) {
    static final AdmittedTraffic NONE = new AdmittedTraffic(Set.of(), Set.of());

    private static final int TCP = 6;
    private static final int UDP = 17;

    static AdmittedTraffic of(AccessFilters filters) {
        Set<Permit> permits = new HashSet<>();
        Set<IpAddress> omitted = new HashSet<>();
        for (AccessFilters.Target target : filters.targets()) {
            List<Permit> own = permits(target);
            if (permits.size() + own.size() <= PermitTable.CAPACITY) {
                permits.addAll(own);
            } else {
                omitted.add(target.address());
            }
        }
        return new AdmittedTraffic(permits, omitted);
    }

    private static List<Permit> permits(AccessFilters.Target target) {
        int server = (int) target.address().low();
        List<Permit> permits = new ArrayList<>();
        for (AccessFilters.Permit entry : target.permits()) {
            for (int client : clients(entry)) {
                if (entry.protocols().isEmpty()) {
                    permits.add(Permit.allTraffic(server, client));
                }
                for (String name : entry.protocols()) {
                    int protocol = name.equals("tcp") ? TCP : UDP;
                    permits.addAll(
                            Permit.ports(
                                    server, client, protocol, entry.firstPort(), entry.lastPort()));
                }
            }
        }
        return permits;
    }

    private static int[] clients(AccessFilters.Permit entry) {
        List<IpAddress> sources = entry.sources();
        return sources == null
                ? new int[] {Permit.ANYONE}
                : sources.stream().mapToInt(it -> (int) it.low()).toArray();
    }
}
