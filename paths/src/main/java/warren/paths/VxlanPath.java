// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.port.FixedPorts;
import warren.paths.TunnelCheck.Reply;
import warren.paths.TunnelCheck.Round;
import warren.paths.VxlanState.Checking;
import warren.paths.VxlanState.Signal;

/// Decides whether container traffic to one peer uses VXLAN.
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

    private final Transitions transitions;

    /// Only [#apply] changes the state.
    private VxlanState state = new VxlanState.Closed();

    private boolean routed;

    /// The peer's overlay addresses that answer pings. Many firewalls treat IPv4 and IPv6
    /// differently, so checks alternate between them.
    private final List<IpAddress> pinged = new ArrayList<>();

    /// How many more pings may test that while the path is closed.
    private int pingsLeft = PINGS;

    private boolean requested;
    private boolean changed;
    private PathTime dueAt;
    private PathTime testedAt;

    /// When the path last worked. Any time in which no probe may be sent counts too.
    private PathTime workedAt;

    VxlanPath(IpAddress address, Transitions transitions, PathTime startedAt) {
        this.transitions = transitions;
        this.endpoint = Endpoint.of(address, FixedPorts.VXLAN);
        this.dueAt = startedAt;
        this.testedAt = startedAt;
        this.workedAt = startedAt;
    }

    private void apply(VxlanState.Event event) {
        VxlanState next = state.next(event);
        if (!next.equals(state)) {
            transitions.add(state, next, event);
            state = next;
        }
    }

    IpAddress address() {
        return endpoint.address();
    }

    boolean isOpen() {
        return state.isOpen();
    }

    boolean isBlocked(PathTime now) {
        return failed.confirmed(now) != null || (!isOpen() && hasTimedOut(now));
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
        requested = !(state instanceof Checking);
        testedAt = now;
    }

    /// Notes the peer's probe to this node's VXLAN port, and joins the peer's retry.
    void probed(PathTime now) {
        if (!isOpen() && failed.mayTry(endpoint, true, now)) {
            apply(Signal.PEER_PROBED);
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
        if (state instanceof VxlanState.Open && requested && routed) {
            requested = false;
            boolean trial = tunnelWorks && failed.contains(endpoint);
            var check = new TunnelCheck(trial, false, !pinged.isEmpty());
            apply(new VxlanState.CheckStarted(check, trial));
        }
        if (state instanceof Checking checking) {
            advance(checking, outbox, now);
            return true;
        }
        return !isOpen() && tryToOpen(outbox, tunnelWorks, now);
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
        boolean urgent = state instanceof VxlanState.Invited || !tunnelWorks;
        if (undecided || !failed.mayTry(endpoint, urgent, now)) {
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
                    } else if (!isOpen()) {
                        changed |= hasTimedOut(now);
                        workedAt = now;
                        apply(Signal.PORT_ANSWERED);
                        requested = true;
                    }
                });
    }

    private void advance(Checking checking, Outbox outbox, PathTime now) {
        TunnelCheck running = checking.check();
        TunnelHealth failure = running.failure();
        if (failure != null) {
            close(failure, checking.trial(), now);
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
            if (state instanceof Checking checking
                    && running.equals(checking.check())
                    && running.answered(round, reply)) {
                apply(Signal.CHECK_PASSED);
                workedAt = now;
                failed.passed(endpoint);
            }
        };
    }

    /// Only a fault that probes cannot detect needs a backoff.
    private void close(TunnelHealth reason, boolean trial, PathTime now) {
        if (reason == TunnelHealth.FILTERED || reason == TunnelHealth.SMALL_ONLY) {
            failed.failed(endpoint, reason, trial, now);
        }
        changed |= !trial;
        apply(Signal.CHECK_FAILED);
        pingsLeft = PINGS; // the peer may have a new address or firewall
    }
}
