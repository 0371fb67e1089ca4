// SPDX-License-Identifier: Apache-2.0
package warren.agent.peer;

import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import warren.agent.map.TunnelHealth;
import warren.net.Endpoint;
import warren.net.PeerState;

/// Chooses the endpoint of one peer. Pure: time is a parameter.
///
/// | endpoint in use        | what happens                                                    |
/// |------------------------|-----------------------------------------------------------------|
/// | none, or unanswered    | all direct ones are probed; the best that replies is used, or   |
/// |                        | else a relay                                                    |
/// | a relay, or a far one  | with traffic, both ends probe better ones from time to time     |
/// | over WebSocket         | the client probes better ones; see [EntryPoints]                |
/// | on a link of this host | it stays while it works                                         |
/// | any, without a session | each candidate gets ten seconds of traffic: [#tryCandidates]    |
///
/// An endpoint that WireGuard learns by roaming counts as in use, and is kept while it works or
/// carries no traffic. Probe replies only find candidates. An endpoint that fails its
/// [TunnelCheck] is left, and an upgrade is a [Trial].
final class PeerPath {

    /// The probes to send now.
    ///
    /// @param direct the endpoints to probe
    /// @param hops the probes' TTL; 0 for the default. For hole punching, low-TTL probes create a
    ///     mapping in this node's NAT and expire before they reach the peer's
    /// @param call whether to also send a call: a probe through the tunnel that makes the peer
    ///     probe this node
    record Round(List<Endpoint> direct, int hops, boolean call) {
        static final Round NONE = new Round(List.of(), 0, false);
    }

    private final boolean upgrades;
    private final Function<Endpoint, PathKind> kinds;

    // The peer's known endpoints.
    private List<Endpoint> direct = List.of();

    /// The source of the peer's last probe. It may be the only port that its NAT maps for this
    /// node.
    private @Nullable Endpoint source;

    // The endpoint in use, and whether it works.
    private @Nullable Endpoint current;
    private final PeerActivity activity;

    /// Whether the endpoint in use is presumed not to work.
    private boolean lost = true;

    private PathTime lostAt;

    /// Whether the tunnel has ever received anything from the peer.
    private boolean everReceived;

    private final ProbeAttempt attempt;
    private final UpgradeSchedule schedule;

    // The endpoint that the tunnel has yet to use. The timeout starts once it has been written.
    private @Nullable Endpoint pending;
    private boolean pendingWritten;
    private PathTime pendingUntil;

    /// Whether the previous endpoint left a handshake unanswered.
    private boolean repeatsHandshake;

    private final CandidateRotation rotation = new CandidateRotation();
    private final FailedEndpoints failed = new FailedEndpoints();
    private final Fallbacks fallbacks = new Fallbacks(failed);

    /// Whether the endpoint in use has failed its check, or is the relay of a former member.
    /// It stays lost, whatever else arrives.
    private boolean broken;

    private @Nullable Trial trial;

    /// @param upgrades whether this end switches to better endpoints. If both did, they would
    ///     interfere
    /// @param kinds classifies endpoints
    PeerPath(boolean upgrades, Function<Endpoint, PathKind> kinds, PathTime now) {
        this.upgrades = upgrades;
        this.kinds = kinds;
        this.activity = new PeerActivity(now);
        this.lostAt = now;
        this.pendingUntil = now;
        this.attempt = new ProbeAttempt(now);
        this.schedule = new UpgradeSchedule(now);
    }

    /// Updates the peer's endpoints and relays.
    ///
    /// @param usable the relays at which this node is registered, in the pair's order of preference
    void update(PeerEndpoints endpoints, List<Endpoint> usable, PathTime now) {
        boolean changed = !direct.equals(endpoints.direct());
        direct = endpoints.direct();
        fallbacks.update(endpoints, usable);
        if (changed && lost) {
            attempt.hurry(now);
            moved(now);
        } else if (changed && isRelayed()) {
            schedule.resetPauses();
            startAttempt(isRelayed(), now);
        }
    }

    /// Notes that the reconciler has set this endpoint in the device.
    void written(Endpoint endpoint, PathTime now) {
        if (!pendingWritten && endpoint.equals(pending)) {
            pendingWritten = true;
            pendingUntil = now.plus(Timings.ENDPOINT_WRITE);
        }
    }

