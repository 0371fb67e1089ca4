// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.names;

import java.util.List;
import warren.cluster.node.NamedAddress;
import warren.net.IpAddress;

/// Looks up names as one DNS client would, for diagnostics. Thread-safe.
public record NameView(NameTable table, Scope scope) {
    /// The containers and devices with this name, including those that are unready or unreachable.
    public List<IpAddress> replicas(String name) {
        return Zone.containers(NamedAddress.ofTitle(name), table, scope, Selection.EVERY);
    }

    /// The replicas that a DNS response would contain now.
    public List<IpAddress> answer(String name) {
        return Zone.containers(NamedAddress.ofTitle(name), table, scope, Selection.BEST_AND_PEERS);
    }

    /// The containers and devices with this name on all networks, even hidden networks.
    public List<IpAddress> everywhere(String name) {
        return table.all(NameEncoding.key(NamedAddress.ofTitle(name)), _ -> true);
    }

    /// Whether the name leads to a container on one of the client's non-Warren networks.
    public boolean isEngineName(String name) {
        return scope.isEngineName(NamedAddress.ofTitle(name));
    }

    /// Whether running containers have the name, but it must lead to none of them.
    public boolean isReserved(String name) {
        return Zone.isReserved(NamedAddress.ofTitle(name), table, scope);
    }

    /// The containers that have the name, but to which it does not lead for this client.
    public List<IpAddress> hidden(String name) {
        List<IpAddress> seen = replicas(name);
        return Zone.containers(
                        NamedAddress.ofTitle(name),
                        table,
                        scope.seeingEverything(),
                        Selection.EVERY)
                .stream()
                .filter(it -> !seen.contains(it))
                .toList();
    }

    /// The running containers from which the name is withheld.
    public List<IpAddress> withheldFrom(String name) {
        return table.withheld(NamedAddress.ofTitle(name), scope::includes).stream()
                .map(PublishedContainer::address)
                .toList();
    }

    /// Whether the client's Compose project has a service with this name, on any node.
    public boolean isOwnService(String name) {
        return scope.networks().stream()
                .anyMatch(
                        it ->
                                table.hasService(
                                        it.names().project().name(), NamedAddress.ofTitle(name)));
    }

    /// Whether DNS finds the name's replicas only with the domain, as for `web.all` or a worker's
    /// device.
    public boolean needsDomain(String name) {
        String wanted = NamedAddress.ofTitle(name);
        return scope.find(table, wanted, false, Selection.EVERY).stream()
                        .allMatch(it -> table.isDeviceOfWorker(wanted, it))
                && !replicas(name).isEmpty()
                && !wanted.endsWith("." + Names.SEARCH_DOMAIN);
    }

    /// Whether the client and this container belong to different Compose projects.
    public boolean isInOtherProject(IpAddress container) {
        return scope.networks().stream()
                .anyMatch(it -> table.isInOtherProject(container, it.names().project().name()));
    }

    /// The overlay addresses of the nodes with this name.
    public List<IpAddress> nodes(String name) {
        List<IpAddress> containers = everywhere(name);
        return table.replicas(NamedAddress.ofTitle(name), Scope.DEFAULT_NETWORK, true).stream()
                .map(Replica::address)
                .filter(it -> !containers.contains(it))
                .toList();
    }
}
