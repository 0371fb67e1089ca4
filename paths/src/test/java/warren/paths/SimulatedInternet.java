// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.port.FixedPorts;

/// Carries datagrams between NATs, on virtual time. Confined to one thread.
final class SimulatedInternet {
    private static final long DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /// The length of the IPv4 and UDP headers.
    private static final int HEADERS = 28;

    private record Event(long atNanos, long number, Runnable what) implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            return atNanos == other.atNanos
                    ? Long.compare(number, other.number)
                    : Long.compare(atNanos, other.atNanos);
        }
    }

    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private final List<SimulatedPaths> nodes = new ArrayList<>();
    private final Map<IpAddress, SimulatedPaths> byAddress = new HashMap<>();
    private final Set<List<SimulatedPaths>> evictions = new HashSet<>();
    private final Random random;
    private long numbers;
    private long nowNanos;
    private long probeBytes;
    private BiPredicate<SimulatedPaths, IpAddress> blocked = (_, _) -> false;

    /// Decides about each UDP datagram.
    interface Filter {
        boolean drops(IpAddress from, IpAddress to, boolean wireguard, int size);
    }

    private Filter filter = (_, _, _, _) -> false;

    private BiPredicate<IpAddress, IpAddress> closedRelayPort = (_, _) -> false;
    private boolean seesThroughDisguises;
    private final Map<IpAddress, Long> linkDelays = new HashMap<>();

    SimulatedInternet() {
        this(new Random(Long.getLong("warren.seed", 1)));
    }

    SimulatedInternet(Random random) {
        this.random = random;
    }

    Random random() {
        return random;
    }

    /// A random delay below this bound.
    long jitter(long boundNanos) {
        return random.nextLong(boundNanos);
    }

    /// Makes the filter tell disguised probes from WireGuard's own packets.
    void seeThroughDisguises() {
        seesThroughDisguises = true;
    }

    /// Delays all packets from and to a node.
    void delay(SimulatedPaths node, long nanos) {
        linkDelays.put(node.router().address(), nanos);
    }

    long extraDelayNanos(IpAddress from, IpAddress to) {
        return linkDelays.getOrDefault(from, 0L) + linkDelays.getOrDefault(to, 0L);
    }

    void filter(Filter next) {
        filter = next;
    }

    /// Drops the datagrams from or to a relay's port, for these sources and destinations.
    void closeRelayPort(BiPredicate<IpAddress, IpAddress> between) {
        closedRelayPort = between;
    }

    boolean dropsAtRelayPort(Endpoint from, Endpoint to) {
        return (from.port() == FixedPorts.RELAY || to.port() == FixedPorts.RELAY)
                && closedRelayPort.test(from.address(), to.address());
    }

    List<SimulatedPaths> nodes() {
        return List.copyOf(nodes);
    }

    SimulatedPaths node(long number) {
        return nodes.get((int) number - 1);
    }

    /// What the records of all other nodes say.
    List<PeerEndpoints> others(SimulatedPaths self) {
        return nodes.stream()
                .filter(node -> node != self && !evictions.contains(List.of(self, node)))
                .map(SimulatedPaths::reach)
                .toList();
    }

    /// Tells one node that another, which keeps running, is no longer a member.
    void announceEviction(SimulatedPaths to, SimulatedPaths evicted) {
        evictions.add(List.of(to, evicted));
    }

    /// Drops packets to a node from an address.
    void block(BiPredicate<SimulatedPaths, IpAddress> what) {
        blocked = what;
    }

    /// Adds a node whose timers run in step with those of the others.
    SimulatedPaths add(SimulatedNat nat) {
        return add(nat, TimeUnit.MILLISECONDS.toNanos(nodes.size() + 1));
    }

    /// Adds a node that starts at a random time within the next second.
    SimulatedPaths addAtRandom(SimulatedNat nat) {
        return add(nat, nowNanos + jitter(TimeUnit.SECONDS.toNanos(1)));
    }

    private SimulatedPaths add(SimulatedNat nat, long startNanos) {
        int number = nodes.size() + 1;
        IpAddress address = IpAddress.v4(198 << 24 | 18 << 16 | number);
        SimulatedPaths node = new SimulatedPaths(this, number, nat, address);
        nodes.add(node);
        byAddress.put(address, node);
        node.start(startNanos);
        return node;
    }

    PathTime now() {
        return new PathTime(nowNanos);
    }

    long nowNanos() {
        return nowNanos;
    }

    void at(long atNanos, Runnable what) {
        events.add(new Event(Math.max(atNanos, nowNanos), numbers++, what));
    }

    void pass(long nanos) {
        long end = nowNanos + nanos;
        while (!events.isEmpty() && events.element().atNanos() <= end) {
            Event event = events.remove();
            nowNanos = event.atNanos();
            event.what().run();
        }
        nowNanos = end;
    }

    /// Sends a probe, whose bytes count.
    void probe(Endpoint from, Endpoint to, int length, Consumer<SimulatedPaths> receive) {
        probeBytes += HEADERS + length;
        boolean likeWireguard = DisguisedProbe.hasLength(length) && !seesThroughDisguises;
        if (!filter.drops(from.address(), to.address(), likeWireguard, length)) {
            send(from, to, receive);
        }
    }

    void sendTunnelPacket(Endpoint from, Endpoint to, int size, Consumer<SimulatedPaths> receive) {
        if (!filter.drops(from.address(), to.address(), true, size)) {
            send(from, to, receive);
        }
    }

    long probeBytes() {
        return probeBytes;
    }

    /// @param from as the receiver sees it
    /// @param receive what the node at `to` does, if its NAT lets the datagram in
    private void send(Endpoint from, Endpoint to, Consumer<SimulatedPaths> receive) {
        SimulatedPaths node = byAddress.get(to.address());
        if (node != null && !dropsAtRelayPort(from, to)) {
            at(
                    nowNanos + DELAY_NANOS + extraDelayNanos(from.address(), to.address()),
                    () -> {
                        if (!blocked.test(node, from.address()) && node.router().admits(from, to)) {
                            receive.accept(node);
                        }
                    });
        }
    }
}