    /// Takes the peer's state from the tunnel's device.
    ///
    /// @param endpoint null if it has none, or one inside the tunnel
    void observe(PeerState state, @Nullable Endpoint endpoint, Instant wallTime, PathTime now) {
        if (Objects.equals(pending, endpoint) || (pendingWritten && now.hasReached(pendingUntil))) {
            pending = null;
        }
        if (pending == null && !Objects.equals(endpoint, current)) {
            if (current != null && trial != null && trial.previous().equals(endpoint)) {
                // The peer has not followed, so it has received nothing by the new path.
                failed.failed(current, TunnelHealth.SILENT, true, now);
            }
            Endpoint working = isPeersTrial(endpoint) ? current : null;
            use(endpoint, now);
            startTrial(working);
            if (isRelayed()) {
                attempt.stop(); // its probes would reach the peer's NAT before the hole is punched
            }
        }
        if (trial != null && trial.observed()) {
            accept(now);
        }
        if (activity.observe(state, endpoint, wallTime, now)) {
            everReceived = true;
            lost = broken;
        } else if (!lost && !isOnTrial() && activity.isUnanswered(now)) {
            lost = true;
            lostAt = now;
            startAttempt(isRelayed(), now);
        }
    }

    /// Whether the peer has moved from a path that works to a better one that has failed before.
    /// This end then runs the trial too, because the peer may not know that the other path works.
    private boolean isPeersTrial(@Nullable Endpoint roamedTo) {
        return roamedTo != null
                && failed.contains(roamedTo)
                && isBetter(roamedTo, current)
                && !lost
                && !isUnproven();
    }

    /// @param working the endpoint that was just left; null if it did not work, which needs no
    /// trial
    private void startTrial(@Nullable Endpoint working) {
        trial = working == null ? null : new Trial(working, !failed.isEmpty());
    }

    /// Notes that this node's addresses have changed, so that better endpoints may be reachable.
    void moved(PathTime now) {
        schedule.reset(now);
    }

    private void use(@Nullable Endpoint endpoint, PathTime now) {
        PathKind before = kind();
        current = endpoint;
        broken = false;
        trial = null;
        activity.restart(now);
        if (endpoint != null && !isRelayed()) {
            fallbacks.usedDirect(endpoint);
        }
        PathKind after = kind();
        if (after != before && !(PathKind.isConnection(after) && PathKind.isConnection(before))) {
            // A better one worked until now, or direct ones were never tried.
            boolean worse = before != null && after != null && before.isBetterThan(after);
            boolean regained = before == PathKind.WEBSOCKET_RELAY && after == PathKind.RELAY;
            schedule.kindChanged(worse || isRelayed(), regained, now);
        }
    }

    @Nullable PathKind kind() {
        return current == null ? null : kinds.apply(current);
    }

    private void heard(PathTime now) {
        activity.heard(now);
        lost = broken;
    }

    /// Notes that packets of a useful size pass at the endpoint in use.
    void checkPassed(PathTime now) {
        if (trial != null) {
            trial.checkPassed();
        } else {
            accept(now);
        }
    }

    private void accept(PathTime now) {
        failed.passed(Objects.requireNonNull(current));
        fallbacks.passed(current);
        broken = false;
        trial = null;
        heard(now);
    }

    /// Notes a failed check. A WebSocket connection filters nothing, so it is never blamed.
    ///
    /// @param peerWorked whether the peer's previous check passed. If not, a failed trial says more
    ///     about the peer than about the endpoint
    void checkFailed(TunnelHealth reason, boolean peerWorked, PathTime now) {
        if (current != null && trial != null) {
            failed.failed(current, reason, peerWorked, now);
            fallBackTo(trial.previous(), now);
        } else if (current != null && reason.blamesPath() && !PathKind.isConnection(kind())) {
            failed.failed(current, reason, false, now);
            giveUpCurrent(now);
        }
    }

    /// Notes that the relay in use is no longer a member. An evicted machine may keep forwarding,
    /// but should not see the traffic. The traffic stays there only while no other relay is usable.
    void relayDeparted(PathTime now) {
        if (!broken
                && !isOnTrial()
                && !fallbacks.relays().isEmpty()
                && !fallbacks.relays().contains(current)) {
            giveUpCurrent(now);
        }
    }

    private void giveUpCurrent(PathTime now) {
        lostAt = lost ? lostAt : now;
        lost = true;
        broken = true;
        startAttempt(isRelayed(), now);
    }

