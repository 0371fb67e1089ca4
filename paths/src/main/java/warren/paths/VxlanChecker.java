// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import warren.net.Endpoint;
import warren.net.IpAddress;

/// Runs the [VxlanPath]s of all peers.
///
/// VXLAN has no counters per peer, so busy and idle peers take turns at one constant rate. A fault
/// near this node affects all peers, so when one path fails or recovers, all others are tested.
final class VxlanChecker {
    private final PathRequests requests;

    private PathTime roundAt;
    private PathTime turnAt;
    private boolean hasPaths;
    private boolean working;

    VxlanChecker(PathRequests requests, PathTime now) {
        this.requests = requests;
        this.roundAt = now;
        this.turnAt = now;
    }

    void run(Collection<Peer> all, PathTime now) {
        if (now.isBefore(roundAt)) {
            working = true; // an event may have requested a check
            return;
        }
        List<Peer> peers = all.stream().filter(peer -> peer.vxlan() != null).toList();
        request(peers, now);
        hasPaths = !peers.isEmpty();
        working = false;
        for (Peer peer : peers) {
            boolean tunnelWorks = peer.endpoints().alive() && !peer.health().health().isFailure();
            working |= path(peer).run(new Sender(peer), tunnelWorks, now);
        }
        if (working) {
            roundAt = now.plus(Timings.CHECK_ROUND);
        }
    }

    private void request(List<Peer> peers, PathTime now) {
        boolean changed = false;
        VxlanPath next = null;
        for (Peer peer : peers) {
            VxlanPath path = path(peer);
            changed |= path.takeChange();
            if (peer.endpoints().alive()
                    && (next == null || path.testedAt().isBefore(next.testedAt()))) {
                next = path;
            }
        }
        if (changed) {
            peers.forEach(peer -> path(peer).request(now));
        }
        if (now.hasReached(turnAt)) {
            turnAt = now.plus(Timings.VXLAN_TURN);
            if (next != null && now.since(next.testedAt()) >= Timings.CHECK_PAUSE) {
                next.request(now);
            }
        }
    }

    private static VxlanPath path(Peer peer) {
        return Objects.requireNonNull(peer.vxlan());
    }

    /// When [#run] has something to do, or `otherwise` if that is earlier.
    PathTime dueAt(PathTime otherwise) {
        if (working) {
            return PathTime.earlier(roundAt, otherwise);
        }
        return hasPaths ? PathTime.earlier(turnAt, otherwise) : otherwise;
    }

    private final class Sender implements VxlanPath.Outbox {
        private final Peer peer;

        Sender(Peer peer) {
            this.peer = peer;
        }

        @Override
        public void probe(Endpoint to, Consumer<PathTime> onReply) {
            VxlanPath path = path(peer);
            requests.probe(
                    peer,
                    to,
                    ProbeLengths.VXLAN,
                    (reply, now) -> {
                        boolean wasOpen = path.isOpen();
                        // VXLAN does not work through a NAT.
                        if (peer.seesOwnAddress(Objects.requireNonNull(reply.seen()))) {
                            onReply.accept(now);
                        }
                        return path.isOpen() && !wasOpen;
                    });
        }

        @Override
        public void ping(IpAddress to, boolean large, Consumer<PathTime> onReply) {
            requests.ping(
                    to,
                    large ? peer.selected().mtu() : 0,
                    (_, now) -> {
                        onReply.accept(now);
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
