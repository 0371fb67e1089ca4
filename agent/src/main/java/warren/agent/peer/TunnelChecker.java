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
import warren.net.limit.TokenBucket;

/// Runs the [TunnelCheck]s of all peers, within limits that do not depend on the cluster's size.
/// Confined to the `paths` loop.
final class TunnelChecker {
    /// The pause between checks of a busy or failing peer.
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /// With many such peers, each adds this much to the pause: ten checks a second at most.
    private static final long SHARE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /// All idle peers together get one check in this time.
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /// Trials and entry points are exempt, because other traffic waits for their results.
    private static final int MAX_RUNNING = 32;

    /// With this many congested paths, the cause is probably near this node.
    private static final int CONGESTED_PEERS = 3;

    /// How long an alert, sent or received, keeps [#isAlerted] true.
    private static final long ALERT_NANOS = TimeUnit.SECONDS.toNanos(10);

    /// The same for a trial that has passed, and waits for the next observation of the tunnel.
    private static final long OBSERVATION_NANOS = TimeUnit.SECONDS.toNanos(2);

    private record Request(
            Peer peer, TunnelCheck check, Round round, Reply reply, long sentNanos) {}

    private final PathRequests requests;
    private final Runnable onTrouble;

    /// The packets of all checks while this node is congested: enough to find heavy loss on a few
    /// paths, and then five a second. See [CheckPace].
    private final TokenBucket budget = new TokenBucket(800, TimeUnit.MILLISECONDS.toNanos(200));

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
        int congested = 0;
        for (Peer peer : peers) {
            congested += peer.health().pace().isCongested(nowNanos) ? 1 : 0;
            if (peer.health().check() != null && peer.path().pending() == null) {
                running.add(peer);
            }
        }
        working = !running.isEmpty();
        roundNanos = working ? nowNanos + TunnelCheck.ROUND_NANOS : roundNanos;
        // Checks take turns while the budget does not cover them all.
        running.sort(
                Comparator.comparingLong(it -> it.health().pace().lastRoundNanos() - nowNanos));
        for (Peer peer : running) {
            advance(peer, congested >= CONGESTED_PEERS, nowNanos);
        }
    }

    private void start(Collection<Peer> peers, long nowNanos) {
        List<Peer> waiting = new ArrayList<>();
        int running = 0;
        int regular = 0;
        for (Peer peer : peers) {
            PeerHealth.Need need = peer.checkNeed(nowNanos);
            regular += need == PeerHealth.Need.REGULAR ? 1 : 0;
            if (peer.health().check() != null) {
                running++;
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
                peer.health().start();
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

    /// @param congested whether this node is congested
    private void advance(Peer peer, boolean congested, long nowNanos) {
        TunnelCheck check = Objects.requireNonNull(peer.health().check());
        if (!peer.health().pace().tick(check, nowNanos)) {
            return;
        }
        TunnelHealth failure = check.failure();
        if (failure != null) {
            peer.health().failed(failure, nowNanos);
        } else if (takeBudget(peer, check.peek(), congested, nowNanos)) {
            sendRound(peer, check, nowNanos);
        }
    }

    /// A trial is short, and interrupts traffic for as long as it runs. The first ping to a peer
    /// without signs of congestion is free too, because its reply usually ends the check.
    private boolean takeBudget(Peer peer, Round round, boolean congested, long nowNanos) {
        CheckPace pace = peer.health().pace();
        if (peer.path().isOnTrial() || (!round.diagnoses() && !pace.isCongested(nowNanos))) {
            return true;
        }
        boolean shares = congested && !peer.endpoints().entryPoint();
        return pace.maySend(nowNanos) && (!shares || budget.take(round.packets(), nowNanos));
    }

    private void sendRound(Peer peer, TunnelCheck check, long nowNanos) {
        if (check.suspicion() == TunnelHealth.SMALL_ONLY) {
            peer.narrowRelay();
        }
        Round round = check.next();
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
