// SPDX-License-Identifier: Apache-2.0
package warren.agent.peer;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import warren.agent.kernel.VxlanDevice;
import warren.agent.map.TunnelHealth;
import warren.agent.peer.TunnelCheck.Reply;
import warren.agent.peer.TunnelCheck.Round;
import warren.net.Endpoint;
import warren.net.IpAddress;

/// Decides whether container traffic to one peer uses VXLAN. Pure: time is a parameter.
///
/// Probes to the peer's VXLAN port open the path. It stays open while it passes its [TunnelCheck]s,
/// which ping the peer's own overlay address and so take the same route as container traffic. Some
/// hosts drop such pings even when they arrive by WireGuard. Their checks use probes instead.
final class VxlanPath {

    /// An attempt needs this many replies in a row, which a path with heavy loss does not deliver.
    private static final int PROBES = 8;

    /// After this many pings through WireGuard without a reply, one per step, the peer is taken to
    /// drop pings. That outlasts a failing check of the peer, during which its replies go by VXLAN
    /// and may be lost.
    static final int PINGS = 10;

    /// Each `onReply` takes the time of the reply.
    interface Outbox {
        void probe(Endpoint to, Consumer<PathTime> onReply);

        /// @param large whether the packet is as large as those that containers may send
        void ping(IpAddress to, boolean large, Consumer<PathTime> onReply);

        /// Asks the peer's agent for the peer's own addresses in the overlay network.
        void askAddresses(Consumer<IpAddress> onEach);

        /// Sends a [ProbeLengths#ALERT].
        void alert();
    }

    private final Endpoint endpoint;
    private final FailedEndpoints failed = new FailedEndpoints();

    private boolean open;
    private boolean routed;
    private @Nullable TunnelCheck check;
    private boolean trial;

    /// The peer's overlay addresses that answer pings. Many firewalls treat IPv4 and IPv6
    /// differently, so checks alternate between them.
    private final List<IpAddress> pinged = new ArrayList<>();

    /// How many more pings may test that while the path is closed.
    private int pingsLeft = PINGS;

    private boolean requested;
    private boolean peerRetries;
    private boolean changed;
    private PathTime dueAt;
    private PathTime testedAt;

    /// When the path last worked. Any time in which no probe may be sent counts too.
    private PathTime workedAt;

    VxlanPath(IpAddress address, PathTime startedAt) {
        this.endpoint = Endpoint.of(address, VxlanDevice.PORT);
        this.dueAt = startedAt;
        this.testedAt = startedAt;
        this.workedAt = startedAt;
    }

    IpAddress address() {
        return endpoint.address();
    }

    boolean isOpen() {
        return open;
    }

    boolean isBlocked(PathTime now) {
        return failed.confirmed(now) != null || (!open && hasTimedOut(now));
    }

    private boolean hasTimedOut(PathTime now) {
        return now.since(workedAt) > Timings.VXLAN_BLOCKED;
    }

    /// When the last check or attempt began, or was requested.
    PathTime testedAt() {
        return testedAt;
    }

    /// Asks for a check if the path is open, and otherwise for an attempt to open it.
    void request(PathTime now) {
        requested = check == null;
        testedAt = now;
    }

    /// Notes the peer's probe to this node's VXLAN port, and joins the peer's retry. Both
    /// directions must be open at once where a strict reverse path filter drops the pings
    /// otherwise.
    void probed(PathTime now) {
        if (!open && failed.mayTry(endpoint, true, now)) {
            peerRetries = true;
            requested = true;
        }
    }

    /// Notes whether the kernel's routes to the peer use VXLAN. Until they do, a check would test
    /// WireGuard.
    void setRouted(boolean nowRouted) {
        routed = nowRouted;
    }

    /// Whether the path has failed or recovered since the last call.
    boolean takeChange() {
        boolean before = changed;
        changed = false;
        return before;
    }

