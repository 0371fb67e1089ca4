// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.host;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.kernel.VxlanInterface;
import warren.cluster.node.ClusterId;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.RecordJudge;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.IpPrefix;
import warren.net.PublicKey;
import warren.tunnel.relay.RelayOptions;

/// Machines on one LAN, on virtual time, in one thread. A packet passes through the tunnel only if
/// the devices at both ends have the right peers, keys, allowed IPs and endpoints.
public final class MemoryNetwork {
    private static final IpPrefix LAN = IpPrefix.parse("192.168.0.0/16");
    static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

    /// The age at which a session is renewed: whitepaper section 6.1.
    private static final Duration REKEY_AFTER = Duration.ofMinutes(2);

    private static final long DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final int HEADERS = 80;

    /// The IPv4 and UDP headers.
    private static final int PROBE_HEADERS = 28;

    private final VirtualTime time = new VirtualTime();
    private final Random random;
    private final Map<IpAddress, MemoryHost> hosts = new HashMap<>();
    private final Map<NodeRecord, Boolean> verified = new HashMap<>();
    private BiPredicate<MemoryHost, MemoryHost> connected = (_, _) -> true;
    private BiPredicate<MemoryHost, MemoryHost> congested = (_, _) -> false;
    private @Nullable Bottleneck bottleneck;
    private @Nullable MemoryHost saturated;
    private int mtu = 1500;
    private @Nullable MemoryHost vxlanBlocked;
    private @Nullable MemoryInternet internet;
    private boolean tcpBlocked;
    private Duration extraRoundTrip = Duration.ZERO;
    private long pauseEndNanos = time.now();
    private int largestTunnelPacket = Integer.MAX_VALUE;

    public MemoryNetwork(long seed) {
        this.random = new Random(seed);
    }

    /// Gives each machine that is added from now on a link of its own.
    public MemoryInternet useInternet() {
        internet = new MemoryInternet(this);
        return internet;
    }

    /// Adds a machine to the LAN.
    public MemoryHost add() {
        int number = hosts.size() + 1;
        IpAddress address = IpAddress.parse("192.168." + number / 250 + "." + (1 + number % 250));
        IpPrefix link = internet == null ? LAN : IpPrefix.of(address);
        MemoryHost host = new MemoryHost(this, address, link);
        hosts.put(address, host);
        return host;
    }

    /// Advances the time of all machines.
    public void pass(Duration length) {
        time.pass(length.toNanos());
    }

    /// Runs an action later, also while an agent blocks the test's thread.
    public void after(Duration delay, Runnable action) {
        time.at(time.now() + delay.toNanos(), action);
    }

    /// Sets which machines can reach each other.
    public void connect(BiPredicate<MemoryHost, MemoryHost> rule) {
        connected = rule;
    }

    /// Sends the tunnel packets and probes between some machines of the LAN through one queue.
    public void congest(Bottleneck queue, BiPredicate<MemoryHost, MemoryHost> rule) {
        bottleneck = queue;
        congested = rule;
    }

    /// Imitates transfers that keep a host's link full in both directions, or ends that with null.
    public void saturate(@Nullable MemoryHost host) {
        saturated = host;
    }

    /// Lengthens the round trip of tunnel packets, probes and pings on the LAN.
    public void slowDown(Duration roundTrip) {
        extraRoundTrip = roundTrip;
    }

    /// Holds back the tunnel packets and probes of a [slow][#slowDown] LAN, but loses none.
    public void pause(Duration length) {
        pauseEndNanos = time.now() + length.toNanos();
    }

    private long heldNanos() {
        return Math.max(0, pauseEndNanos - time.now());
    }

    /// Waits for the reply to a ping, and returns whether it arrives in time.
    boolean awaitReply(MemoryHost from, IpAddress to, Supplier<Duration> timeout) {
        if (extraRoundTrip.isZero() || from.answersPingTo(to)) {
            return true;
        }
        Duration needed = extraRoundTrip.plusNanos(heldNanos());
        Duration waited = Duration.ZERO;
        for (Duration limit = timeout.get(); waited.compareTo(limit) < 0; limit = timeout.get()) {
            Duration until = Collections.min(List.of(needed, limit, waited.plusMillis(100)));
            pass(until.minus(waited));
            waited = until;
            if (waited.equals(needed)) {
                return true;
            }
        }
        return false;
    }

