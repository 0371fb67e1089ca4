// SPDX-License-Identifier: Apache-2.0
package warren.agent.names;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import warren.agent.config.Ipv6Answers;
import warren.agent.container.Container;
import warren.agent.dns.DnsListeners;
import warren.agent.host.Host;
import warren.agent.member.GossipLoop;
import warren.agent.member.MembersView;
import warren.agent.problem.ProblemCode;
import warren.cluster.node.ClusterDescriptor;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeId;
import warren.control.ClusterContainer;
import warren.control.Finding;
import warren.control.Step;
import warren.net.IpAddress;

/// Service discovery: publishes the names of this node's containers and resolves names for them.
/// [#update] runs on the reconcile loop; the other methods are thread-safe.
public final class Names implements AutoCloseable {
    /// The domain of all containers and nodes. `internal` is reserved for private use.
    public static final String DOMAIN = "warren.internal";

    /// For `resolv.conf`, ahead of the host's domains. Names under it get the records of short
    /// names.
    public static final String SEARCH_DOMAIN = "short." + DOMAIN;

    private final Host host;
    private final ClusterDescriptor cluster;
    private final GossipLoop gossip;
    private final LiveDirectory directory = new LiveDirectory();
    private final DnsListeners listeners;
    private final QueryCounter queries;

    private volatile LocalNames local = LocalNames.NONE;
    private volatile @Nullable NameTable table;

    public Names(Host host, ClusterDescriptor cluster, GossipLoop gossip, Ipv6Answers ipv6)
            throws IOException {
        this.host = host;
        this.cluster = cluster;
        this.gossip = gossip;
        Zone zone = new Zone(cluster, ipv6, new Random());
        this.queries = new QueryCounter(new Resolver(zone, directory, Resolver.MAX_DELAY));
        this.listeners = host.openDns(queries);
    }

    /// The number of DNS queries by result.
    public Map<String, Long> queries() {
        return queries.counts();
    }

    /// Publishes and serves these containers, whose links have their addresses by now.
    ///
    /// @param address the node's own in the overlay network; null while it has none
    public void update(Collection<Container> containers, @Nullable IpAddress address) {
        String name = NamedAddress.ofTitle(gossip.view().own().name());
        NamedAddress self =
                address != null && NamedAddress.isName(name)
                        ? new NamedAddress(name, address)
                        : null;
        LocalNames next = local.next(cluster.network(), containers, self, host.nanoTime());
        local = next;
        gossip.publishNames(next.published()); // each time, because a busy loop may drop it
        listeners.serve(containers);
    }

    private final class LiveDirectory implements Resolver.Directory {
        /// Rebuilt by the first query after a change.
        @Override
        public NameTable table() {
            MembersView view = gossip.view();
            List<NamedAddress> own = local.published();
            Map<NodeId, List<NamedAddress>> others = gossip.names();
            NameTable current = table;
            if (current == null || !current.isBuiltFrom(view, own, others)) {
                current = new NameTable(cluster, view, own, others, current);
                table = current;
            }
            return current;
        }

        @Override
        public Scope scope(List<IpAddress> client) {
            return local.scope(cluster.network(), client);
        }

        @Override
        public boolean isStarting(List<IpAddress> client) {
            return !Collections.disjoint(local.starting(), client);
        }

        @Override
        public boolean isSynchronized() {
            return gossip.areNamesCurrent();
        }
    }

    /// The addresses of the containers with a name, or else of the nodes; local ones first.
    public List<IpAddress> find(String name) {
        return directory.table().find(NamedAddress.ofTitle(name), _ -> true, true);
    }

    public List<ClusterContainer> containers() {
        return new ContainerList(cluster, gossip.networks().table())
                .of(gossip.view(), local, gossip.names());
    }

    /// What keeps containers from resolving names, one sentence each.
    public List<Finding> problems() {
        List<Finding> all = new ArrayList<>();
        for (String cause : listeners.problems()) {
            all.add(
                    ProblemCode.DNS_FAILED.of(
                            cause, "the agent retries; if it persists, restart the container"));
        }
        int unnamed = gossip.omittedNames();
        if (unnamed > 0) {
            all.add(
                    ProblemCode.RECORD_FULL.of(
                            unnamed
                                    + " container names of this node do not resolve on other nodes, because there are too many",
                            "use fewer or shorter names and aliases"));
        }
        return all;
    }

    /// Tests DNS from inside the containers, for `warren doctor`. Blocks.
    public List<Step> check() {
        return new DnsCheck(gossip.view().own().name(), listeners).run(local);
    }

    /// To be called when the reconcile loop has ended.
    @Override
    public void close() throws IOException {
        listeners.close();
    }
}
