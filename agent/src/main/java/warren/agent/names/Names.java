// SPDX-License-Identifier: Apache-2.0
package warren.agent.names;

import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.container.Container;
import warren.agent.firewall.DockerDns;
import warren.agent.firewall.PacketFilter;
import warren.agent.host.Host;
import warren.agent.kernel.NodeNetwork;
import warren.agent.member.GossipLoop;
import warren.agent.member.MembersView;
import warren.cluster.node.ClusterDescriptor;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeId;
import warren.net.IpAddress;

/// Tells other nodes what this node's containers are called, and answers these when they ask for
/// names. Confined to the reconcile loop, except for [#problems] and [#close].
public final class Names implements AutoCloseable {
    /// The domain of all containers and nodes.
    public static final String DOMAIN = NameServer.DOMAIN;

    private static final int DNS = 53;

    /// From what a table was made. Each part is replaced as a whole when it changes.
    private record Sources(
            MembersView view,
            List<NamedAddress> own,
            Map<NodeId, List<NamedAddress>> others,
            NameTable table) {}

    private final Host host;
    private final ClusterDescriptor cluster;
    private final GossipLoop gossip;
    private final Askers askers;
    private final NameServer server;

    private @Nullable Closeable listener;
    private volatile List<NamedAddress> own = List.of();
    private volatile List<String> problems = List.of();
    private volatile @Nullable Sources newest;

    public Names(Host host, ClusterDescriptor cluster, GossipLoop gossip) {
        this.host = host;
        this.cluster = cluster;
        this.gossip = gossip;
        this.askers = new Askers(cluster.network());
        this.server =
                new NameServer(
                        cluster,
                        this::table,
                        askers,
                        HostResolvers::read,
                        new Upstream(DNS, host.random()));
    }

    /// Brings everything up to date with the node's containers, once their links have addresses.
    ///
    /// @param self the node's own address in the overlay network; null while it has none
    public void settle(
            Collection<Container> containers, @Nullable IpAddress self, PacketFilter filter) {
        askers.containers(containers);
        List<NamedAddress> named = named(containers, self);
        if (!named.equals(own)) {
            own = named;
        }
        gossip.publishNames(named); // each time, because a busy loop may drop it
        List<String> found = new ArrayList<>();
        if (!containers.isEmpty()) {
            listen(found);
        }
        redirect(!containers.isEmpty() && listener != null, filter, found);
        problems = List.copyOf(found);
    }

    /// The names that can be asked for. A container goes before the node, if both have one name.
    private List<NamedAddress> named(Collection<Container> containers, @Nullable IpAddress self) {
        List<NamedAddress> named = new ArrayList<>();
        for (Container container : containers) {
            Stream.concat(Stream.of(container.title()), container.names().aliases().stream())
                    .map(NamedAddress::ofTitle)
                    .filter(NamedAddress::isName)
                    .distinct()
                    .forEach(name -> named.add(new NamedAddress(name, container.address())));
        }
        String node = NamedAddress.ofTitle(gossip.view().own().name());
        boolean free = named.stream().noneMatch(it -> it.name().equals(node));
        if (self != null && free && NamedAddress.isName(node)) {
            named.add(new NamedAddress(node, self));
        }
        return List.copyOf(named);
    }

    /// Has an engine say which of its containers asks. Any thread.
    public void ask(Sandboxes engine) {
        askers.sandboxes(engine);
    }

    private void listen(List<String> found) {
        if (listener != null) {
            return;
        }
        try {
            listener = host.answerDns(NodeNetwork.GATEWAY_IPV4, server);
        } catch (IOException e) {
            found.add(
                    "containers get no names, because the agent cannot listen on "
                            + NodeNetwork.GATEWAY_IPV4
                            + " port 53 ("
                            + e.getMessage()
                            + "); have this host's DNS server listen on its own addresses only");
        }
    }

    private static void redirect(boolean wanted, PacketFilter filter, List<String> found) {
        try {
            filter.redirectDns(
                    wanted ? DockerDns.of(HostResolvers.ofContainers()) : DockerDns.NONE);
        } catch (IOException | IllegalArgumentException e) {
            found.add(
                    "Docker's containers do not find names of other nodes; start them with --dns "
                            + NodeNetwork.GATEWAY_IPV4
                            + " ("
                            + e.getMessage()
                            + ")");
        }
    }

    /// Made only when somebody asks after a change.
    @SuppressWarnings("ReferenceEquality") // what is replaced as a whole is compared as one
    private NameTable table() {
        MembersView view = gossip.view();
        List<NamedAddress> mine = own;
        Map<NodeId, List<NamedAddress>> others = gossip.names();
        Sources known = newest;
        if (known == null || known.view != view || known.own != mine || known.others != others) {
            known = new Sources(view, mine, others, NameTable.of(cluster, view, mine, others));
            newest = known;
        }
        return known.table;
    }

    /// The addresses of the containers with a name, or else of the nodes. Any thread.
    public List<IpAddress> find(String name) {
        return Objects.requireNonNullElse(
                table().find(NamedAddress.ofTitle(name), 0, List.of()), List.of());
    }

    /// What keeps containers from getting names, one sentence each. Any thread.
    public List<String> problems() {
        List<String> all = new ArrayList<>(problems);
        int unnamed = gossip.unnamed();
        if (unnamed > 0) {
            all.add(
                    unnamed
                            + " containers of this node have no name on other nodes: there are too"
                            + " many; give them shorter names");
        }
        return all;
    }

    /// To be called when the reconcile loop has ended.
    @Override
    public void close() throws IOException {
        if (listener != null) {
            listener.close();
        }
    }
}
