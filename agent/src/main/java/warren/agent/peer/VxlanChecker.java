// SPDX-License-Identifier: Apache-2.0
package warren.agent.peer;

import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import warren.agent.host.Deadlines;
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

    private final PathRequests requests;

    private long roundNanos;
    private long turnNanos;
    private boolean hasPaths;
    private boolean working;

    VxlanChecker(PathRequests requests, long nowNanos) {
        this.requests = requests;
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
            VxlanPath path = path(peer);
            requests.probe(
                    peer,
                    to,
                    ProbeLengths.VXLAN,
                    (reply, nowNanos) -> {
                        boolean wasOpen = path.isOpen();
                        // VXLAN does not work through a NAT.
                        if (peer.seesOwnAddress(Objects.requireNonNull(reply.seen()))) {
                            onReply.accept(nowNanos);
                        }
                        return path.isOpen() && !wasOpen;
                    });
        }

        @Override
        public void ping(IpAddress to, boolean large, LongConsumer onReply) {
            requests.ping(
                    to,
                    large ? peer.selected().mtu() : 0,
                    (_, nowNanos) -> {
                        onReply.accept(nowNanos);
                        return true;
                    });
        }

        @Override
        public void askAddresses(Consumer<IpAddress> onEach) {
            requests.echo(
                    peer,
                    0,
                    true,
                    (addresses, _) -> {
                        addresses.forEach(onEach);
                        return false;
                    });
        }

        @Override
        public void alert() {
            peer.health().request();
            requests.probeCurrent(peer, ProbeLengths.ALERT, (_, _) -> false);
        }
    }
}
