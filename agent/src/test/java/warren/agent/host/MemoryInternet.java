// SPDX-License-Identifier: Apache-2.0
package warren.agent.host;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.PeerState;
import warren.net.PublicKey;
import warren.tunnel.relay.RelayOptions;
import warren.websocket.Loopback;
import warren.websocket.Settings;

/// Replaces the LAN of a [MemoryNetwork] with NATs, relays and WebSocket connections. Relays and
/// connections follow the files that the agents write for those processes, and start at once.
///
/// As in WireGuard, packets wait for a handshake, which is repeated every 5 s, and a session that
/// stays unanswered for 15 s is replaced. Handshakes take no time, so they never cross.
public final class MemoryInternet {
    private static final long DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long REPEAT_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final int HANDSHAKE_ATTEMPTS = 18;
    private static final int FIRST_NAT_PORT = 40_000;
    private static final int HEADERS = 32;

    /// How a machine is connected.
    public enum Uplink {
        PUBLIC,
        SYMMETRIC_NAT,
        HTTPS_ONLY
    }

    /// @param outside the machine's address as others see it
    /// @param contacted the destination of each port of its NAT
    private record Site(Uplink uplink, IpAddress outside, List<Endpoint> contacted) {}

    private record Arrival(MemoryHost host, boolean atRelay, Endpoint source) {}

    private record Pair(MemoryHost from, PublicKey to) {}

    private static final class Session {
        private final List<Runnable> staged = new ArrayList<>();
        private long repeatNanos;
        private @Nullable Instant unansweredSince;
    }

    private final MemoryNetwork network;
    private final Map<MemoryHost, Site> sites = new LinkedHashMap<>();
    private final Map<Pair, Session> sessions = new HashMap<>();

    MemoryInternet(MemoryNetwork network) {
        this.network = network;
    }

    public void connect(MemoryHost host, Uplink uplink) {
        IpAddress nat = IpAddress.parse("198.51.100." + (1 + sites.size()));
        IpAddress outside = uplink == Uplink.PUBLIC ? host.address() : nat;
        sites.put(host, new Site(uplink, outside, new ArrayList<>()));
        host.tunnel().onChange(() -> later(DELAY_NANOS, () -> sendFirstKeepalives(host)));
    }

    private void later(long nanos, Runnable action) {
        network.time().at(network.time().now() + nanos, action);
    }

    boolean passesTcp(MemoryHost from, MemoryHost to, boolean https) {
        return sites.get(to).uplink == Uplink.PUBLIC
                && (https || sites.get(from).uplink != Uplink.HTTPS_ONLY);
    }

    void probe(MemoryHost from, boolean fromRelay, Endpoint to, byte[] payload) {
        Arrival at = deliver(from, fromRelay, to);
        if (at != null) {
            later(DELAY_NANOS, () -> at.host.receiveProbe(at.source, at.atRelay, payload));
        }
    }

    /// Where a datagram arrives; null if it is lost.
    private @Nullable Arrival deliver(MemoryHost from, boolean fromRelay, Endpoint to) {
        for (MemoryHost target : sites.keySet()) {
            Arrival arrival =
                    Loopback.role(to) == null
                            ? byUdp(from, fromRelay, to, target)
                            : byWebSocket(from, fromRelay, to, target);
            if (arrival != null && network.isConnected(from, target)) {
                return arrival;
            }
        }
        return null;
    }

    private @Nullable Arrival byUdp(
            MemoryHost from, boolean fromRelay, Endpoint to, MemoryHost target) {
        Site here = sites.get(from);
        Site there = sites.get(target);
        if (!there.outside.equals(to.address()) || here.uplink == Uplink.HTTPS_ONLY) {
            return null;
        }
        int port = fromRelay ? RelayOptions.PORT : from.tunnel().listenPort();
        if (here.uplink == Uplink.SYMMETRIC_NAT) {
            if (!here.contacted.contains(to)) {
                here.contacted.add(to);
            }
            port = FIRST_NAT_PORT + here.contacted.indexOf(to);
        }
        Endpoint source = Endpoint.of(here.outside, port);
        boolean admitted =
                there.uplink == Uplink.PUBLIC
                        || there.contacted.indexOf(source) == to.port() - FIRST_NAT_PORT;
        return admitted ? new Arrival(target, to.port() == RelayOptions.PORT, source) : null;
    }

    private static @Nullable Arrival byWebSocket(
            MemoryHost from, boolean fromRelay, Endpoint to, MemoryHost target) {
        Loopback.Role role = Loopback.role(to);
        if (!role.endpoint(target.nodeNumber()).equals(to)) {
            return null;
        }
        if (role == Loopback.Role.CLIENT) {
            Loopback.Role source = fromRelay ? Loopback.Role.RELAY : Loopback.Role.TUNNEL;
            return connections(target).contains(from.nodeNumber())
                    ? new Arrival(target, false, source.endpoint(from.nodeNumber()))
                    : null;
        }
        Endpoint source = Loopback.Role.CLIENT.endpoint(from.nodeNumber());
        return connections(from).contains(target.nodeNumber())
                ? new Arrival(target, role == Loopback.Role.RELAY, source)
                : null;
    }

