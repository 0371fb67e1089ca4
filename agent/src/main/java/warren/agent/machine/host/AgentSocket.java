// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.host;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import warren.net.IpAddress;

/// The UDP socket on which agents exchange requests inside the tunnel. The tunnel authenticates the
/// source address, and only root can bind the port. Thread-safe.
public final class AgentSocket implements AutoCloseable {
    public static final int PORT = 822;

    private final List<GossipSocket.Receiver> receivers = new CopyOnWriteArrayList<>();
    private final OverlaySocket socket;
    private final Loop loop;

    /// @param own this node's address
    public AgentSocket(Host host, IpAddress own) {
        GossipSocket.Receiver toAll =
                (from, bytes) -> receivers.forEach(it -> it.onDatagram(from, bytes));
        this.socket = new OverlaySocket(host, own, PORT, toAll);
        this.loop = host.loop("agent-socket", this::bind);
    }

    /// Each receiver gets all datagrams, and recognises its own by their first byte.
    public void subscribe(GossipSocket.Receiver receiver) {
        receivers.add(receiver);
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