    /// Notes that an endpoint was left while it was failing its check.
    void leftFailing(Endpoint endpoint, TunnelHealth reason, PathTime now) {
        if (kinds.apply(endpoint).isDirectUdp()) {
            failed.failed(endpoint, reason, false, now);
        }
    }

    /// During a short silence the peer may be running a trial. That is no reason to return to a
    /// failed endpoint, or to leave a relay that still answers.
    private boolean mayTry(Endpoint endpoint, PathTime now) {
        if (broken && isRelayed() && fallbacks.hasNewRelay()) {
            // A filter near either end would also affect the direct path.
            return kinds.apply(endpoint).isRelay();
        }
        boolean urgent = broken || isLost(now, Timings.RELAY_TURN);
        if (!urgent
                && !upgrades
                && everReceived
                && isRelayed()
                && fallbacks.relays().contains(current)) {
            return false;
        }
        return (lost && !urgent)
                ? !failed.contains(endpoint)
                : failed.mayTry(endpoint, urgent, now);
    }

    private void startAttempt(boolean call, PathTime now) {
        attempt.start(call, now);
        schedule.attemptBegan(activity.sentBytes());
    }

    /// Notes a probe that the peer sent from this endpoint.
    ///
    /// @return whether to call [#next] now
    boolean probedFrom(Endpoint endpoint, PathTime now) {
        boolean changed = !endpoint.equals(source) && !endpoint.equals(current);
        source = endpoint;
        attempt.callAnswered();
        boolean helps = changed && (lost || isRelayed());
        if (helps) {
            joinAttempt(now);
        }
        return helps;
    }

    /// Notes an alert, which takes the path of the peer's traffic. The tunnel cannot roam there if
    /// it has lost the session.
    ///
    /// @return whether to call [#next] now
    boolean alertedFrom(Endpoint endpoint, PathTime now) {
        if (kinds.apply(endpoint) == PathKind.WEBSOCKET_CLIENT
                && failed.contains(current)
                && !isOnTrial()) {
            fallBackTo(endpoint, now);
            return true;
        }
        return lost && probedFrom(endpoint, now);
    }

    /// Notes a call from the peer, which is trying to reach this node directly.
    ///
    /// @return whether to call [#next] now
    boolean called(PathTime now) {
        if (isRelayed()) {
            joinAttempt(now);
        }
        return isRelayed();
    }

    private void joinAttempt(PathTime now) {
        if (!attempt.isRunning()) {
            startAttempt(false, now);
        }
        attempt.hurry(now);
    }

    /// Notes the peer's reply to a call.
    void callReplied(PathTime now) {
        attempt.callAnswered();
        heard(now);
    }

    /// Notes a probe reply from this endpoint.
    void answered(Endpoint endpoint, PathTime now) {
        if (endpoint.equals(current)) {
            heard(now);
        } else if (attempt.isRunning()
                && isWanted(endpoint)
                && mayTry(endpoint, now)
                && beats(endpoint, attempt.best())) {
            long graceNanos =
                    isNear(endpoint) && !failed.contains(endpoint) ? 0 : Timings.BETTER_REPLY;
            attempt.found(
                    endpoint, now.plus(graceNanos + (current == null ? headStartNanos() : 0)));
        }
    }

    /// Endpoints that have failed take turns, whatever their kind.
    private boolean beats(Endpoint one, @Nullable Endpoint other) {
        return other == null
                || failed.failedEarlier(one, other)
                || (isBetter(one, other) && !failed.failedEarlier(other, one));
    }

    private long headStartNanos() {
        return upgrades ? 0 : Timings.HEAD_START;
    }

    private boolean isWanted(Endpoint endpoint) {
        return !isOnTrial() && (lost || (upgrades() && isBetter(endpoint, current)));
    }

    /// Over WebSocket the client upgrades, because it also has to move its other peers.
    private boolean upgrades() {
        return PathKind.isConnection(kind()) ? kind() == PathKind.WEBSOCKET : upgrades;
    }

    private boolean isNear(Endpoint endpoint) {
        return kinds.apply(endpoint).isBetterThan(PathKind.FAR);
    }

    private boolean isBetter(Endpoint one, @Nullable Endpoint other) {
        return other == null || kinds.apply(one).isBetterThan(kinds.apply(other));
    }