    private static Set<Long> connections(MemoryHost client) {
        Path directory = client.webSocketDirectory();
        try {
            return directory == null || !Files.exists(directory.resolve(Settings.FILE))
                    ? Set.of()
                    : Settings.load(directory).entries().keySet();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static @Nullable Endpoint registration(MemoryHost relay, PublicKey member) {
        Path directory = relay.relayDirectory();
        if (directory == null || !Files.exists(directory.resolve("members"))) {
            return null;
        }
        try {
            return Files.readAllLines(directory.resolve("members")).stream()
                    .filter(line -> line.startsWith(member.toBase64()))
                    .map(line -> line.split("[ :]", -1))
                    .map(it -> Endpoint.of(IpAddress.parse(it[1]), Integer.parseInt(it[2])))
                    .findFirst()
                    .orElse(null);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Where a WireGuard message reaches the peer, possibly through a relay; null if it is lost.
    private @Nullable Arrival transmit(MemoryHost from, PublicKey peer, @Nullable Endpoint to) {
        Arrival at = to == null ? null : deliver(from, false, to);
        if (at != null && at.atRelay) {
            Endpoint next = registration(at.host, peer);
            boolean listed = at.source.equals(registration(at.host, from.tunnel().publicKey()));
            at = listed && next != null ? deliver(at.host, true, next) : null;
        }
        return at != null && peer.equals(at.host.tunnel().publicKey()) ? at : null;
    }

    private Session session(MemoryHost from, PublicKey peer) {
        return sessions.computeIfAbsent(new Pair(from, peer), _ -> new Session());
    }

    /// See [MemoryNetwork#carry].
    void carry(MemoryHost from, IpAddress to, int bytes, Consumer<MemoryHost> arrival) {
        PublicKey peer = from.tunnel().route(to);
        if (peer == null) {
            return;
        }
        Session session = session(from, peer);
        Instant now = network.instant();
        Instant handshake = from.tunnel().lastHandshake(peer);
        if (handshake == null || handshake.plusSeconds(120).isBefore(now)) {
            session.staged.add(() -> carry(from, to, bytes, arrival));
            initiate(from, peer, HANDSHAKE_ATTEMPTS);
            return;
        }
        from.tunnel().count(peer, 0, bytes + HEADERS);
        PublicKey sender = from.tunnel().publicKey();
        Arrival at = transmit(from, peer, from.tunnel().endpoint(peer));
        if (at != null && handshake.equals(at.host.tunnel().lastHandshake(sender))) {
            session.unansweredSince = null;
            at.host.tunnel().roam(sender, at.source, handshake);
            at.host.tunnel().count(sender, bytes + HEADERS, 0);
            later(DELAY_NANOS, () -> arrival.accept(at.host));
        } else if (session.unansweredSince == null) {
            session.unansweredSince = now;
        } else if (session.unansweredSince.plusSeconds(15).isBefore(now)) {
            initiate(from, peer, HANDSHAKE_ATTEMPTS);
        }
    }

    private void sendFirstKeepalives(MemoryHost from) {
        for (MemoryHost other : sites.keySet()) {
            PeerState peer = from.tunnel().peer(other.tunnel().publicKey());
            if (peer != null && peer.persistentKeepalive() > 0 && peer.lastHandshake() == null) {
                initiate(from, peer.publicKey(), HANDSHAKE_ATTEMPTS);
            }
        }
    }

    private void initiate(MemoryHost from, PublicKey peer, int attempts) {
        Session session = session(from, peer);
        PeerState state = from.tunnel().peer(peer);
        if (state == null || (state.txBytes() > 0 && network.time().now() < session.repeatNanos)) {
            return;
        }
        session.repeatNanos = network.time().now() + REPEAT_NANOS;
        from.tunnel().send(peer);
        PublicKey sender = from.tunnel().publicKey();
        Arrival there = transmit(from, peer, state.endpoint());
        Arrival back = there == null ? null : transmit(there.host, sender, there.source);
        if (back != null && from.tunnel().agreesWith(there.host.tunnel())) {
            establish(there, sender);
            establish(back, peer);
        } else if (attempts > 1) {
            later(
                    REPEAT_NANOS,
                    () -> {
                        if (from.tunnel().lastHandshake(peer) == null
                                || session.unansweredSince != null) {
                            initiate(from, peer, attempts - 1);
                        }
                    });
        }
    }

    private void establish(Arrival at, PublicKey peer) {
        at.host.tunnel().roam(peer, at.source, network.instant());
        at.host.tunnel().count(peer, HEADERS, 0);
        Session session = session(at.host, peer);
        session.unansweredSince = null;
        session.staged.forEach(packet -> later(DELAY_NANOS, packet));
        session.staged.clear();
    }
}
