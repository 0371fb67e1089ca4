// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.names;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import warren.agent.machine.container.Container;
import warren.agent.machine.container.ContainerNames;
import warren.cluster.node.ContainerNetwork;
import warren.cluster.node.OverlayNetwork;

/// Finds the names for which Docker's own resolver would be wrong: a container on this host has the
/// name, but the name must not lead there for some client on this host. Not thread-safe.
final class GuardedNames {
    /// Other nodes' names can change many times per second.
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private Set<String> names = Set.of();
    private long version = -1;
    private long foundNanos;
    private LocalNames local = LocalNames.NONE;

    /// The named Docker containers of `local`; none on a node without data or a second project.
    private List<Container> docker = List.of();

    /// @param table is not asked for on a node without data or a second Compose project
    @SuppressWarnings("ReferenceEquality") // the local names are replaced when they change
    Set<String> find(
            LocalNames next, Supplier<NameTable> table, OverlayNetwork overlay, long nowNanos) {
        if (next != local) {
            local = next;
            docker = atRisk(next.containers().values());
        }
        if (docker.isEmpty()) {
            version = -1;
            return Set.of();
        }
        if (version < 0 || nowNanos - foundNanos >= PAUSE_NANOS) {
            NameTable now = table.get();
            names = now.version() == version ? names : hidden(docker, now, overlay);
            version = now.version();
            foundNanos = nowNanos;
        }
        return names;
    }

    private static List<Container> atRisk(Collection<Container> attached) {
        List<Container> docker =
                attached.stream().filter(it -> it.isDocker() && !it.isUnnamed()).toList();
        long projects =
                docker.stream()
                        .map(it -> it.names().project().name())
                        .filter(it -> !it.isEmpty())
                        .distinct()
                        .count();
        return projects > 1 || docker.stream().anyMatch(it -> it.names().data().exists())
                ? docker
                : List.of();
    }

    private static Set<String> hidden(
            List<Container> docker, NameTable table, OverlayNetwork overlay) {
        // What a client sees depends only on its network and its project.
        Map<ContainerNetwork, Map<String, Scope.Network>> clients = new HashMap<>();
        for (Container each : docker) {
            clients.computeIfAbsent(overlay.around(each.address()), _ -> new HashMap<>())
                    .putIfAbsent(each.names().project().name(), Scope.Network.of(overlay, each));
        }
        Set<String> hidden = new HashSet<>();
        for (Container each : docker) {
            ContainerNames own = each.names();
            Collection<Scope.Network> neighbours =
                    clients.getOrDefault(overlay.around(each.address()), Map.of()).values();
            for (String name : own.dnsNames()) {
                if ((own.data().exists() || name.equals(own.project().service()))
                        && !neighbours.stream()
                                .allMatch(client -> leadsTo(table, name, client, each))) {
                    hidden.add(name);
                }
            }
        }
        return hidden;
    }

    private static boolean leadsTo(
            NameTable table, String name, Scope.Network client, Container server) {
        return table.replicas(name, client, false).stream()
                .anyMatch(it -> it.address().equals(server.address()));
    }
}
