// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.why.resolve;

import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.Container;
import warren.agent.machine.container.ContainerNames;
import warren.agent.machine.dns.ResolverFiles;
import warren.agent.membership.map.LiveMap;
import warren.agent.naming.holder.HolderProblems;
import warren.agent.naming.names.Names;
import warren.cluster.node.NamedAddress;
import warren.control.Diagnosis;
import warren.control.RefusedException;
import warren.control.Remedy;
import warren.control.text.NameText;
import warren.net.IpAddress;

/// Decides where a name leads for one source, and explains a name that leads nowhere. Thread-safe.
///
/// @param files finds the files of a Docker container on this node, by its name
public record ConnectionResolver(
        LiveMap map,
        Names names,
        TargetResolver targets,
        ConnectionPlanner planner,
        Function<String, ResolverFiles> files) {
    private static final String REMOVE_HOSTS_ENTRY =
            "remove that entry (`--add-host`, or `extra_hosts` in Compose), so that DNS resolves the name";

    /// A name that the source cannot resolve is looked up on all networks, so that the report can
    /// name the networks of both ends.
    ///
    /// @throws RefusedException if the name is unknown there too
    public Destinations resolve(Target source, Service service) throws RefusedException {
        Destinations seen = inSource(source, service);
        if (seen != null) {
            return seen;
        }
        String stable = source.isNode() ? null : service.stable();
        if (stable != null) {
            return withoutReplicas(source, service, stable);
        }
        String wanted = service.name();
        List<Target> found = withoutWithheld(targets.find(wanted), wanted);
        if (found.isEmpty()) {
            return onOtherNetwork(source, service);
        }
        // Between nodes, and without a port, an underlay address is just a name for its node.
        boolean underlay =
                TargetResolver.parse(wanted) != null && found.getFirst().address() == null;
        return underlay && !(source.isNode() && service.ports().first() == 0)
                ? Destinations.outside(
                        "%s is the address of %2$s on its own network, whereas the name %2$s leads through Warren"
                                .formatted(wanted, found.getFirst().name()))
                : withNodeName(planner.connections(source, found, service), service);
    }

    /// Leaves out the containers from which the name is withheld, unless the name has no others.
    private List<Target> withoutWithheld(List<Target> found, String name) {
        List<IpAddress> withheld = names.viewOf(List.of()).withheldFrom(NameText.plain(name));
        List<Target> others =
                found.stream()
                        .filter(it -> it.workload() == null || !withheld.contains(it.workload()))
                        .toList();
        return others.isEmpty() ? found : others;
    }

    /// For a stable name that leads to no replica. Replicas on other networks explain why.
    ///
    /// @throws RefusedException if there are none
    private Destinations withoutReplicas(Target source, Service service, String name)
            throws RefusedException {
        List<Connection> isolated = planner.isolated(source, targets.find(name), service);
        if (isolated.isEmpty()) {
            throw Diagnosis.of(
                            TargetResolver.UNKNOWN_NAME,
                            "the service "
                                    + name
                                    + " has no running replica, so its stable address refuses connections")
                    .fix("start the service, or check its name with `warren containers`")
                    .refusal();
        }
        return new Destinations(isolated, null, List.of());
    }

    /// For `NAME.NETWORK`, if the source is not on that network.
    ///
    /// @throws RefusedException for any other name
    private Destinations onOtherNetwork(Target source, Service service) throws RefusedException {
        String wanted = service.name();
        String plain = NameText.plain(wanted);
        List<Target> found =
                ContainerNames.isDomainName(plain) ? targets.findQualified(plain) : List.of();
        List<Connection> isolated = planner.isolated(source, found, service);
        if (isolated.isEmpty()) {
            throw service.isLocalhost()
                    ? TargetResolver.loopback(wanted, source.name()).refusal()
                    : targets.notFound(wanted);
        }
        return new Destinations(isolated, null, List.of());
    }

    /// The full name of a node is in DNS too, for the containers on the default network.
    private Destinations withNodeName(List<Connection> connections, Service service) {
        String name = NamedAddress.ofTitle(NameText.plain(service.name()));
        List<IpAddress> nodes = names.viewOf(List.of()).nodes(name);
        boolean inDns =
                service.isFullName()
                        && ContainerNames.isDomainName(name)
                        && connections.stream()
                                .allMatch(
                                        it ->
                                                it.isolation() == null
                                                        && nodes.contains(it.address()));
        List<String> notes =
                names.withheld(name, names.viewOf(List.of())).stream()
                        .limit(2)
                        .map(HolderProblems::note)
                        .toList();
        return new Destinations(connections, inDns ? name + "." + Names.DOMAIN : null, notes);
    }

    /// Resolves a name as the source would: first in its `/etc/hosts`, and then in DNS. Null if
    /// neither has the name.
    public @Nullable Destinations inSource(Target source, Service service) throws RefusedException {
        String wanted = service.name();
        IpAddress pinned = filesOf(source).lookUp(wanted);
        if (pinned == null) {
            return source.isNode()
                    ? null
                    : new DnsLookup(names, targets, planner).resolve(source, service);
        }
        String note =
                "/etc/hosts in %s gives %s the address %s".formatted(source.name(), wanted, pinned);
        if (pinned.toInetAddress().isLoopbackAddress()) {
            Diagnosis advice = TargetResolver.loopback(wanted, source.name());
            return new Destinations(
                    List.of(),
                    null,
                    List.of(note, advice.summary(), Remedy.join(advice.remedies())));
        }
        IpAddress ipv4 = map.get().ipv4(pinned);
        if (ipv4 == null || !map.get().cluster().network().prefix().contains(ipv4)) {
            // Podman gives `host.containers.internal` an address of the host, which the container
            // reaches through Warren's link. Docker's containers use a bridge for that.
            return cniContainer(source) != null
                            && HostAddresses.isOnUnderlay(planner.client().host(), pinned)
                    ? new Destinations(
                            List.of(planner.toOwnHost(source, pinned, service)),
                            null,
                            List.of(note))
                    : Destinations.outside(note);
        }
        if (map.get().owner(pinned) == null) {
            return new Destinations(
                    List.of(), null, List.of(note + ", which no node owns", REMOVE_HOSTS_ENTRY));
        }
        List<Target> found = targets.find(pinned.toString());
        return new Destinations(
                planner.connections(source, found, service),
                null,
                found.getFirst().isNameless()
                        ? List.of(note, "if the address is outdated, " + REMOVE_HOSTS_ENTRY)
                        : List.of(note));
    }

    public ResolverFiles filesOf(Target source) {
        if (source.isNode() || source.node() != null) {
            return ResolverFiles.UNKNOWN;
        }
        Container container = cniContainer(source);
        return container == null ? files.apply(source.name()) : ResolverFiles.ofPodman(container);
    }

    private @Nullable Container cniContainer(Target source) {
        IpAddress address = source.workload();
        Container container = address == null ? null : map.get().container(address);
        return container != null && container.isCni() ? container : null;
    }
}
