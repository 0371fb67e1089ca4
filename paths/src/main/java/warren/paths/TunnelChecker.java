// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import warren.cluster.probe.Probe;
import warren.paths.TunnelCheck.Reply;
import warren.paths.TunnelCheck.Round;

/// Runs the [TunnelCheck]s of all peers, within limits that do not depend on the cluster's size.
final class TunnelChecker {
    /// Trials and entry points are exempt, because other traffic waits for their results. A check
    /// that waits for its budget does not count.
    private static final int MAX_RUNNING = 32;

    private record Request(
            Peer peer, TunnelCheck check, Round round, Reply reply, PathTime sentAt) {}

    private final PathRequests requests;
    private final Runnable onTrouble;
    private final CheckBudget budget = new CheckBudget();

    private PathTime roundAt;
    private PathTime idleAt;
    private PathTime alertedUntil;
    private boolean working;

    /// @param onTrouble called while a running peer leaves large packets unanswered
    TunnelChecker(PathRequests requests, Runnable onTrouble, PathTime now) {
        this.requests = requests;
        this.onTrouble = onTrouble;
        this.roundAt = now;
        this.alertedUntil = now;
        this.idleAt = now.plus(Timings.IDLE_CHECK);
    }

    /// Starts the checks that are due. All checks share their rounds, which saves wake-ups.
    void run(Collection<Peer> peers, PathTime now) {
        peers.forEach(peer -> peer.health().update(peer.endpoints().alive(), now));
        if (now.isBefore(roundAt)) {
            return;
        }
        start(peers, now);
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
        roundAt = now.plus(Timings.CHECK_ROUND);
        budget.update(peers, now);
        running.sort(CheckBudget.order(now));
        running.forEach(peer -> advance(peer, now));
    }

    private void start(Collection<Peer> peers, PathTime now) {
        List<Peer> waiting = new ArrayList<>();
        int running = 0;
        int regular = 0;
        for (Peer peer : peers) {
            PeerHealth.Need need = peer.checkNeed(now);
            regular += need == PeerHealth.Need.REGULAR ? 1 : 0;
            if (peer.health().check() != null) {
                running += peer.health().isHeldBack(now) ? 0 : 1;
            } else if (need != PeerHealth.Need.NONE) {
                waiting.add(peer);
            }
        }
        // After a partition, hundreds of lost members must not delay the checks of live ones.
        waiting.sort(
                Comparator.comparing((Peer peer) -> !peer.endpoints().alive())
                        .thenComparing(peer -> peer.health().endedAt()));
        long pauseNanos = Math.max(Timings.CHECK_PAUSE, regular * Timings.CHECK_SHARE);
        for (Peer peer : waiting) {
            boolean exempt = peer.path().isOnTrial() || peer.endpoints().entryPoint();
            int limit = peer.endpoints().alive() ? MAX_RUNNING : MAX_RUNNING / 2;
            if ((exempt || running < limit)
                    && takeTurn(peer, exempt ? Timings.CHECK_PAUSE : pauseNanos, now)) {
                peer.health().start(now);
                running++;
            }
        }
    }

    private boolean takeTurn(Peer peer, long pauseNanos, PathTime now) {
        PeerHealth.Need need = peer.checkNeed(now);
        if (need == PeerHealth.Need.OCCASIONAL && now.hasReached(idleAt)) {
            idleAt = now.plus(Timings.IDLE_CHECK);
            return true;
        }
        return need == PeerHealth.Need.NOW
                || (need == PeerHealth.Need.REGULAR
                        && now.since(peer.health().endedAt()) >= pauseNanos);
    }

    /// A trial may interrupt traffic for as long as it runs, so it waits for no budget. Its rounds
    /// do follow late replies, or it would always fail on a congested path.
    private void advance(Peer peer, PathTime now) {
        TunnelCheck check = Objects.requireNonNull(peer.health().check());
        if (!peer.health().pace().tick(check, now)) {
            return;
        }
        TunnelHealth failure = check.failure();
        if (failure != null) {
            peer.health().failed(failure, now);
            return;
        }
        Round round = peer.path().isOnTrial() ? check.plan() : budget.take(peer, check, now);
        if (round != null) {
            send(peer, check, round, now);
        }
    }

    private void send(Peer peer, TunnelCheck check, Round round, PathTime now) {
        if (check.suspicion() == TunnelHealth.SMALL_ONLY) {
            peer.narrowRelay();
        }
        check.roundSent();
        peer.health().pace().sent(round, now);
        for (int i = 0; i < round.large(); i++) {
            echo(new Request(peer, check, round, Reply.LARGE, now), peer.usefulSize());
        }
        if (!round.diagnoses()) {
            if (peer.hasNarrowRelay()) {
                requests.echo(
                        peer,
                        TunnelMtu.MIN,
                        false,
                        (_, _) -> {
                            peer.widenRelay();
                            return true;
                        });
            }
            return;
        }
        echo(new Request(peer, check, round, Reply.SMALL, now), 0);
        Request probe = new Request(peer, check, round, Reply.PROBE, now);
        requests.probeCurrent(
                peer,
                round.isLate() ? ProbeLengths.ALERT : Probe.LENGTH,
                (reply, repliedAt) -> probeAnswered(probe, reply, repliedAt));
    }

    private void echo(Request request, int size) {
        requests.echo(
                request.peer, size, request.round.toAgent(), (_, now) -> answered(request, now));
    }

    /// Handles the peer's [ProbeLengths#ALERT]. The large packet shows the peer whether this
    /// direction works, and starts a handshake if this node has lost the session.
    void alerted(Peer peer, PathTime now) {
        alertedUntil = now.plus(Timings.ALERT);
        peer.health().request();
        requests.echo(peer, peer.usefulSize(), false, (_, _) -> false);
    }

    /// Whether a check at either end of a path needs the tunnel's current counters and endpoints.
    boolean isAlerted(PathTime now) {
        return now.isBefore(alertedUntil);
    }

    private boolean probeAnswered(Request request, Probe reply, PathTime now) {
        if (request.round.isLate()) {
            alertedUntil = now.plus(Timings.ALERT);
            request.check.packetsCross(
                    reply.size() == ProbeLengths.RECEIVING
                            && request.peer.path().activity().isReceiving(now));
        }
        return answered(request, now);
    }

    /// Returns whether the check has passed.
    private boolean answered(Request request, PathTime now) {
        PeerHealth health = request.peer.health();
        health.pace().replied(now.since(request.sentAt));
        health.update(request.peer.endpoints().alive(), now);
        if (!request.check.equals(health.check())) {
            return false;
        }
        boolean passed = request.check.answered(request.round, request.reply);
        if (passed) {
            health.passed(now);
            if (request.peer.path().awaitsObservation()) {
                alertedUntil = PathTime.later(alertedUntil, now.plus(Timings.TRIAL_OBSERVATION));
            }
        } else if (request.round.isLate()) {
            onTrouble.run();
        }
        return passed;
    }

    /// When [#run] has a round to send, or `otherwise` if that is earlier.
    PathTime dueAt(PathTime otherwise) {
        return working ? PathTime.earlier(roundAt, otherwise) : otherwise;
    }
}
