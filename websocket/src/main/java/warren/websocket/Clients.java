// SPDX-License-Identifier: Apache-2.0
package warren.websocket;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import warren.net.limit.TokenBucket;
import warren.net.port.Loopback;

/// The clients of an entry point that exchange datagrams, each at a [Loopback] address of its own.
/// Thread-safe.
final class Clients {
    /// The maximum number of clients: enough for all nodes of a cluster, plus the connections that
    /// have not authenticated yet.
    static final int MAX = 1280;

    static final long AUTHENTICATION_NANOS = TimeUnit.SECONDS.toNanos(30);

    /// An authenticated connection expires if this node sends the client no datagram for this long.
    /// A member normally gets a reply at least every two minutes. If the member's agent is stopped
    /// and there is no traffic, the connection expires and the member reconnects.
    static final long REAUTHENTICATION_NANOS = TimeUnit.MINUTES.toNanos(5);

    /// The burst size, in datagrams, of the rate limit for an unauthenticated client. It is enough
    /// for handshakes and probes.
    private static final int BURST = 100;

    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private record Client(UUID token, DatagramStream stream) {}

    private final LoopbackPort port;
    private final int max;
    private final Map<Integer, Client> byAddress = new HashMap<>();

    Clients(LoopbackPort port, int max) {
        this.max = max;
        this.port = port;
    }

    /// Runs a client's connection until it ends.
    ///
    /// @param onAuthenticated called repeatedly once a member is at the other end
    void serve(
            DatagramStream stream,
            Watchdog watchdog,
            UUID token,
            ProcessSettings settings,
            Runnable onAuthenticated)
            throws IOException {
        Client client = new Client(token, stream);
        int address = add(client);
        watchdog.expireIf(
                nowNanos -> {
                    if (stream.isAuthenticated()) {
                        onAuthenticated.run();
                    }
                    return isExpired(stream, nowNanos);
                });
        TokenBucket limit = new TokenBucket(BURST, INTERVAL_NANOS);
        try {
            port.serve(
                    stream,
                    new LoopbackPort.Route(address, settings.tunnelPort()),
                    new LoopbackPort.Route(address, settings.relayPort()),
                    () -> stream.isAuthenticated() || limit.take(System.nanoTime()));
        } finally {
            remove(address, client);
        }
    }

    static boolean isExpired(DatagramStream stream, long nowNanos) {
        long limitNanos = stream.isAuthenticated() ? REAUTHENTICATION_NANOS : AUTHENTICATION_NANOS;
        return stream.isDead(nowNanos) || stream.unauthenticatedNanos(nowNanos) > limitNanos;
    }

    /// Registers a client and returns its loopback address. The address is derived from the
    /// client's token, so a client that reconnects keeps its WireGuard sessions and its relay
    /// registration, even while the agents are stopped.
    private synchronized int add(Client client) throws IOException {
        for (long number = client.token.getLeastSignificantBits(); ; number++) {
            int address = Loopback.Role.CLIENT.address(number);
            Client present = byAddress.get(address);
            if (present == null && byAddress.size() >= max) {
                throw new IOException("too many clients");
            }
            if (present == null || present.token.equals(client.token)) {
                if (present != null) {
                    present.stream.close();
                }
                byAddress.put(address, client);
                return address;
            }
        }
    }

    private synchronized void remove(int address, Client client) {
        byAddress.remove(address, client);
    }
}