    private void transmit(MemoryHost from, MemoryHost to, Runnable arrival) {
        if (congested.test(from, to)) {
            bottleneck.send(arrival);
        } else if (from == saturated || to == saturated) {
            if (random().nextInt(100) >= 7) { // with a queue of up to 2 s, 87% of pings pass
                time.at(time.now() + random().nextLong(1_500_000_000, 2_000_000_000), arrival);
            }
        } else {
            time.at(time.now() + heldNanos() + DELAY_NANOS + extraRoundTrip.toNanos() / 2, arrival);
        }
    }

    /// Sets the path MTU between the machines, without changing the MTU of their links.
    public void narrow(int to) {
        mtu = to;
    }

    /// Drops larger packets of all tunnels, but no probes. With 0, handshakes fail too.
    public void filterTunnels(int largest) {
        largestTunnelPacket = largest;
    }

    /// Blocks TCP on the underlay, so that the join exchange cannot repair anything.
    public void blockTcp() {
        tcpBlocked = true;
    }

    boolean isConnected(MemoryHost from, MemoryHost to) {
        return connected.test(from, to);
    }

    VirtualTime time() {
        return time;
    }

    Instant instant() {
        return START.plusNanos(time.now());
    }

    Random random() {
        return random;
    }

    /// A verifier that all machines share, so that each record is verified only once.
    RecordJudge recordVerifier(ClusterId cluster) {
        return new RecordJudge(cluster) {
            @Override
            public boolean isGenuine(NodeRecord record) {
                return verified.computeIfAbsent(record, super::isGenuine);
            }
        };
    }

    /// Sends a packet through the tunnel. It is lost if the tunnel has no path to `to`.
    ///
    /// @param arrival runs on the receiving machine
    void carry(MemoryHost from, IpAddress to, int bytes, Consumer<MemoryHost> arrival) {
        if (internet != null) {
            internet.carry(from, to, bytes, arrival);
            return;
        }
        MemoryHost target = tunnelled(from, to);
        if (target != null) {
            PublicKey sender = key(from);
            from.tunnel().count(key(target), 0, bytes + HEADERS);
            transmit(
                    from,
                    target,
                    () -> {
                        if (target.tunnel().lastHandshake(sender) != null && passes(bytes)) {
                            target.tunnel().count(sender, bytes + HEADERS, 0);
                            arrival.accept(target);
                        }
                    });
        }
    }

    boolean passes(int tunnelPacketBytes) {
        return tunnelPacketBytes <= largestTunnelPacket;
    }

    /// Pings a node address, which the kernel answers even without an agent.
    void ping(MemoryHost from, IpAddress to, int size, Runnable onReply) {
        IpAddress source;
        try {
            source = from.nodeAddress();
        } catch (IOException _) {
            return;
        }
        carry(from, to, size, target -> carry(target, source, size, _ -> onReply.run()));
    }

    /// Delivers a path probe unless it is too large.
    ///
    /// @param relay whether the sender is its host's relay
    void probe(MemoryHost from, boolean relay, Endpoint to, byte[] payload) {
        if (internet != null) {
            internet.probe(from, relay, to, payload);
            return;
        }
        MemoryHost target = hosts.get(to.address());
        boolean atRelay = to.port() == RelayOptions.PORT;
        if (target != null
                && (atRelay
                        || to.port() == target.tunnel().listenPort()
                        || (to.port() == VxlanInterface.PORT && target != vxlanBlocked))
                && connected.test(from, target)
                && payload.length + PROBE_HEADERS <= mtu) {
            int port = relay ? RelayOptions.PORT : from.tunnel().listenPort();
            Endpoint source = Endpoint.of(from.address(), port);
            transmit(from, target, () -> target.receiveProbe(source, atRelay, payload));
        }
    }

    /// The machine that receives a packet sent into the tunnel; null if the packet is lost.
    private @Nullable MemoryHost tunnelled(MemoryHost from, IpAddress to) {
        PublicKey peer = from.tunnel().route(to);
        Endpoint endpoint = peer == null ? null : from.tunnel().endpoint(peer);
        if (peer == null || endpoint == null) {
            return null;
        }
        MemoryHost target = hosts.get(endpoint.address());
        boolean reaches =
                target != null
                        && largestTunnelPacket > 0
                        && connected.test(from, target)
                        && endpoint.port() == target.tunnel().listenPort()
                        && peer.equals(target.tunnel().publicKey());
        if (target == null || !reaches || !haveSession(from, target)) {
            from.tunnel().send(peer);
            return null;
        }
        return target;
    }

