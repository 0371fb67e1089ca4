// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.names;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.Container;
import warren.agent.machine.container.ContainerNames;
import warren.agent.machine.device.Device;
import warren.cluster.node.ContainerNetwork;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.OverlayNetwork;
import warren.net.IpAddress;

/// What one DNS client can see. Immutable.
///
/// @param networks in the order in which they are searched
/// @param hasIpv6 whether the client can use IPv6 addresses of the overlay
/// @param limit the only addresses whose names the client may learn; null for all on its networks
record Scope(List<Network> networks, boolean hasIpv6, @Nullable Predicate<IpAddress> limit) {
    Scope(List<Network> networks, boolean hasIpv6) {
        this(networks, hasIpv6, null);
    }

    enum Sight {
        ORDINARY,
        /// Also the containers that the name must not lead to, but to which Docker's resolver would
        /// lead.
        EVERYTHING
    }

    /// @param names the client's own on that network
    /// @param isDocker whether Docker attached the client
    /// @param address the client's own on that network; null unless the client is a container
    record Network(
            Predicate<ContainerNetwork> matches,
            ContainerNames names,
            boolean isDocker,
            @Nullable IpAddress address,
            Sight sight) {
        Network(
                Predicate<ContainerNetwork> matches,
                ContainerNames names,
                boolean isDocker,
                @Nullable IpAddress address) {
            this(matches, names, isDocker, address, Sight.ORDINARY);
        }

        static Network of(OverlayNetwork overlay, Container client) {
            ContainerNetwork own = overlay.around(client.address());
            return new Network(own::equals, client.names(), client.isDocker(), client.address());
        }

        private Network seeingEverything() {
            return new Network(matches, names, isDocker, address, Sight.EVERYTHING);
        }
    }

    /// All replicas of a name on one network.
    ///
    /// @param client the client's own address on that network; null unless it is a container
    record Match(List<Replica> replicas, @Nullable IpAddress client) {
        List<IpAddress> select(Selection selection) {
            return selection.select(replicas, client);
        }
    }

    private static final ContainerNames NO_NAMES = ContainerNames.of("");

    /// The default network, for a client that is no container.
    static final Network DEFAULT_NETWORK =
            new Network(ContainerNetwork::isCommon, NO_NAMES, false, null);

    /// Programs on the host see every network, the default one first.
    static final Scope HOST =
            new Scope(
                    List.of(DEFAULT_NETWORK, new Network(_ -> true, NO_NAMES, false, null)), true);

    /// Searches a container's networks in the order of their names.
    static Scope of(OverlayNetwork overlay, Stream<Container> attachments) {
        return new Scope(
                attachments
                        .sorted(Comparator.comparing(it -> it.names().network()))
                        .map(it -> Network.of(overlay, it))
                        .toList(),
                true);
    }

    static Scope ofDevice(OverlayNetwork overlay, List<Device> attachments) {
        List<Network> networks = new ArrayList<>();
        for (Device each : attachments) {
            ContainerNames names = ContainerNames.of(each.name(), List.of(), each.network());
            networks.add(new Network(overlay.around(each.address())::equals, names, false, null));
        }
        return new Scope(networks, false);
    }

    Scope limitedTo(Predicate<IpAddress> addresses) {
        return new Scope(networks, hasIpv6, addresses);
    }

    /// Whether the client may learn the names of an address on one of its networks.
    boolean sees(IpAddress address) {
        return limit == null || limit.test(address);
    }

    /// Whether the client sees a name that ends with this one.
    boolean hasNamesUnder(NameTable table, String name) {
        return table.hasNamesUnder(name, this::includes, this::sees);
    }

    /// Of a client on another node, only the networks are known.
    static Scope ofRemote(OverlayNetwork overlay, List<IpAddress> addresses) {
        return new Scope(
                addresses.stream()
                        .map(it -> new Network(overlay.around(it)::equals, NO_NAMES, false, it))
                        .toList(),
                true);
    }

    /// See [Sight#EVERYTHING].
    Scope seeingEverything() {
        return new Scope(networks.stream().map(Network::seeingEverything).toList(), hasIpv6, limit);
    }

    boolean includes(ContainerNetwork network) {
        return networks.stream().anyMatch(it -> it.matches.test(network));
    }

    /// Whether the name belongs to a container on one of the client's non-Warren networks.
    boolean isEngineName(String name) {
        return networks.stream().anyMatch(it -> it.names.engineNames().contains(name));
    }

    /// The selected replicas of [#match].
    List<IpAddress> find(NameTable table, String name, boolean withNodes, Selection selection) {
        return match(table, name, withNodes).select(selection);
    }

    /// Resolves a link alias, a name or `NAME.NETWORK`. The first network that has it decides.
    ///
    /// @param withNodes whether a node's own name counts when no network is given
    Match match(NameTable table, String name, boolean withNodes) {
        for (Network network : networks) {
            String linked = target(network, name);
            if (!linked.equals(name)) {
                return match(network, table, linked, false);
            }
        }
        for (Network network : networks) {
            Match found = match(network, table, name, withNodes);
            if (!found.replicas.isEmpty()) {
                return found;
            }
        }
        for (Network network : networks) {
            String suffix = "." + NamedAddress.ofTitle(network.names.network());
            if (name.endsWith(suffix)) {
                String local = name.substring(0, name.length() - suffix.length());
                Match found = match(network, table, target(network, local), true);
                if (!found.replicas.isEmpty()) {
                    return found;
                }
            }
        }
        return new Match(List.of(), null);
    }

    private Match match(Network network, NameTable table, String name, boolean withNodes) {
        List<Replica> all = table.replicas(name, network, withNodes);
        return new Match(
                limit == null ? all : all.stream().filter(it -> sees(it.address())).toList(),
                network.address);
    }

    private static String target(Network network, String name) {
        for (Map.Entry<String, String> link : network.names.links().entrySet()) {
            if (link.getKey().equalsIgnoreCase(name)) {
                return NamedAddress.ofTitle(link.getValue());
            }
        }
        return name;
    }

    /// The target of a PTR record: `NAME.NETWORK` for Docker, as on a bridge.
    String qualify(String name, ContainerNetwork on) {
        return networks.stream()
                .filter(it -> it.isDocker && it.matches.test(on))
                .map(it -> name + "." + it.names.network())
                .filter(ContainerNames::isDomainName)
                .findFirst()
                .orElse(name + "." + Names.DOMAIN);
    }
}
