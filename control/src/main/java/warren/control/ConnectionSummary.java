// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The recent traffic from one name to one port of another name.
///
/// @param network that of the server, or else that of the client; `warren` between two nodes
/// @param protocol `tcp`, `udp`, or `other` as for a ping
/// @param port 0 for the protocol `other`
/// @param connections 0 if the attempts were refused, because those are not counted
/// @param bytes in both directions, including IP headers; null if they were not counted
public record ConnectionSummary(
        End client,
        End server,
        String network,
        String protocol,
        int port,
        boolean refused,
        int connections,
        @Nullable Long bytes)
        implements Message {
    /// Two summaries that are equal in this order describe the same traffic.
    public static final Comparator<ConnectionSummary> ORDER = ConnectionSummary::compare;

    /// The containers that share a name, such as the replicas of a service.
    ///
    /// @param name the address if the container has no name that this node accepts
    /// @param address that of one of the containers
    /// @param nodes the names of the nodes that run the containers
    public record End(String name, Kind kind, String address, List<String> nodes)
            implements Message {
        private int compareTo(End other) {
            int byName = name.compareTo(other.name);
            return byName != 0 ? byName : kind.compareTo(other.kind);
        }
    }

    public enum Kind {
        CONTAINER,
        DEVICE,
        EXPOSED,
        NODE,
        UNKNOWN
    }

    /// As in `5432/tcp`.
    public String portText() {
        return port == 0 ? protocol : port + "/" + protocol;
    }

    // Written out because chained comparators are slow without C2.
    private static int compare(ConnectionSummary first, ConnectionSummary second) {
        int order = first.client.compareTo(second.client);
        order = order != 0 ? order : first.server.compareTo(second.server);
        order = order != 0 ? order : first.network.compareTo(second.network);
        order = order != 0 ? order : Integer.compare(first.port, second.port);
        order = order != 0 ? order : first.protocol.compareTo(second.protocol);
        return order != 0 ? order : Boolean.compare(first.refused, second.refused);
    }
}