    /// Whether the two machines have a session. On the LAN, starts or renews it at once.
    private boolean haveSession(MemoryHost from, MemoryHost to) {
        if (internet != null) {
            return internet.hasSession(from, key(to)) && internet.hasSession(to, key(from));
        }
        Instant mine = from.tunnel().lastHandshake(key(to));
        Instant theirs = to.tunnel().lastHandshake(key(from));
        boolean young =
                mine != null
                        && theirs != null
                        && Duration.between(mine, from.instant()).compareTo(REKEY_AFTER) < 0;
        if (young) {
            return true;
        }
        if (!connected.test(to, from) || !from.tunnel().agreesWith(to.tunnel())) {
            return false;
        }
        shake(from, to);
        shake(to, from);
        return true;
    }

    private static void shake(MemoryHost one, MemoryHost other) {
        Endpoint endpoint = Endpoint.of(other.address(), other.tunnel().listenPort());
        one.tunnel().roam(key(other), endpoint, one.instant());
    }

    private static PublicKey key(MemoryHost host) {
        return Objects.requireNonNull(host.tunnel().publicKey());
    }

    /// The machine on which a packet reaches its destination; null if the packet is dropped. See
    /// [MemoryNamespaces#admits] for the parameters.
    @Nullable MemoryHost deliver(
            MemoryHost from, @Nullable IpAddress source, IpAddress to, int port) {
        String link = from.kernel().route(to);
        MemoryHost target = from.tunnel().interfaceName().equals(link) ? tunnelled(from, to) : from;
        if (target == null) {
            return null;
        }
        boolean arrives = target.has(to) || target.hosts(to);
        return arrives && target.namespaces().admits(from, source, to, port) ? target : null;
    }

    /// The link on which the receiving host forwards a packet between containers; null if the
    /// packet is lost before.
    ///
    /// @param source address of a container on `from`
    /// @param destination address of a container on another host
    public @Nullable String route(MemoryHost from, IpAddress source, IpAddress destination) {
        String tunnel = from.tunnel().interfaceName();
        MemoryHost target =
                tunnel.equals(from.kernel().route(destination))
                        ? tunnelled(from, destination)
                        : null;
        return target == null || !key(from).equals(target.tunnel().route(source))
                ? null
                : target.kernel().route(destination);
    }

    /// Connects on the underlay, or through the tunnel if `to` is a node address.
    JoinConnection dial(MemoryHost from, IpAddress to, boolean https) throws IOException {
        MemoryHost target = hosts.get(to);
        if (passesTcp(from, target, https)) {
            return target.accept(from.address());
        }
        MemoryHost inside = target == null ? tunnelled(from, to) : null;
        if (inside == null && target == null) {
            inside = tunnelledThroughNat(from, to);
        }
        if (inside == null) {
            throw new IOException("Connect timed out");
        }
        return inside.accept(from.nodeAddress());
    }

    /// A peer whose endpoint is that of its NAT or relay; null unless the two have a session.
    private @Nullable MemoryHost tunnelledThroughNat(MemoryHost from, IpAddress to) {
        PublicKey peer = from.tunnel().route(to);
        return internet == null || peer == null
                ? null
                : hosts.values().stream()
                        .filter(
                                it ->
                                        peer.equals(it.tunnel().publicKey())
                                                && connected.test(from, it)
                                                && connected.test(it, from)
                                                && haveSession(from, it))
                        .findFirst()
                        .orElse(null);
    }

    /// The machine that a TCP connection on the underlay reaches.
    MemoryHost reach(MemoryHost from, IpAddress to) throws IOException {
        if (!passesTcp(from, hosts.get(to), false)) {
            throw new IOException("Connect timed out");
        }
        return hosts.get(to);
    }

    private boolean passesTcp(MemoryHost from, @Nullable MemoryHost target, boolean https) {
        return target != null
                && connected.test(from, target)
                && connected.test(target, from)
                && (internet == null || internet.passesTcp(from, target, https))
                && !tcpBlocked;
    }

    /// Drops VXLAN probes to a machine, as its firewall might.
    public void blockVxlan(MemoryHost host) {
        vxlanBlocked = host;
    }
}
