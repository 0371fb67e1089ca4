// SPDX-License-Identifier: Apache-2.0
package warren.agent.peer;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import warren.agent.host.Deadlines;
import warren.agent.kernel.HostNetwork;
import warren.agent.map.TunnelHealth;
import warren.agent.peer.TunnelCheck.Reply;
import warren.agent.peer.TunnelCheck.Round;
import warren.cluster.probe.Probe;

/// Runs the [TunnelCheck]s of all peers, within limits that do not depend on the cluster's size.
/// Confined to the `paths` loop.
final class TunnelChecker {
    /// The pause between checks of a busy or failing peer.
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /// With many such peers, each adds this much to the pause: ten checks a second at most.
    private static final long SHARE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /// All idle peers together get one check in this time.
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /// Trials and entry points are exempt, because other traffic waits for their results. A check
    /// that waits for its budget does not count.
    private static final int MAX_RUNNING = 32;

    /// How long an alert, sent or received, keeps [#isAlerted] true.
    private static final long ALERT_NANOS = TimeUnit.SECONDS.toNanos(10);

    /// The same for a trial that has passed, and waits for the next observation of the tunnel.
    private static final long OBSERVATION_NANOS = TimeUnit.SECONDS.toNanos(2);

    private record Request(
            Peer peer, TunnelCheck check, Round round, Reply reply, long sentNanos) {}

    private final PathRequests requests;
    private final Runnable onTrouble;
    private final CheckBudget budget = new CheckBudget();

    private long roundNanos;
    private long idleNanos;
    private long alertedUntilNanos;
    private boolean working;

    /// @param onTrouble called while a running peer leaves large packets unanswered
    TunnelChecker(PathRequests requests, Runnable onTrouble, long nowNanos) {
        this.requests = requests;
        this.onTrouble = onTrouble;
        this.roundNanos = nowNanos;
        this.alertedUntilNanos = nowNanos;
        this.idleNanos = nowNanos + IDLE_NANOS;
    }

    /// Starts the checks that are due. All checks share their rounds, which saves wake-ups.
    void run(Collection<Peer> peers, long nowNanos) {
        peers.forEach(peer -> peer.health().update(peer.endpoints().alive(), nowNanos));
        if (roundNanos - nowNanos > 0) {
            return;
        }
        start(peers, nowNanos);
        List<Peer> running = new ArrayList<>();
        for (Peer peer : peers) {
            if (peer.health().check() != null && peer.path().pending() == null) {
                running.add(peer);
            }
        }
        working = !running.isEmpty();
        if (!working) {
            return;
        }
        roundNanos = nowNanos + TunnelCheck.ROUND_NANOS;
        budget.update(peers, nowNanos);
        running.sort(CheckBudget.order(nowNanos));
        running.forEach(peer -> advance(peer, nowNanos));
    }

    private void start(Collection<Peer> peers, long nowNanos) {
        List<Peer> waiting = new ArrayList<>();
        int running = 0;
        int regular = 0;
        for (Peer peer : peers) {
            PeerHealth.Need need = peer.checkNeed(nowNanos);
            regular += need == PeerHealth.Need.REGULAR ? 1 : 0;
            if (peer.health().check() != null) {
                running += peer.health().isHeldBack(nowNanos) ? 0 : 1;
            } else if (need != PeerHealth.Need.NONE) {
                waiting.add(peer);
            }
        }
        // After a partition, hundreds of lost members must not delay the checks of live ones.
        waiting.sort(
                Comparator.comparing((Peer peer) -> !peer.endpoints().alive())
                        .thenComparingLong(peer -> peer.health().endedNanos() - nowNanos));
        long pauseNanos = Math.max(PAUSE_NANOS, regular * SHARE_NANOS);
        for (Peer peer : waiting) {
            boolean exempt = peer.path().isOnTrial() || peer.endpoints().entryPoint();
            int limit = peer.endpoints().alive() ? MAX_RUNNING : MAX_RUNNING / 2;
            if ((exempt || running < limit)
                    && takeTurn(peer, exempt ? PAUSE_NANOS : pauseNanos, nowNanos)) {
                peer.health().start(nowNanos);
                running++;
            }
        }
    }

