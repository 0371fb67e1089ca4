// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.why.resolve;

import static java.util.stream.Collectors.toSet;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.diagnostics.why.resolve.NetworkAdvice.End;
import warren.agent.diagnostics.why.resolve.NetworkAdvice.Kind;
import warren.agent.machine.container.Container;
import warren.agent.machine.container.Ports;
import warren.agent.membership.member.MembersView;
import warren.agent.membership.member.WorkerRoles;
import warren.agent.naming.names.Names;
import warren.cluster.network.NetworkEntry.Definition;
import warren.cluster.network.NetworkTable;
import warren.cluster.node.Member;
import warren.control.ClusterContainer;
import warren.control.Remedy;
import warren.control.WorkerRights;
import warren.net.IpAddress;

/// Collects the facts about the cluster's networks that [NetworkAdvice] needs. Thread-safe.
public record NetworkSurvey(TargetResolver targets) {
    /// @param replicas all that the user's name for the server stands for
    Remedy advise(Target client, Target server, List<Target> replicas, Ports ports) {
        return advise(
                end(client),
                end(server),
                Stream.concat(Stream.of(client), replicas.stream()).toList(),
                ports);
    }

    /// For a server that is on no Warren network.
    public Remedy adviseServer(Target client, End server, Ports ports) {
        return advise(end(client), server, List.of(client), ports);
    }

    /// For a client that is on no Warren network.
    ///
    /// @param replicas those of the server; empty if the server is on no Warren network either
    public Remedy adviseClient(End client, List<Target> replicas, Service service) {
        End server =
                replicas.isEmpty()
                        ? new End(
                                Kind.CONTAINER,
                                service.baseName(),
                                "its node",
                                null,
                                List.of(Names.COMMON_NETWORK),
                                true,
                                true)
                        : end(replicas.getFirst());
        return advise(client, server, replicas, service.ports());
    }

    private Remedy advise(End client, End server, List<Target> ends, Ports ports) {
        Set<IpAddress> own =
                ends.stream().flatMap(it -> targets.addressesOf(it).stream()).collect(toSet());
        Set<String> occupied =
                targets.names().containers().stream()
                        .map(it -> IpAddress.parse(it.address()))
                        .filter(it -> !own.contains(it))
                        .map(it -> targets.names().title(targets.network(it)))
                        .collect(toSet());
        NetworkTable table = table();
        Set<String> internal =
                table.definitions().stream()
                        .filter(it -> it.internal() && table.conflict(it) == null)
                        .map(Definition::name)
                        .collect(toSet());
        Set<String> named = table.definitions().stream().map(Definition::name).collect(toSet());
        return new NetworkAdvice(client, server, ports, occupied, internal, named, workers())
                .remedy();
    }

    private Map<String, List<String>> workers() {
        MembersView view = targets.gossip().view();
        Map<String, List<String>> all = new HashMap<>();
        Stream.concat(Stream.of(view.own()), view.listed().stream().map(Member::record))
                .forEach(
                        node -> {
                            WorkerRights rights = WorkerRoles.rights(node, table());
                            if (rights != null) {
                                all.put(node.name(), rights.networks());
                            }
                        });
        return all;
    }

    private End end(Target target) {
        List<IpAddress> addresses = targets.addressesOf(target);
        Kind kind = target.isNode() ? Kind.NODE : kindOf(addresses);
        return new End(
                kind,
                target.name(),
                target.nodeName(),
                service(target, addresses),
                targets.networksOf(target),
                hasRule(target)
                        || addresses.stream().anyMatch(it -> !targets.network(it).isCommon()),
                kind != Kind.NODE
                        && kind != Kind.DEVICE
                        && addresses.stream().allMatch(this::mayBeInternal));
    }

    /// Whether a container has an access rule on any of its networks.
    boolean hasRule(Target target) {
        return targets.addressesOf(target).stream().anyMatch(targets.names().withRules()::contains);
    }

    private Kind kindOf(List<IpAddress> addresses) {
        Set<ClusterContainer.Kind> listed =
                addresses.stream().map(targets.names()::kindOf).collect(toSet());
        if (listed.contains(ClusterContainer.Kind.DEVICE)) {
            return Kind.DEVICE;
        }
        if (listed.contains(ClusterContainer.Kind.EXPOSED)) {
            return Kind.EXPOSED;
        }
        return addresses.stream().anyMatch(this::isDocker) ? Kind.CONTAINER : Kind.OTHER_CONTAINER;
    }

    /// Of another node's container, only the short ID among its names reveals the engine.
    private boolean isDocker(IpAddress address) {
        Container local = targets.map().get().container(address);
        return local == null ? targets.names().hasShortId(address) : local.isDocker();
    }

    private @Nullable String service(Target target, List<IpAddress> addresses) {
        return addresses.stream()
                .map(targets.names()::serviceNameOf)
                .filter(Objects::nonNull)
                .filter(it -> !it.equals(target.name()))
                .findFirst()
                .orElse(null);
    }

    /// Only the engine knows whether a manually created network is internal.
    private boolean mayBeInternal(IpAddress address) {
        Definition named = table().owner(targets.network(address).number());
        return named == null ? !targets.network(address).isCommon() : named.internal();
    }

    private NetworkTable table() {
        return targets.gossip().networks().table();
    }
}
