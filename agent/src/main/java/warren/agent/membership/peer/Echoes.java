// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.peer;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.host.AgentSocket;
import warren.agent.machine.host.DiagnosticDatagram;
import warren.agent.machine.host.Host;
import warren.agent.machine.host.PingSocket;
import warren.cluster.node.ClusterId;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeId;
import warren.cluster.policy.WorkerPolicy;
import warren.control.ContainerStatus;
import warren.control.MalformedJsonException;
import warren.control.Message;
import warren.net.IpAddress;
import warren.paths.EchoOutbox;

/// Sends the echo requests of [TunnelCheck]s: pings, and the diagnostic `echo` request, which
/// agents of all releases answer with a datagram of the same length. Confined to the `paths` loop.
final class Echoes implements EchoOutbox {
    private static final Logger LOG = System.getLogger(Echoes.class.getName());

    /// The length of the IPv6 and UDP headers.
    private static final int HEADERS = 48;

    /// A longer response is not the reply to the shortest echo request, and so is not parsed.
    private static final int SHORT_RESPONSE = 128;

    private final Host host;
    private final ClusterId cluster;
    private final AgentSocket agents;
    private final ReplyTimes times = new ReplyTimes();
    private volatile @Nullable PingSocket pings;

    Echoes(Host host, ClusterId cluster, AgentSocket agents) {
        this.host = host;
        this.cluster = cluster;
        this.agents = agents;
    }

    /// @param receiver called on any thread
    void start(Receiver receiver) {
        agents.subscribe(
                it -> DiagnosticDatagram.isResponse(it) ? it : null,
                _ -> WorkerPolicy.Input.RESPONSE,
                (_, bytes) -> {
                    times.answered(DiagnosticDatagram.number(bytes), host.nanoTime());
                    receiver.onReply(DiagnosticDatagram.number(bytes), overlayAddresses(bytes));
                });
        try {
            pings =
                    host.openPings(
                            number -> {
                                times.answered(number, host.nanoTime());
                                receiver.onReply(number, List.of());
                            });
        } catch (IOException e) {
            LOG.log(Level.WARNING, "checking paths without pings reason={0}", e.getMessage());
        }
    }

    private List<IpAddress> overlayAddresses(byte[] response) {
        if (response.length > SHORT_RESPONSE) {
            return List.of();
        }
        try {
            var status = Message.read(ContainerStatus.class, DiagnosticDatagram.json(response));
            IpAddress ipv4 = IpAddress.parse(status.address());
            return ipv4.isV4() ? List.of(ipv4, NodeAddress.container(cluster, ipv4)) : List.of();
        } catch (MalformedJsonException | IllegalArgumentException _) {
            return List.of(); // another kind of response, or the peer has no address yet
        }
    }

    @Override
    public long ping(IpAddress to, int size) {
        long number = host.random().nextLong(); // so that no other host can forge the reply
        PingSocket socket = pings;
        if (socket != null) {
            socket.send(to, size, number);
        }
        return number;
    }

    @Override
    public long echo(NodeId peer, int size, boolean toAgent) {
        IpAddress address = NodeAddress.of(cluster, peer);
        long number = host.random().nextLong();
        times.sent(peer, number, host.nanoTime());
        PingSocket socket = pings;
        if (!toAgent && socket != null) {
            socket.send(address, size, number);
        } else {
            agents.send(
                    address,
                    DiagnosticDatagram.request(number, DiagnosticDatagram.echo(size - HEADERS)));
        }
        return number;
    }

    /// Measures the round trip to both the peer's kernel and its agent, since either may be silent.
    void measure(NodeId peer) {
        long _ = echo(peer, 0, false);
        long _ = echo(peer, 0, true);
    }

    /// May be called on any thread.
    ReplyTimes times() {
        return times;
    }

    void close() {
        PingSocket socket = pings;
        pings = null;
        if (socket != null) {
            socket.close();
        }
    }
}
