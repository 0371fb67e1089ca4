// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.host;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.TimeUnit;
import warren.linux.EventFd;
import warren.linux.Poll;
import warren.linux.errno.ErrnoException;
import warren.linux.udp.PacketTooBig;
import warren.linux.udp.ReceiveBatch;
import warren.linux.udp.SendBatch;
import warren.linux.udp.UdpPort;
import warren.linux.udp.UdpSocket;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.limit.TokenBucket;

/// The UDP sockets for path probes, one per address family. One thread receives, another sends.
final class UdpProbeSocket implements ProbeSocket {
    private static final Logger LOG = System.getLogger(UdpProbeSocket.class.getName());

    private static final int MAX_PAYLOAD = 65_507;

    /// A probe to a dead host on the link occupies the send buffer for three seconds, until ARP
    /// gives up. The default buffer holds about 270 probes, after which those to live peers are
    /// lost.
    private static final int SEND_BUFFER = 4 << 20;

    private final UdpPort port;
    private final EventFd closeEvent;
    private final SendBatch out = new SendBatch(Arena.ofAuto(), 1);
    private final MemorySegment outgoing = Arena.ofAuto().allocate(MAX_PAYLOAD);

    /// Limits the errors that the receiving thread logs, because any host may send datagrams.
    private final TokenBucket errorLines = new TokenBucket(1, TimeUnit.MINUTES.toNanos(1));

    private UdpProbeSocket(UdpPort port, EventFd closeEvent) {
        this.port = port;
        this.closeEvent = closeEvent;
    }

    static UdpProbeSocket open(Receiver receiver) throws IOException {
        UdpPort port = UdpPort.open(0);
        try {
            port.keepWhole(HOPS);
            int _ = port.v4().sendBuffer(SEND_BUFFER);
            if (port.v6().isPresent()) {
                int _ = port.v6().get().sendBuffer(SEND_BUFFER);
            }
            UdpProbeSocket socket = new UdpProbeSocket(port, EventFd.open());
            Thread.ofPlatform().name("probe-rx").daemon(true).start(() -> socket.receive(receiver));
            return socket;
        } catch (ErrnoException e) {
            port.close();
            throw e;
        }
    }

    @Override
    public int port() {
        return port.port();
    }

    @Override
    public void send(Endpoint to, byte[] payload, int hops) {
        IpAddress address = to.address();
        UdpSocket socket = address.isV4() ? port.v4() : port.v6().orElse(null);
        if (socket == null) {
            return;
        }
        MemorySegment.copy(payload, 0, outgoing, JAVA_BYTE, 0, payload.length);
        out.clear();
        int slot = out.add(outgoing, 0, payload.length);
        out.destination(slot, address.bits(), address.high(), address.low(), to.port());
        out.scope(slot, to.scopeId());
        IpAddress source = to.source();
        if (source != null) {
            out.source(slot, source.high(), source.low(), 0);
        }
        try {
            if (hops == HOPS) {
                boolean _ = socket.send(out);
                return;
            }
            socket.hops(hops);
            try {
                boolean _ = socket.send(out);
            } finally {
                socket.hops(HOPS);
            }
        } catch (ErrnoException e) {
            LOG.log(Level.DEBUG, "probe not sent to={0} reason={1}", to, e.getMessage());
        }
    }

    @Override
    public void fragment(IpAddress to, int mtu) {
        UdpSocket socket = port.v6().orElse(null);
        if (socket == null) {
            return;
        }
        try {
            PacketTooBig.report(socket, to.high(), to.low(), mtu);
        } catch (ErrnoException e) {
            LOG.log(Level.DEBUG, "cannot set the path MTU reason={0}", e.getMessage());
        }
    }

    private void receive(Receiver receiver) {
        try (Arena arena = Arena.ofConfined()) {
            ReceiveBatch in = new ReceiveBatch(arena, 1, MAX_PAYLOAD, 0);
            Poll poll = new Poll(arena, 3);
            int closed = poll.add(closeEvent.fd(), Poll.READ);
            int v4 = poll.add(port.v4().fd(), Poll.READ);
            port.v6().ifPresent(socket -> poll.add(socket.fd(), Poll.READ));
            while (!poll.readable(closed)) {
                int _ = poll.await(-1);
                UdpSocket ready = poll.readable(v4) ? port.v4() : port.v6().orElse(port.v4());
                if (ready.receive(in) > 0 && in.sourcePort(0) > 0) { // 0 cannot be answered
                    deliver(in, receiver);
                }
            }
            port.close();
            closeEvent.close();
        } catch (ErrnoException e) {
            LOG.log(Level.WARNING, "path probes stopped reason={0}", e.getMessage());
        }
    }

    private void deliver(ReceiveBatch in, Receiver receiver) {
        try {
            receiver.onDatagram(source(in), payload(in));
        } catch (RuntimeException e) { // one datagram must not stop all later ones
            Level level = errorLines.take(System.nanoTime()) ? Level.ERROR : Level.DEBUG;
            LOG.log(level, "handling a path probe failed", e);
        }
    }

    private static Endpoint source(ReceiveBatch in) {
        int bits = in.sourceBits(0);
        return new Endpoint(
                new IpAddress(bits, in.sourceHigh(0), in.sourceLow(0)),
                in.sourcePort(0),
                in.sourceScope(0),
                in.hasLocal(0) ? new IpAddress(bits, in.localHigh(0), in.localLow(0)) : null,
                in.localInterface(0));
    }

    private static byte[] payload(ReceiveBatch in) {
        return in.memory().asSlice(in.offset(0), in.length(0)).toArray(JAVA_BYTE);
    }

    @Override
    public void close() {
        closeEvent.signal();
    }
}
