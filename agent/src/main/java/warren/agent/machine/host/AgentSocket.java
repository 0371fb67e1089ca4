// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.host;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.Member;
import warren.cluster.policy.WorkerPolicy;
import warren.net.IpAddress;

/// The UDP socket on which agents exchange requests inside the tunnel. The tunnel authenticates the
/// source address, and only root can bind the port. Thread-safe.
public final class AgentSocket implements AutoCloseable {
    public static final int PORT = 822;

    private final List<GossipSocket.Receiver> receivers = new CopyOnWriteArrayList<>();
    private final Function<IpAddress, @Nullable Member> members;
    private final OverlaySocket socket;
    private final Loop loop;

    /// @param own this node's address
    /// @param members finds the node at an address
    public AgentSocket(Host host, IpAddress own, Function<IpAddress, @Nullable Member> members) {
        this.members = members;
        GossipSocket.Receiver toAll =
                (from, bytes) -> receivers.forEach(it -> it.onDatagram(from, bytes));
        this.socket = new OverlaySocket(host, own, PORT, toAll);
        this.loop = host.loop("agent-socket", this::bind);
    }

    /// Passes one protocol's messages from members to a handler, unless [WorkerPolicy] ignores
    /// them.
    ///
    /// @param parser returns null for a datagram of another protocol
    /// @param kind a switch without a default, so that a new message needs a decision
    public <M> void subscribe(
            Function<byte[], @Nullable M> parser,
            Function<M, WorkerPolicy.Input> kind,
            BiConsumer<Member, M> handler) {
        receivers.add(
                (from, datagram) -> {
                    M message = parser.apply(datagram);
                    Member sender = message == null ? null : members.apply(from);
                    if (message != null
                            && sender != null
                            && WorkerPolicy.accepts(sender.record(), kind.apply(message))) {
                        handler.accept(sender, message);
                    }
                });
    }

    public void start() {
        loop.start();
    }

    private long bind(long nowNanos) {
        return nowNanos
                + (socket.bind() ? TimeUnit.MINUTES.toNanos(1) : OverlaySocket.REBIND_NANOS);
    }

    public void send(IpAddress to, byte[] datagram) {
        socket.send(to, datagram);
    }

    @Override
    public void close() throws IOException {
        loop.stop(Loop.TIMEOUT);
        socket.close();
    }
}
