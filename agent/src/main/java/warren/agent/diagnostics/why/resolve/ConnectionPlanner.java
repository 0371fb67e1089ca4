// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.why.resolve;

import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import warren.agent.base.problem.ProblemCode;
import warren.agent.diagnostics.remote.DiagnosticClient;
import warren.agent.diagnostics.remote.Request;
import warren.agent.machine.container.Ports;
import warren.agent.membership.map.LiveMap;
import warren.agent.membership.map.NetworkMap;
import warren.agent.naming.names.Names;
import warren.cluster.node.ContainerNetwork;
import warren.cluster.node.Member;
import warren.cluster.node.NodeAddress;
import warren.control.Diagnosis;
import warren.control.Remedy;
import warren.net.IpAddress;

/// Chooses the addresses and the network of a connection between two known ends. Thread-safe.
public record ConnectionPlanner(
        LiveMap map, Names names, TargetResolver targets, DiagnosticClient client) {
    List<Connection> connections(Target source, List<Target> found, Service service) {
        List<IpAddress> own = targets.addressesOf(source);
        return found.stream()
                .map(it -> connection(source, own, it, found, service.ports()))
                .toList();
    }

    /// To an address of this host outside the overlay network, which no isolation covers.
    Connection toOwnHost(Target source, IpAddress address, Service service) {
        return new Connection(
                source, targets.node(null).at(address), address, null, service.ports(), null, null);
    }

    /// The connections that the source cannot make, because it shares no network with the target.
    List<Connection> isolated(Target source, List<Target> found, Service service) {
        return connections(source, found, service).stream()
                .filter(it -> it.isolation() != null)
                .toList();
    }

    /// @param own all addresses of the source
    /// @param replicas all destinations, including `target`
    private Connection connection(
            Target from, List<IpAddress> own, Target target, List<Target> replicas, Ports ports) {
        NetworkMap now = map.get();
        boolean toAgent = from.isNode() && target.isNode() && ports.first() == 0;
        Target to = toAgent ? targets.node(target.node()) : withOverlayAddress(target);
        IpAddress address = Objects.requireNonNullElse(to.address(), targets.tunnelAddress(to));
        if (now.ipv4(address) == null) {
            return new Connection(from, to, address, null, ports, null, null);
        }
        ContainerNetwork network = targets.network(address);
        IpAddress shared =
                own.stream()
                        .filter(it -> targets.network(it).equals(network))
                        .findFirst()
                        .orElse(null);
        boolean connected = from.isNode() ? network.isCommon() : shared != null;
        return new Connection(
                shared == null ? from : from.at(shared),
                to,
                address,
                address.isV4() ? NodeAddress.container(now.cluster().id(), address) : null,
                ports,
                names.title(network),
                connected ? null : isolation(from, to, address, replicas, ports));
    }

    private Diagnosis isolation(
            Target from, Target to, IpAddress address, List<Target> replicas, Ports ports) {
        NetworkMap now = map.get();
        Diagnosis isolated =
                isolation(
                        from,
                        targets.networksOf(from),
                        to,
                        names.title(targets.network(address)),
                        targets.networksOf(to),
                        new NetworkSurvey(targets).advise(from, to, replicas, ports));
        return names.withRules().contains(now.ipv4(address))
                ? isolated.because(
                        to.name() + " also has an access rule, which must admit the client too")
                : isolated;
    }

    /// Containers reach a node at its address in the overlay network. The node publishes that
    /// address under its name, unless one of its containers has taken the name.
    private Target withOverlayAddress(Target target) {
        if (target.address() != null) {
            return target;
        }
        Member peer = target.node();
        Optional<IpAddress> address =
                peer == null
                        ? Optional.ofNullable(map.get().local().addresses().host())
                        : names.viewOf(List.of()).nodes(target.name()).stream()
                                .filter(it -> targets.owns(peer, it))
                                .findFirst()
                                .or(() -> askAddress(peer));
        return target.at(address.orElse(targets.tunnelAddress(target)));
    }

    private Optional<IpAddress> askAddress(Member peer) {
        return Optional.ofNullable(
                        client.request(peer, new Request.Echo(), DiagnosticClient.REQUEST_TIMEOUT))
                .map(it -> TargetResolver.parse(it.address()))
                .filter(it -> targets.owns(peer, it));
    }

    /// @param network the network of the address that was tried
    /// @param share how the two ends can come to share a network, see [NetworkAdvice]
    public static Diagnosis isolation(
            Target from,
            List<String> fromNetworks,
            Target to,
            String network,
            List<String> toNetworks,
            Remedy share) {
        ProblemCode code = ProblemCode.NETWORKS_ISOLATED;
        String own =
                from.isNode()
                        ? from.name() + " is a node, so it reaches only the default network"
                        : from.name() + " is on " + networks(fromNetworks);
        if (!Collections.disjoint(fromNetworks, toNetworks)) {
            return code.of(
                            from.name()
                                    + " cannot use the address that "
                                    + to.name()
                                    + " has on "
                                    + network)
                    .because(own)
                    .fix(
                            from.isNode()
                                    ? "connect to the address that %s has on the default network"
                                            .formatted(to.name())
                                    : "connect to the name %s, which leads to the network that both share"
                                            .formatted(to.name()));
        }
        return code.of(from.name() + " and " + to.name() + " share no network")
                .because(own)
                .because(to.name() + " is on " + networks(toNetworks))
                .fix(share);
    }

    private static String networks(List<String> names) {
        return (names.size() == 1 ? "the network " : "the networks ") + String.join(", ", names);
    }
}