    /// Uses an endpoint without a trial, because it has answered and the current one is of no use.
    void fallBackTo(Endpoint endpoint, PathTime now) {
        if (!endpoint.equals(current)) {
            attempt.stop();
            // The entry point's reply also makes gossip ping it. That handshake would still go to
            // the
            // previous endpoint, and WireGuard would repeat it only after 5 s.
            boolean firstContact = kinds.apply(endpoint) == PathKind.WEBSOCKET && !everReceived;
            choose(endpoint, firstContact || activity.isHandshakeOverdue(now), now);
        }
    }

    private void choose(Endpoint endpoint, boolean repeatHandshake, PathTime now) {
        switchTo(endpoint, direct, now);
        repeatsHandshake = repeatHandshake;
        lost = false;
    }

    private void switchTo(Endpoint endpoint, List<Endpoint> candidates, PathTime now) {
        pending = endpoint;
        pendingWritten = false;
        repeatsHandshake = false;
        use(endpoint, now);
        rotation.startTurn(endpoint, candidates, now);
    }

    /// Chooses the first endpoint of a peer, and further ones while no session comes up. Call it
    /// after each observation.
    ///
    /// @param candidates best first
    void tryCandidates(List<Endpoint> candidates, Instant wallTime, PathTime now) {
        Contact contact = activity.contact();
        rotation.observe(activity.sentBytes());
        if (pending != null || isOnTrial()) {
            return;
        }
        Endpoint last =
                contact.hadSession() ? activity.sessionEndpoint() : isRelayed() ? current : null;
        if (contact.state() == null && last != null) { // the device was restarted
            switchTo(last, candidates, now);
        } else if (candidates.isEmpty() || isRelayed()) {
            rotation.stop();
        } else if (contact.state() == null || current == null) {
            switchTo(candidates.getFirst(), candidates, now);
        } else if (contact.isConnected(wallTime) || isPeerAtCurrent(now)) {
            rotation.stop();
        } else {
            Endpoint next = rotation.next(current, !lost, candidates, now);
            if (current.equals(next)) {
                rotation.startTurn(current, candidates, now);
            } else if (next != null) {
                switchTo(next, candidates, now);
            }
        }
    }

    /// Whether probes show that the peer is at the endpoint in use, so that guessing cannot help.
    private boolean isPeerAtCurrent(PathTime now) {
        return PathKind.isConnection(kind())
                ? !lost
                : failed.contains(current) && activity.silentNanos(now) < Timings.CANDIDATE_TURN;
    }

    /// Returns the probes to send now. Call it at [#dueAt], and after any event.
    Round next(PathTime now) {
        if (isOnTrial()) {
            attempt.stop();
            return Round.NONE;
        }
        if (failed.takeRetry(now)) {
            moved(now);
        }
        if (attempt.isRunning()) {
            finishIfDone(now);
        }
        if (!attempt.isRunning() && lost) {
            fallBack(now);
        }
        if (!attempt.isRunning() && schedule.isDue(activity.sentBytes(), now) && mayImprove()) {
            startAttempt(isRelayed(), now);
        }
        return attempt.isRoundDue(now) ? round(now) : Round.NONE;
    }

    private Round round(PathTime now) {
        attempt.beginRound(activity.sentBytes() == 0, now);
        List<Endpoint> due = probeTargets();
        due.removeIf(each -> !beats(each, attempt.best()));
        return attempt.probes(due, lost ? 0 : schedule.punchingHops());
    }

    private void finishIfDone(PathTime now) {
        Endpoint best = attempt.takeBest(now);
        if (best != null && isWanted(best)) {
            attempt.stop();
            Endpoint working = (!lost && (everReceived || isIndirect(current))) ? current : null;
            if (working == null) {
                failed.retriedUrgently(best, now);
            }
            choose(best, activity.isHandshakeOverdue(now), now);
            startTrial(working);
            return;
        }
        List<Endpoint> relays = fallbacks.relays();
        boolean first = !everReceived && !relays.isEmpty();
        boolean relayDied = isRelayed() && !relays.isEmpty() && !relays.contains(current);
        boolean awaited = lost && !isRelayed() && fallbacks.isPeerWaiting();
        long timeout = first || relayDied || awaited ? Timings.SHORT_SEARCH : Timings.SEARCH;
        timeout += lost ? headStartNanos() : 0;
        boolean satisfied = !lost && !isImprovable();
        if (satisfied || attempt.hasFailed(timeout, now)) {
            attempt.stop();
            schedule.attemptEnded(lost, now);
        }
    }

