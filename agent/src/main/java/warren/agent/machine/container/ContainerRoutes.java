// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.container;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.function.Predicate;
import warren.cluster.node.ClusterId;
import warren.cluster.node.ContainerNetwork;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.OverlayNetwork;

/// Creates a container's link with the routes of its network, and decides which of several links
/// publishes the container's ports. Confined to the reconcile loop.
final class ContainerRoutes {
    private static final Logger LOG = System.getLogger(ContainerRoutes.class.getName());

    private final Attacher attacher;
    private final ClusterId cluster;
    private final OverlayNetwork network;
    private Predicate<ContainerNetwork> internal = _ -> false;

    ContainerRoutes(Attacher attacher, ClusterId cluster, OverlayNetwork network) {
        this.attacher = attacher;
        this.cluster = cluster;
        this.network = network;
    }

    void treatAsInternal(Predicate<ContainerNetwork> test) {
        internal = test;
    }

    void createLink(Container container, int mtu) throws IOException {
        ContainerNetwork own = network.around(container.address());
        attacher.attach(
                container,
                NodeAddress.container(cluster, container.address()),
                own.prefixes(cluster),
                internal.test(own),
                mtu);
    }

    /// Whether this attachment has the container's default route. Replies take that route, so only
    /// this attachment can publish ports.
    boolean canPublish(Container container) throws IOException {
        ContainerLink link = attacher.link(container);
        return link != null
                && !internal.test(network.around(container.address()))
                && link.routes().stream().anyMatch(it -> it.destination().length() == 0);
    }

    /// Gives the routes of a deleted link to a remaining attachment of the same container.
    ///
    /// @return whether that attachment must now publish the ports of the deleted link
    boolean handOver(Container detached, Container heir) {
        ContainerNetwork own = network.around(heir.address());
        try {
            attacher.restoreRoutes(heir, own.prefixes(cluster), internal.test(own));
            return !detached.ports().isEmpty() && canPublish(heir);
        } catch (IOException e) { // its namespace is going away, or its link is down
            LOG.log(Level.DEBUG, "routes not restored reason={0}", e.getMessage());
            return false;
        }
    }
}
