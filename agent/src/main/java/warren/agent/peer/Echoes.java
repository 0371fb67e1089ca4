// SPDX-License-Identifier: Apache-2.0
package warren.agent.peer;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import warren.agent.host.AgentSocket;
import warren.agent.host.DiagnosticDatagram;
import warren.agent.host.Host;
import warren.agent.host.PingSocket;
import warren.cluster.node.ClusterId;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeId;
import warren.net.IpAddress;

/// Sends the echo requests of [TunnelCheck]s: pings, and the diagnostic `echo` request, which
/// agents of all releases answer with a datagram of the same length. Confined to the `paths` loop.
final class Echoes implements TunnelChecker.Outbox {
    private static final Logger LOG = System.getLogger(Echoes.class.getName());

    /// The length of the IPv6 and UDP headers.
    private static final int HEADERS = 48;

    private final Host host;
    private final ClusterId cluster;
    private final AgentSocket agents;
    private volatile @Nullable PingSocket pings;

    Echoes(Host host, ClusterId cluster, AgentSocket agents) {
        this.host = host;
        this.cluster = cluster;
        this.agents = agents;
    }

    /// @param onReply takes the number of each reply, on any thread
    void start(LongConsumer onReply) {
        agents.subscribe(
                (_, bytes) -> {
                    if (DiagnosticDatagram.isResponse(bytes)) {
                        onReply.accept(DiagnosticDatagram.number(bytes));
                    }
                });
        try {
            pings = host.openPings(onReply);
        } catch (IOException e) {
            LOG.log(Level.WARNING, "checking paths without pings reason={0}", e.getMessage());
        }
    }

    @Override
    public long echo(NodeId peer, int size, boolean toAgent) {
        long number = host.random().nextLong(); // so that no other host can forge the reply
        IpAddress address = NodeAddress.of(cluster, peer);
        PingSocket socket = pings;
        if (toAgent || socket == null) {
            agents.send(
                    address,
                    DiagnosticDatagram.request(number, DiagnosticDatagram.echo(size - HEADERS)));
        } else {
            socket.send(address, size, number);
        }
        return number;
    }

    void close() {
        PingSocket socket = pings;
        pings = null;
        if (socket != null) {
            socket.close();
        }
    }
}
