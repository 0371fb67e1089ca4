// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.ebpf;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.function.BiPredicate;
import warren.linux.conntrack.Connection;
import warren.linux.conntrack.ConnectionTable;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// The conntrack entries between overlay addresses that matter when traffic changes paths. A kernel
/// without ctnetlink is treated as having none.
///
/// @param overlay the prefixes of the overlay network
public record TrackedConnections(List<IpPrefix> overlay) {
    private static final Logger LOG = System.getLogger(TrackedConnections.class.getName());
    private static final int TCP = 6;

    /// Lets conntrack resume the TCP connections that have left the fast path. It has missed their
    /// packets, and would call the next ones invalid, which firewalls drop.
    ///
    /// An established connection keeps its entry, which tells a stateful firewall who opened it.
    ///
    /// @param moved tests a connection's two addresses, in both orders
    public void resume(BiPredicate<IpAddress, IpAddress> moved) {
        try (ConnectionTable table = ConnectionTable.open()) {
            for (Connection each : table.find(it -> isStale(it, moved))) {
                if (each.assured()) {
                    table.ignoreWindows(each);
                } else {
                    table.delete(each);
                }
            }
        } catch (IOException e) {
            LOG.log(Level.WARNING, "cannot update conntrack reason={0}", e.getMessage());
        }
    }

    private boolean isStale(Connection connection, BiPredicate<IpAddress, IpAddress> moved) {
        return connection.protocol() == TCP
                && !connection.dnat()
                && !connection.snat()
                && isInside(connection)
                && (moved.test(connection.initiator(), connection.responder())
                        || moved.test(connection.responder(), connection.initiator()));
    }

    private boolean isInside(Connection connection) {
        return overlay.stream()
                .filter(prefix -> prefix.contains(connection.initiator()))
                .anyMatch(prefix -> prefix.contains(connection.responder()));
    }
}
