// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.host;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import warren.cluster.simulation.WireGuardModel;
import warren.cluster.simulation.WireGuardModel.Crossing;
import warren.cluster.simulation.WireGuardModel.Message;
import warren.cluster.simulation.WireGuardModel.Type;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.PeerConfig;
import warren.net.PublicKey;
import warren.net.port.Loopback;
import warren.tunnel.relay.RelayOptions;
import warren.tunnel.relay.RotatedKeys;
import warren.websocket.ProcessSettings;

/// Replaces the LAN of a [MemoryNetwork] with NATs, relays and WebSocket connections. Relays and
/// connections follow the files that the agents write for those processes, and start at once.
///
/// Each peer of a machine's tunnel is a [WireGuardModel].
public final class MemoryInternet {
    private static final long DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final int FIRST_NAT_PORT = 40_000;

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

    private final MemoryNetwork network;
    private final Map<MemoryHost, Site> sites = new LinkedHashMap<>();
    private final Map<Pair, Link> links = new HashMap<>();
    private final Map<MemoryHost, Bottleneck> queues = new HashMap<>();

    MemoryInternet(MemoryNetwork network) {
        this.network = network;
    }

    /// Call it before the machine joins a cluster, and again to change its uplink.
    public void connect(MemoryHost host, Uplink uplink) {
        IpAddress nat = IpAddress.parse("198.51.100." + (1 + sites.size()));
        IpAddress outside = uplink == Uplink.PUBLIC ? host.address() : nat;
        sites.put(host, new Site(uplink, outside, new ArrayList<>()));
        host.tunnel().onPeerChange(change -> configure(host, change));
    }

    /// Sends a machine's own tunnel packets and probes through a queue.
    public void congestUplink(MemoryHost host, Bottleneck queue) {
        queues.put(host, queue);
    }

    private void send(MemoryHost from, Runnable arrival) {
        Bottleneck queue = queues.get(from);
        if (queue == null) {
            later(DELAY_NANOS, arrival);
        } else {
            queue.send(() -> later(DELAY_NANOS, arrival));
        }
    }

    private void later(long nanos, Runnable action) {
        network.time().at(now() + nanos, action);
    }

    boolean passesTcp(MemoryHost from, MemoryHost to, boolean https) {
        return sites.get(to).uplink == Uplink.PUBLIC
                && (https || sites.get(from).uplink != Uplink.HTTPS_ONLY);
    }

    void probe(MemoryHost from, boolean fromRelay, Endpoint to, byte[] payload) {
        Arrival at = deliver(from, fromRelay, to);
        if (at != null) {
            send(from, () -> at.host.receiveProbe(at.source, at.atRelay, payload));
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
            return directory == null || !Files.exists(directory.resolve(ProcessSettings.FILE))
                    ? Set.of()
                    : ProcessSettings.load(directory).entries().keySet();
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
            List<String> lines = Files.readAllLines(directory.resolve("members"));
            PublicKey listed =
                    RotatedKeys.parse(lines).entrySet().stream()
                            .filter(it -> it.getValue().contains(member))
                            .map(Map.Entry::getKey)
                            .findFirst()
                            .orElse(member);
            return lines.stream()
                    .filter(line -> line.startsWith(listed.toBase64()))
                    .map(line -> line.split("[ :]", -1))
                    .map(it -> Endpoint.of(IpAddress.parse(it[1]), Integer.parseInt(it[2])))
                    .findFirst()
                    .orElse(null);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Where a WireGuard message reaches the peer, possibly through a relay; null if it is lost.
    private @Nullable Arrival route(
            MemoryHost from, PublicKey sender, PublicKey peer, Endpoint to) {
        Arrival at = deliver(from, false, to);
        if (at != null && at.atRelay) {
            Endpoint next = registration(at.host, peer);
            boolean listed = at.source.equals(registration(at.host, sender));
            at = listed && next != null ? deliver(at.host, true, next) : null;
        }
        return at != null && peer.equals(at.host.tunnel().publicKey()) ? at : null;
    }

    /// See [MemoryNetwork#carry].
    void carry(MemoryHost from, IpAddress to, int bytes, Consumer<MemoryHost> arrival) {
        PublicKey peer = from.tunnel().route(to);
        if (peer != null) {
            Link link = links.get(new Pair(from, peer));
            link.model.send(
                    bytes + WireGuardModel.OVERHEAD, () -> deliverPacket(peer, arrival), now());
        }
    }

    /// The agent gets the packet in an event of its own, after the tunnel has counted it.
    private void deliverPacket(PublicKey receiver, Consumer<MemoryHost> arrival) {
        for (MemoryHost host : sites.keySet()) {
            if (receiver.equals(host.tunnel().publicKey())) {
                later(0, () -> arrival.accept(host));
            }
        }
    }

    boolean hasSession(MemoryHost from, PublicKey peer) {
        Link link = links.get(new Pair(from, peer));
        return link != null && link.model.hasSession(now());
    }

    private void configure(MemoryHost host, PeerConfig change) {
        Pair pair = new Pair(host, change.publicKey());
        Link link = links.computeIfAbsent(pair, _ -> new Link(host, change.publicKey()));
        if (change.remove()) {
            links.remove(pair).model.close();
            return;
        }
        if (change.endpoint() != null) {
            link.model.setEndpoint(change.endpoint(), now());
        }
        if (change.persistentKeepalive() != null) {
            link.model.setPersistentKeepalive(change.persistentKeepalive(), now());
        }
    }

    private long now() {
        return network.time().now();
    }

    /// Connects the model of one peer to the network, and to the state that the agent reads.
    private final class Link implements WireGuardModel.Host<Endpoint> {
        private final MemoryHost host;
        private final PublicKey peer;
        private final WireGuardModel<Endpoint> model =
                new WireGuardModel<>(Crossing.BOTH_COMPLETE, network.random(), this);

        Link(MemoryHost host, PublicKey peer) {
            this.host = host;
            this.peer = peer;
        }

        @Override
        public void transmit(Endpoint to, Message message) {
            host.tunnel().count(peer, 0, message.size());
            PublicKey sender = host.tunnel().publicKey();
            send(
                    host,
                    () -> {
                        Arrival at = route(host, sender, peer, to);
                        Link back = at == null ? null : links.get(new Pair(at.host, sender));
                        if (back != null) {
                            back.receive(host, at.source, message);
                        }
                    });
        }

        private void receive(MemoryHost sender, Endpoint source, Message message) {
            // A wrong preshared key is noticed only in the response.
            boolean authentic =
                    message.type() != Type.RESPONSE || host.tunnel().agreesWith(sender.tunnel());
            if (authentic && model.receive(source, message, now())) {
                host.tunnel().count(peer, message.size(), 0);
                host.tunnel()
                        .roam(peer, model.endpoint(), model.lastHandshake(MemoryNetwork.START));
            }
        }

        @Override
        public void wakeAt(long nanos) {
            network.time().at(nanos, () -> model.onTimer(now()));
        }
    }
}