    /// Whether to look for a better endpoint, once it is time.
    private boolean mayImprove() {
        return lost || ((upgrades() || schedule.hasRegainedUdp()) && isImprovable());
    }

    private boolean isImprovable() {
        return current != null
                && knowsOtherEndpoint()
                && probeTargets().stream().anyMatch(each -> isBetter(each, current));
    }

    /// False for most peers, which then need no list of targets in each run.
    private boolean knowsOtherEndpoint() {
        Endpoint last = fallbacks.lastDirect();
        return direct.size() > 1
                || (!direct.isEmpty() && !direct.getFirst().equals(current))
                || (last != null && !last.equals(current))
                || (source != null && !source.equals(current));
    }

    /// The endpoints that would be better than the one in use. A peer behind NAT is first probed
    /// only on-link, because its other endpoints need hole punching from both sides.
    private List<Endpoint> probeTargets() {
        Set<Endpoint> all = new LinkedHashSet<>(direct);
        if (fallbacks.lastDirect() != null) {
            all.add(fallbacks.lastDirect());
        }
        if (source != null) {
            all.add(source);
        }
        boolean awaited =
                !fallbacks.relays().isEmpty()
                        || attempt.lastRoundAt().since(lostAt) < Timings.RELAY_SEARCH;
        if (lost && !everReceived && !isRelayed() && fallbacks.peerNeedsRelays() && awaited) {
            all.removeIf(each -> !isNear(each) && !each.equals(source));
        } else if (!lost && current != null) {
            all.removeIf(each -> !isBetter(each, current));
        }
        return new ArrayList<>(all);
    }

    private void fallBack(PathTime now) {
        Endpoint next =
                broken
                        ? fallbacks.afterFailure(current, it -> mayTry(it, now))
                        : fallbacks.afterSilence(current, activity.silentNanos(now));
        if (next != null) {
            failed.retriedUrgently(next, now);
            boolean repeat = activity.isHandshakeOverdue(now) && fallbacks.takeHandshake();
            choose(next, repeat, now);
        }
    }

    /// When [#next] has something to do, unless an event comes first.
    PathTime dueAt(PathTime now) {
        return attempt.isRunning() ? attempt.dueAt() : schedule.dueAt(now);
    }

    /// The endpoint to set in the tunnel's device; null to keep the one that it has.
    @Nullable Endpoint pending() {
        return pending;
    }

    /// Whether the switch to [#pending] must start a handshake at once. A filter may drop only
    /// handshakes, and WireGuard would repeat an unanswered one only after 5 s.
    boolean needsNewSession() {
        return pending != null && (repeatsHandshake || !failed.isEmpty());
    }

    @Nullable Endpoint current() {
        return current;
    }

    boolean isRelayed() {
        return current != null && kinds.apply(current).isRelay();
    }

    /// Whether the peer answers, or has been sent nothing to answer.
    boolean works() {
        return !lost;
    }

    boolean isOnTrial() {
        return trial != null;
    }

    /// Whether the next [#observe] may end the trial.
    boolean awaitsObservation() {
        return trial != null && trial.awaitsObservation();
    }

    /// Whether a trial would return to a relay or to WebSocket if it failed.
    boolean mayReturnToIndirect() {
        return trial != null && isIndirect(trial.previous());
    }

    /// Whether an endpoint is a relay or a WebSocket connection.
    private boolean isIndirect(@Nullable Endpoint endpoint) {
        return endpoint != null && !kinds.apply(endpoint).isDirectUdp();
    }

    /// Whether the endpoint in use must pass a check before relay selection may rely on it.
    boolean isUnproven() {
        return isOnTrial() || failed.contains(current);
    }

    @Nullable Endpoint lastDirect() {
        return fallbacks.lastDirect();
    }

    /// The relays that carry the traffic, or are about to.
    List<Endpoint> activeRelays() {
        if (current != null && isRelayed()) {
            return List.of(current);
        }
        return lost && everReceived && fallbacks.isPeerAlive() ? fallbacks.relays() : List.of();
    }

    FailedEndpoints failed() {
        return failed;
    }

    /// Whether the peer has been unreachable for at least this long.
    boolean isLost(PathTime now, long timeoutNanos) {
        return lost && now.since(lostAt) >= timeoutNanos;
    }

    PeerActivity activity() {
        return activity;
    }
}
