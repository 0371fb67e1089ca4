// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.dns;

import java.io.Closeable;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.DatagramChannel;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.firewall.ContainerDnsRules;

/// Forwards queries to Docker's embedded resolver in one container's namespace, so that Docker's
/// own settings apply to external names. UDP queries share one socket. Thread-safe.
final class DockerUpstream implements Upstream, Closeable {
    private static final Logger LOG = System.getLogger(DockerUpstream.class.getName());

    private static final InetSocketAddress DOCKER =
            new InetSocketAddress(
                    ContainerDnsRules.RESOLVER.toInetAddress(), ContainerDnsRules.DNS_PORT);

    /// Docker tries up to three servers, for 4 s each.
    private static final Duration TIMEOUT = Duration.ofSeconds(13);

    private record Pending(DnsQuery query, long sentNanos, CompletableFuture<byte[]> result) {}

    private final SocketPoller poller;
    private final Supplier<Sockets> sockets;

    /// By the ID on the wire. [Quota] keeps it far below the number of IDs.
    private final Map<Integer, Pending> pending = new ConcurrentHashMap<>();

    // Guarded by `this`.
    private @Nullable DatagramChannel channel;
    private boolean hasResponded;
    private boolean closed;
    private int lastId;

    DockerUpstream(SocketPoller poller, Supplier<Sockets> sockets) {
        this.poller = poller;
        this.sockets = sockets;
    }

    @Override
    public CompletableFuture<byte[]> forward(DnsQuery query) {
        return query.isTcp()
                ? CompletableFuture.supplyAsync(() -> overTcp(query), Thread::startVirtualThread)
                : overUdp(query);
    }

    private byte[] overTcp(DnsQuery query) {
        try {
            return DnsExchange.run(sockets.get(), DOCKER, query, query.id(), TIMEOUT);
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "no DNS response from Docker reason={0}", e.toString());
            return query.respond(DnsHeader.SERVFAIL);
        }
    }

    private synchronized CompletableFuture<byte[]> overUdp(DnsQuery query) {
        Pending added = new Pending(query, System.nanoTime(), new CompletableFuture<>());
        do {
            lastId = (lastId + 1) & 0xffff;
        } while (pending.putIfAbsent(lastId, added) != null);
        send(lastId, added);
        return added.result;
    }

    private void send(int id, Pending query) {
        try {
            connected().write(ByteBuffer.wrap(query.query.forUpstream(id)));
        } catch (IOException e) {
            reset(e);
        }
    }

    private DatagramChannel connected() throws IOException {
        if (closed) {
            throw new ClosedChannelException();
        }
        if (channel == null) {
            channel = sockets.get().udp();
            poller.register(channel.connect(DOCKER), this::receive);
        }
        return channel;
    }

    private synchronized void receive(ByteBuffer buffer) {
        try {
            if (channel == null || channel.read(buffer) <= 0) {
                return;
            }
            hasResponded = true;
            byte[] response = SocketPoller.received(buffer);
            Pending done = pending.remove(DnsHeader.id(response));
            if (done != null) {
                done.result.complete(DnsHeader.withId(response, done.query.id()));
            }
        } catch (IOException e) {
            reset(e);
        }
    }

    /// A restarted dockerd listens on a new port, but conntrack keeps sending this socket's queries
    /// to the old one. So a socket that used to work is replaced and its queries are sent again.
    private void reset(IOException cause) {
        LOG.log(Level.DEBUG, "no DNS response from Docker reason={0}", cause.toString());
        boolean resend = hasResponded;
        disconnect();
        if (resend) {
            pending.forEach(this::send);
        } else {
            failSentBefore(System.nanoTime());
        }
    }

    private void disconnect() {
        if (channel != null) {
            poller.close(channel);
        }
        channel = null;
        hasResponded = false;
    }

    /// Fails the queries that have timed out. To be called periodically.
    void expire(long nowNanos) {
        failSentBefore(nowNanos - TIMEOUT.toNanos());
    }

    private void failSentBefore(long nanos) {
        pending.forEach(
                (id, query) -> {
                    if (nanos - query.sentNanos >= 0 && pending.remove(id, query)) {
                        query.result.complete(query.query.respond(DnsHeader.SERVFAIL));
                    }
                });
    }

    @Override
    public synchronized void close() {
        closed = true;
        disconnect();
        failSentBefore(System.nanoTime());
    }
}
