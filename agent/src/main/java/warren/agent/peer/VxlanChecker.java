// SPDX-License-Identifier: Apache-2.0
package warren.agent.peer;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import warren.agent.host.Deadlines;
import warren.agent.host.ProbeSocket;
import warren.cluster.node.BoundedMap;
import warren.net.Endpoint;
import warren.net.IpAddress;

/// Runs the [VxlanPath]s of all peers. Confined to the `paths` loop.
///
/// VXLAN has no counters per peer, so busy and idle peers take turns at one constant rate. A fault
/// near this node affects all peers, so when one path fails or recovers, all others are tested.
final class VxlanChecker {
    /// The time between two turns.
    private static final long TURN_NANOS = TimeUnit.SECONDS.toNanos(2);

    /// The shortest time between two turns of the same peer.
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final int MAX_PENDING = 4096;

    private record PendingProbe(Peer peer, LongConsumer onReply) {}

    private final EchoOutbox echoes;
    private final PathFinder.Outbox probes;
    private final Map<Long, PendingProbe> pendingProbes = BoundedMap.byAge(MAX_PENDING);
    private final Map<Long, LongConsumer> pendingPings = BoundedMap.byAge(MAX_PENDING);
    private final Map<Long, Consumer<IpAddress>> pendingAddresses = BoundedMap.byAge(MAX_PENDING);

    private long roundNanos;
    private long turnNanos;
    private boolean hasPaths;
    private boolean working;

    VxlanChecker(EchoOutbox echoes, PathFinder.Outbox probes, long nowNanos) {
        this.echoes = echoes;
        this.probes = probes;
        this.roundNanos = nowNanos;
        this.turnNanos = nowNanos;
    }

    void run(Collection<Peer> all, long nowNanos) {
        if (roundNanos - nowNanos > 0) {
            working = true; // an event may have requested a check
            return;
        }
        List<Peer> peers = all.stream().filter(peer -> peer.vxlan() != null).toList();
        request(peers, nowNanos);
        hasPaths = !peers.isEmpty();
        working = false;
        for (Peer peer : peers) {
            boolean tunnelWorks = peer.endpoints().alive() && !peer.health().health().isFailure();
            working |= path(peer).run(new Sender(peer), tunnelWorks, nowNanos);
        }
        if (working) {
            roundNanos = nowNanos + TunnelCheck.ROUND_NANOS;
        }
    }

    private void request(List<Peer> peers, long nowNanos) {
        boolean changed = false;
        VxlanPath next = null;
        for (Peer peer : peers) {
            VxlanPath path = path(peer);
            changed |= path.takeChange();
            if (peer.endpoints().alive()
                    && (next == null || path.testedNanos() - next.testedNanos() < 0)) {
                next = path;
            }
        }
        if (changed) {
            peers.forEach(peer -> path(peer).request(nowNanos));
        }
        if (turnNanos - nowNanos <= 0) {
            turnNanos = nowNanos + TURN_NANOS;
            if (next != null && nowNanos - next.testedNanos() >= PAUSE_NANOS) {
                next.request(nowNanos);
            }
        }
    }

    private static VxlanPath path(Peer peer) {
        return Objects.requireNonNull(peer.vxlan());
    }

    /// Handles the reply to any echo request, and returns whether it was one of these.
    ///
    /// @param addresses see [EchoOutbox.Receiver]
    boolean echoed(long number, List<IpAddress> addresses, long nowNanos) {
        Consumer<IpAddress> asker = pendingAddresses.remove(number);
        if (asker != null) {
            addresses.forEach(asker);
        }
        LongConsumer pinger = pendingPings.remove(number);
        if (pinger != null) {
            pinger.accept(nowNanos);
        }
        return pinger != null;
    }

    /// Handles the reply to any probe, and returns whether it has opened the peer's path.
    boolean probeAnswered(Peer peer, long counter, long nowNanos) {
        PendingProbe probe = pendingProbes.get(counter);
        VxlanPath path = peer.vxlan();
        if (probe == null || path == null || !probe.peer.equals(peer)) {
            return false;
        }
        pendingProbes.remove(counter);
        boolean wasOpen = path.isOpen();
        probe.onReply.accept(nowNanos);
        return path.isOpen() && !wasOpen;
    }

    /// When [#run] has something to do, or `otherwise` if that is earlier.
    long dueNanos(long otherwise) {
        if (working) {
            return Deadlines.earlier(roundNanos, otherwise);
        }
        return hasPaths ? Deadlines.earlier(turnNanos, otherwise) : otherwise;
    }

    private final class Sender implements VxlanPath.Outbox {
        private final Peer peer;

        Sender(Peer peer) {
            this.peer = peer;
        }

        @Override
        public void probe(Endpoint to, LongConsumer onReply) {
            pendingProbes.put(
                    probes.send(peer, to, ProbeSocket.HOPS, ProbeLengths.VXLAN),
                    new PendingProbe(peer, onReply));
        }

        @Override
        public void ping(IpAddress to, boolean large, LongConsumer onReply) {
            pendingPings.put(echoes.ping(to, large ? peer.selected().mtu() : 0), onReply);
        }

        @Override
        public void askAddresses(Consumer<IpAddress> onEach) {
            pendingAddresses.put(echoes.echo(peer.id(), 0, true), onEach);
        }

        @Override
        public void alert() {
            peer.health().request();
            Endpoint at = peer.path().current();
            if (at != null && !peer.path().isRelayed()) { // a relay forwards no probes
                long _ = probes.send(peer, at, ProbeSocket.HOPS, ProbeLengths.ALERT);
            }
        }
    }
}