    /// Sends one round, and returns whether another round should follow soon.
    ///
    /// @param tunnelWorks whether WireGuard reaches the peer and its agent
    boolean run(Outbox outbox, boolean tunnelWorks, PathTime now) {
        if (open && check == null && requested && routed) {
            requested = false;
            trial = tunnelWorks && failed.contains(endpoint);
            check = new TunnelCheck(trial, false, !pinged.isEmpty());
        }
        if (check != null) {
            advance(check, outbox, now);
            return true;
        }
        return open ? requested && routed : tryToOpen(outbox, tunnelWorks, now);
    }

    private boolean tryToOpen(Outbox outbox, boolean tunnelWorks, PathTime now) {
        boolean _ = failed.takeRetry(now);
        boolean due = now.hasReached(dueAt);
        boolean pinging = pingsLeft > 0 && tunnelWorks;
        if (pinging && due) {
            dueAt = now.plus(Timings.VXLAN_ATTEMPT);
            if (--pingsLeft == 0) {
                pinged.clear();
            }
            testPings(outbox);
        }
        boolean undecided = pinging || (pingsLeft > 0 && pinged.isEmpty());
        if (undecided || !failed.mayTry(endpoint, peerRetries || !tunnelWorks, now)) {
            workedAt = now;
            return pinging;
        }
        boolean wanted = requested || !hasTimedOut(now);
        if (wanted && due) {
            requested = false;
            dueAt = now.plus(Timings.VXLAN_ATTEMPT);
            sendProbes(outbox, PROBES);
        }
        return wanted;
    }

    /// Finds out whether the peer answers pings to its overlay address.
    private void testPings(Outbox outbox) {
        outbox.askAddresses(
                address -> outbox.ping(address, false, now -> pingAnswered(address, now)));
    }

    private void pingAnswered(IpAddress address, PathTime now) {
        if (pingsLeft > 0) {
            pingsLeft = 0;
            dueAt = now;
            pinged.clear();
        }
        if (!pinged.contains(address)) {
            pinged.add(address);
        }
    }

    private void sendProbes(Outbox outbox, int count) {
        outbox.probe(
                endpoint,
                now -> {
                    if (count > 1) {
                        sendProbes(outbox, count - 1);
                    } else if (!open) {
                        changed |= hasTimedOut(now);
                        workedAt = now;
                        open = true;
                        requested = true;
                    }
                });
    }

    private void advance(TunnelCheck running, Outbox outbox, PathTime now) {
        TunnelHealth failure = running.failure();
        if (failure != null) {
            close(failure, now);
            return;
        }
        Round round = running.plan();
        running.roundSent();
        IpAddress address = pinged.isEmpty() ? null : pinged.get(round.number() % pinged.size());
        for (int i = 0; i < round.large(); i++) {
            if (address == null) {
                outbox.probe(endpoint, onReply(running, round, Reply.LARGE));
            } else {
                outbox.ping(address, true, onReply(running, round, Reply.LARGE));
            }
        }
        if (address == null && !round.diagnoses()) {
            testPings(outbox);
        } else if (address != null && round.diagnoses()) {
            outbox.ping(address, false, onReply(running, round, Reply.SMALL));
            outbox.probe(endpoint, onReply(running, round, Reply.PROBE));
        }
        if (round.isLate()) {
            outbox.alert();
        }
    }

    private Consumer<PathTime> onReply(TunnelCheck running, Round round, Reply reply) {
        return now -> {
            if (running.equals(check) && running.answered(round, reply)) {
                check = null;
                workedAt = now;
                failed.passed(endpoint);
            }
        };
    }

    /// Only a fault that probes cannot detect needs a backoff.
    private void close(TunnelHealth reason, PathTime now) {
        if (reason == TunnelHealth.FILTERED || reason == TunnelHealth.SMALL_ONLY) {
            failed.failed(endpoint, reason, trial, now);
        }
        changed |= !trial;
        open = false;
        check = null;
        pingsLeft = PINGS; // the peer may have a new address or firewall
        peerRetries = false;
    }
}
