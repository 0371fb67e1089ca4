// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.holder;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import warren.agent.machine.container.Container;
import warren.agent.machine.host.Host;
import warren.cluster.node.ClusterId;
import warren.cluster.node.NodeAddress;
import warren.net.IpAddress;

/// Ends the connections of the sets of data that have lost a name while they ran, so that their
/// clients look the name up again. Not thread-safe.
final class FormerHolders {
    private static final Logger LOG = System.getLogger(FormerHolders.class.getName());

    /// A client may reconnect to the address that it has cached: for the TTL of 5 s, or for 30 s in
    /// a JVM.
    static final List<Duration> DELAYS =
            List.of(Duration.ZERO, Duration.ofSeconds(7), Duration.ofSeconds(32));

    private record Due(String set, long nanos) {}

    private final Host host;
    private final ClusterId cluster;
    private final List<Due> pending = new ArrayList<>();

    FormerHolders(Host host, ClusterId cluster) {
        this.host = host;
        this.cluster = cluster;
    }

    /// @param set the [DataSet#id]
    void add(String set) {
        remove(set);
        DELAYS.forEach(it -> pending.add(new Due(set, host.nanoTime() + it.toNanos())));
    }

    void remove(String set) {
        pending.removeIf(it -> it.set.equals(set));
    }

    /// Does what is due. Call it after the names have been withdrawn.
    void endConnections(List<Container> attached) {
        List<Due> due = pending.stream().filter(it -> host.nanoTime() - it.nanos >= 0).toList();
        pending.removeAll(due);
        for (String set : due.stream().map(Due::set).distinct().toList()) {
            attached.stream()
                    .filter(it -> it.names().data().id().equals(set))
                    .forEach(this::endConnections);
        }
    }

    /// A server cannot tell by which name a client has found it, so all connections to its address
    /// end.
    private void endConnections(Container container) {
        Set<IpAddress> addresses =
                Set.of(container.address(), NodeAddress.container(cluster, container.address()));
        try {
            int count = host.inside(container, () -> host.resetAcceptedConnections(addresses));
            LOG.log(
                    count == 0 ? Level.DEBUG : Level.INFO,
                    "connections ended container={0} count={1}",
                    container.title(),
                    count);
        } catch (IOException e) {
            LOG.log(
                    Level.WARNING,
                    "connections not ended container={0} reason={1}",
                    container.title(),
                    e.getMessage());
        }
    }
}