    private boolean takeTurn(Peer peer, long pauseNanos, long nowNanos) {
        PeerHealth.Need need = peer.checkNeed(nowNanos);
        if (need == PeerHealth.Need.OCCASIONAL && idleNanos - nowNanos <= 0) {
            idleNanos = nowNanos + IDLE_NANOS;
            return true;
        }
        return need == PeerHealth.Need.NOW
                || (need == PeerHealth.Need.REGULAR
                        && nowNanos - peer.health().endedNanos() >= pauseNanos);
    }

    /// A trial may interrupt traffic for as long as it runs, so it waits for no budget. Its rounds
    /// do follow late replies, or it would always fail on a congested path.
    private void advance(Peer peer, long nowNanos) {
        TunnelCheck check = Objects.requireNonNull(peer.health().check());
        if (!peer.health().pace().tick(check, nowNanos)) {
            return;
        }
        TunnelHealth failure = check.failure();
        if (failure != null) {
            peer.health().failed(failure, nowNanos);
            return;
        }
        Round round = peer.path().isOnTrial() ? check.plan() : budget.take(peer, check, nowNanos);
        if (round != null) {
            send(peer, check, round, nowNanos);
        }
    }

    private void send(Peer peer, TunnelCheck check, Round round, long nowNanos) {
        if (check.suspicion() == TunnelHealth.SMALL_ONLY) {
            peer.narrowRelay();
        }
        check.roundSent();
        peer.health().pace().sent(round, nowNanos);
        for (int i = 0; i < round.large(); i++) {
            echo(new Request(peer, check, round, Reply.LARGE, nowNanos), peer.usefulSize());
        }
        if (!round.diagnoses()) {
            if (peer.hasNarrowRelay()) {
                requests.echo(
                        peer,
                        HostNetwork.MIN_MTU,
                        false,
                        (_, _) -> {
                            peer.widenRelay();
                            return true;
                        });
            }
            return;
        }
        echo(new Request(peer, check, round, Reply.SMALL, nowNanos), 0);
        Request probe = new Request(peer, check, round, Reply.PROBE, nowNanos);
        requests.probeCurrent(
                peer,
                round.isLate() ? ProbeLengths.ALERT : Probe.LENGTH,
                (reply, atNanos) -> probeAnswered(probe, reply, atNanos));
    }

    private void echo(Request request, int size) {
        requests.echo(
                request.peer,
                size,
                request.round.toAgent(),
                (_, nowNanos) -> answered(request, nowNanos));
    }

    /// Handles the peer's [ProbeLengths#ALERT]. The large packet shows the peer whether this
    /// direction works, and starts a handshake if this node has lost the session.
    void alerted(Peer peer, long nowNanos) {
        alertedUntilNanos = nowNanos + ALERT_NANOS;
        peer.health().request();
        requests.echo(peer, peer.usefulSize(), false, (_, _) -> false);
    }

    /// Whether a check at either end of a path needs the tunnel's current counters and endpoints.
    boolean isAlerted(long nowNanos) {
        return alertedUntilNanos - nowNanos > 0;
    }

    private boolean probeAnswered(Request request, Probe reply, long nowNanos) {
        if (request.round.isLate()) {
            alertedUntilNanos = nowNanos + ALERT_NANOS;
            request.check.packetsCross(
                    reply.size() == ProbeLengths.RECEIVING
                            && request.peer.path().activity().isReceiving(nowNanos));
        }
        return answered(request, nowNanos);
    }

    /// Returns whether the check has passed.
    private boolean answered(Request request, long nowNanos) {
        PeerHealth health = request.peer.health();
        health.pace().replied(nowNanos - request.sentNanos);
        health.update(request.peer.endpoints().alive(), nowNanos);
        if (!request.check.equals(health.check())) {
            return false;
        }
        boolean passed = request.check.answered(request.round, request.reply);
        if (passed) {
            health.passed(nowNanos);
            if (request.peer.path().awaitsObservation()) {
                alertedUntilNanos =
                        Deadlines.later(alertedUntilNanos, nowNanos + OBSERVATION_NANOS);
            }
        } else if (request.round.isLate()) {
            onTrouble.run();
        }
        return passed;
    }

    /// When [#run] has a round to send, or `otherwise` if that is earlier.
    long dueNanos(long otherwise) {
        return working ? Deadlines.earlier(roundNanos, otherwise) : otherwise;
    }
}
