// SPDX-License-Identifier: Apache-2.0
package warren.agent.peer;

import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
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

    /// How long direct endpoints have to reply: when a relay is the likely outcome, as on first
    /// contact, and otherwise.
    private static final long FIRST_NANOS = TimeUnit.MILLISECONDS.toNanos(400);

    private static final long TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(1500);

    /// How long the public endpoint of a peer behind NAT is not probed, while this node looks for a
    /// common relay. Many routers create a conntrack entry for an unsolicited packet, and then map
    /// the peer to a different port.
    private static final long RELAY_SEARCH_NANOS = TimeUnit.SECONDS.toNanos(3);

    /// How long a far endpoint that has replied waits for an on-link one, and an endpoint that
    /// has failed for one that has not.
    private static final long GRACE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /// How much longer one end waits before it chooses the endpoint of a new session. If both ends
    /// initiate at once, both handshakes fail, and WireGuard retries after 5 s.
    private static final long HEAD_START_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

    /// How long the tunnel may take to apply the chosen endpoint.
    private static final long PENDING_NANOS = TimeUnit.SECONDS.toNanos(2);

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

    private long lostNanos;

    /// Whether the tunnel has ever received anything from the peer.
    private boolean everReceived;

    private final ProbeAttempt attempt;
    private final UpgradeSchedule schedule;

    // The endpoint that the tunnel has yet to use. The timeout starts once it has been written.
    private @Nullable Endpoint pending;
    private boolean pendingWritten;
    private long pendingUntilNanos;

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
    PeerPath(boolean upgrades, Function<Endpoint, PathKind> kinds, long nowNanos) {
        this.upgrades = upgrades;
        this.kinds = kinds;
        this.activity = new PeerActivity(nowNanos);
        this.lostNanos = nowNanos;
        this.attempt = new ProbeAttempt(nowNanos);
        this.schedule = new UpgradeSchedule(nowNanos);
    }

    /// Updates the peer's endpoints and relays.
    ///
    /// @param usable the relays at which this node is registered, in the pair's order of preference
    void update(PeerEndpoints endpoints, List<Endpoint> usable, long nowNanos) {
        boolean changed = !direct.equals(endpoints.direct());
        direct = endpoints.direct();
        fallbacks.update(endpoints, usable);
        if (changed && lost) {
            attempt.hurry(nowNanos);
            moved(nowNanos);
        } else if (changed && isRelayed()) {
            schedule.resetPauses();
            startAttempt(isRelayed(), nowNanos);
        }
    }

    /// Notes that the reconciler has set this endpoint in the device.
    void written(Endpoint endpoint, long nowNanos) {
        if (!pendingWritten && endpoint.equals(pending)) {
            pendingWritten = true;
            pendingUntilNanos = nowNanos + PENDING_NANOS;
        }
    }

    /// Takes the peer's state from the tunnel's device.
    ///
    /// @param endpoint null if it has none, or one inside the tunnel
    void observe(PeerState state, @Nullable Endpoint endpoint, Instant now, long nowNanos) {
        if (Objects.equals(pending, endpoint)
                || (pendingWritten && pendingUntilNanos - nowNanos <= 0)) {
            pending = null;
        }
        if (pending == null && !Objects.equals(endpoint, current)) {
            if (current != null && trial != null && trial.previous().equals(endpoint)) {
                // The peer has not followed, so it has received nothing by the new path.
                failed.failed(current, TunnelHealth.SILENT, true, nowNanos);
            }
            Endpoint working = isPeersTrial(endpoint) ? current : null;
            use(endpoint, nowNanos);
            startTrial(working);
            if (isRelayed()) {
                attempt.stop(); // its probes would reach the peer's NAT before the hole is punched
            }
        }
        if (trial != null && trial.observed()) {
            accept(nowNanos);
        }
        if (activity.observe(state, endpoint, now, nowNanos)) {
            everReceived = true;
            lost = broken;
        } else if (!lost && !isOnTrial() && activity.isUnanswered(nowNanos)) {
            lost = true;
            lostNanos = nowNanos;
            startAttempt(isRelayed(), nowNanos);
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
    void moved(long nowNanos) {
        schedule.reset(nowNanos);
    }

    private void use(@Nullable Endpoint endpoint, long nowNanos) {
        PathKind before = kind();
        current = endpoint;
        broken = false;
        trial = null;
        activity.restart(nowNanos);
        if (endpoint != null && !isRelayed()) {
            fallbacks.usedDirect(endpoint);
        }
        PathKind now = kind();
        if (now != before && !(PathKind.isConnection(now) && PathKind.isConnection(before))) {
            // A better one worked until now, or direct ones were never tried.
            boolean worse = before != null && now != null && before.isBetterThan(now);
            boolean regained = before == PathKind.WEBSOCKET_RELAY && now == PathKind.RELAY;
            schedule.kindChanged(worse || isRelayed(), regained, nowNanos);
        }
    }

    @Nullable PathKind kind() {
        return current == null ? null : kinds.apply(current);
    }

    private void heard(long nowNanos) {
        activity.heard(nowNanos);
        lost = broken;
    }

    /// Notes that packets of a useful size pass at the endpoint in use.
    void checkPassed(long nowNanos) {
        if (trial != null) {
            trial.checkPassed();
        } else {
            accept(nowNanos);
        }
    }

    private void accept(long nowNanos) {
        failed.passed(Objects.requireNonNull(current));
        fallbacks.passed(current);
        broken = false;
        trial = null;
        heard(nowNanos);
    }

    /// Notes a failed check. A WebSocket connection filters nothing, so it is never blamed.
    ///
    /// @param peerWorked whether the peer's previous check passed. If not, a failed trial says more
    ///     about the peer than about the endpoint
    void checkFailed(TunnelHealth reason, boolean peerWorked, long nowNanos) {
        if (current != null && trial != null) {
            failed.failed(current, reason, peerWorked, nowNanos);
            fallBackTo(trial.previous(), nowNanos);
        } else if (current != null && reason.blamesPath() && !PathKind.isConnection(kind())) {
            failed.failed(current, reason, false, nowNanos);
            giveUpCurrent(nowNanos);
        }
    }

    /// Notes that the relay in use is no longer a member. An evicted machine may keep forwarding,
    /// but should not see the traffic. The traffic stays there only while no other relay is usable.
    void relayDeparted(long nowNanos) {
        if (!broken
                && !isOnTrial()
                && !fallbacks.relays().isEmpty()
                && !fallbacks.relays().contains(current)) {
            giveUpCurrent(nowNanos);
        }
    }

    private void giveUpCurrent(long nowNanos) {
        lostNanos = lost ? lostNanos : nowNanos;
        lost = true;
        broken = true;
        startAttempt(isRelayed(), nowNanos);
    }

    /// Notes that an endpoint was left while it was failing its check.
    void leftFailing(Endpoint endpoint, TunnelHealth reason, long nowNanos) {
        if (kinds.apply(endpoint).isDirectUdp()) {
            failed.failed(endpoint, reason, false, nowNanos);
        }
    }

    /// During a short silence the peer may be running a trial. That is no reason to return to a
    /// failed endpoint, or to leave a relay that still answers.
    private boolean mayTry(Endpoint endpoint, long nowNanos) {
        if (broken && isRelayed() && fallbacks.hasNewRelay()) {
            // A filter near either end would also affect the direct path.
            return kinds.apply(endpoint).isRelay();
        }
        boolean urgent = broken || isLost(nowNanos, Fallbacks.RELAYED_SILENCE_NANOS);
        if (!urgent
                && !upgrades
                && everReceived
                && isRelayed()
                && fallbacks.relays().contains(current)) {
            return false;
        }
        return (lost && !urgent)
                ? !failed.contains(endpoint)
                : failed.mayTry(endpoint, urgent, nowNanos);
    }

    private void startAttempt(boolean call, long nowNanos) {
        attempt.start(call, nowNanos);
        schedule.attemptBegan(activity.sentBytes());
    }

    /// Notes a probe that the peer sent from this endpoint.
    ///
    /// @return whether to call [#next] now
    boolean probedFrom(Endpoint endpoint, long nowNanos) {
        boolean changed = !endpoint.equals(source) && !endpoint.equals(current);
        source = endpoint;
        attempt.callAnswered();
        boolean helps = changed && (lost || isRelayed());
        if (helps) {
            joinAttempt(nowNanos);
        }
        return helps;
    }

    /// Notes an alert, which takes the path of the peer's traffic. The tunnel cannot roam there if
    /// it has lost the session.
    ///
    /// @return whether to call [#next] now
    boolean alertedFrom(Endpoint endpoint, long nowNanos) {
        if (kinds.apply(endpoint) == PathKind.WEBSOCKET_CLIENT
                && failed.contains(current)
                && !isOnTrial()) {
            fallBackTo(endpoint, nowNanos);
            return true;
        }
        return lost && probedFrom(endpoint, nowNanos);
    }

    /// Notes a call from the peer, which is trying to reach this node directly.
    ///
    /// @return whether to call [#next] now
    boolean called(long nowNanos) {
        if (isRelayed()) {
            joinAttempt(nowNanos);
        }
        return isRelayed();
    }

    private void joinAttempt(long nowNanos) {
        if (!attempt.isRunning()) {
            startAttempt(false, nowNanos);
        }
        attempt.hurry(nowNanos);
    }

    /// Notes the peer's reply to a call.
    void callReplied(long nowNanos) {
        attempt.callAnswered();
        heard(nowNanos);
    }

    /// Notes a probe reply from this endpoint.
    void answered(Endpoint endpoint, long nowNanos) {
        if (endpoint.equals(current)) {
            heard(nowNanos);
        } else if (attempt.isRunning()
                && isWanted(endpoint)
                && mayTry(endpoint, nowNanos)
                && beats(endpoint, attempt.best())) {
            long graceNanos = isNear(endpoint) && !failed.contains(endpoint) ? 0 : GRACE_NANOS;
            attempt.found(
                    endpoint, nowNanos + graceNanos + (current == null ? headStartNanos() : 0));
        }
    }

    /// Endpoints that have failed take turns, whatever their kind.
    private boolean beats(Endpoint one, @Nullable Endpoint other) {
        return other == null
                || failed.failedEarlier(one, other)
                || (isBetter(one, other) && !failed.failedEarlier(other, one));
    }

    private long headStartNanos() {
        return upgrades ? 0 : HEAD_START_NANOS;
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
    void fallBackTo(Endpoint endpoint, long nowNanos) {
        if (!endpoint.equals(current)) {
            attempt.stop();
            // The entry point's reply also makes gossip ping it. That handshake would still go to
            // the
            // previous endpoint, and WireGuard would repeat it only after 5 s.
            boolean firstContact = kinds.apply(endpoint) == PathKind.WEBSOCKET && !everReceived;
            choose(endpoint, firstContact || activity.isHandshakeOverdue(nowNanos), nowNanos);
        }
    }

    private void choose(Endpoint endpoint, boolean repeatHandshake, long nowNanos) {
        switchTo(endpoint, direct, nowNanos);
        repeatsHandshake = repeatHandshake;
        lost = false;
    }

    private void switchTo(Endpoint endpoint, List<Endpoint> candidates, long nowNanos) {
        pending = endpoint;
        pendingWritten = false;
        repeatsHandshake = false;
        use(endpoint, nowNanos);
        rotation.startTurn(endpoint, candidates, nowNanos);
    }

    /// Chooses the first endpoint of a peer, and further ones while no session comes up. Call it
    /// after each observation.
    ///
    /// @param candidates best first
    void tryCandidates(List<Endpoint> candidates, Instant now, long nowNanos) {
        Contact contact = activity.contact();
        rotation.observe(activity.sentBytes());
        if (pending != null || isOnTrial()) {
            return;
        }
        Endpoint last =
                contact.hadSession() ? activity.sessionEndpoint() : isRelayed() ? current : null;
        if (contact.state() == null && last != null) { // the device was restarted
            switchTo(last, candidates, nowNanos);
        } else if (candidates.isEmpty() || isRelayed()) {
            rotation.stop();
        } else if (contact.state() == null || current == null) {
            switchTo(candidates.getFirst(), candidates, nowNanos);
        } else if (contact.isConnected(now) || isPeerAtCurrent(nowNanos)) {
            rotation.stop();
        } else {
            Endpoint next = rotation.next(current, !lost, candidates, nowNanos);
            if (current.equals(next)) {
                rotation.startTurn(current, candidates, nowNanos);
            } else if (next != null) {
                switchTo(next, candidates, nowNanos);
            }
        }
    }

    /// Whether probes show that the peer is at the endpoint in use, so that guessing cannot help.
    private boolean isPeerAtCurrent(long nowNanos) {
        return PathKind.isConnection(kind())
                ? !lost
                : failed.contains(current)
                        && activity.silentNanos(nowNanos) < CandidateRotation.TURN_NANOS;
    }

    /// Returns the probes to send now. Call it at [#dueNanos], and after any event.
    Round next(long nowNanos) {
        if (isOnTrial()) {
            attempt.stop();
            return Round.NONE;
        }
        if (failed.takeRetry(nowNanos)) {
            moved(nowNanos);
        }
        if (attempt.isRunning()) {
            finishIfDone(nowNanos);
        }
        if (!attempt.isRunning() && lost) {
            fallBack(nowNanos);
        }
        if (!attempt.isRunning()
                && schedule.isDue(activity.sentBytes(), nowNanos)
                && mayImprove()) {
            startAttempt(isRelayed(), nowNanos);
        }
        return attempt.isRoundDue(nowNanos) ? round(nowNanos) : Round.NONE;
    }

    private Round round(long nowNanos) {
        attempt.beginRound(activity.sentBytes() == 0, nowNanos);
        List<Endpoint> due = probeTargets();
        due.removeIf(each -> !beats(each, attempt.best()));
        return attempt.probes(due, lost ? 0 : schedule.punchingHops());
    }

    private void finishIfDone(long nowNanos) {
        Endpoint best = attempt.takeBest(nowNanos);
        if (best != null && isWanted(best)) {
            attempt.stop();
            Endpoint working = (!lost && (everReceived || isIndirect(current))) ? current : null;
            if (working == null) {
                failed.retriedUrgently(best, nowNanos);
            }
            choose(best, activity.isHandshakeOverdue(nowNanos), nowNanos);
            startTrial(working);
            return;
        }
        List<Endpoint> relays = fallbacks.relays();
        boolean first = !everReceived && !relays.isEmpty();
        boolean relayDied = isRelayed() && !relays.isEmpty() && !relays.contains(current);
        boolean awaited = lost && !isRelayed() && fallbacks.isPeerWaiting();
        long timeout = first || relayDied || awaited ? FIRST_NANOS : TIMEOUT_NANOS;
        timeout += lost ? headStartNanos() : 0;
        boolean satisfied = !lost && !isImprovable();
        if (satisfied || attempt.hasFailed(timeout, nowNanos)) {
            attempt.stop();
            schedule.attemptEnded(lost, nowNanos);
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
                        || attempt.lastRoundNanos() - lostNanos < RELAY_SEARCH_NANOS;
        if (lost && !everReceived && !isRelayed() && fallbacks.peerNeedsRelays() && awaited) {
            all.removeIf(each -> !isNear(each) && !each.equals(source));
        } else if (!lost && current != null) {
            all.removeIf(each -> !isBetter(each, current));
        }
        return new ArrayList<>(all);
    }

    private void fallBack(long nowNanos) {
        Endpoint next =
                broken
                        ? fallbacks.afterFailure(current, it -> mayTry(it, nowNanos))
                        : fallbacks.afterSilence(current, activity.silentNanos(nowNanos));
        if (next != null) {
            failed.retriedUrgently(next, nowNanos);
            boolean repeat = activity.isHandshakeOverdue(nowNanos) && fallbacks.takeHandshake();
            choose(next, repeat, nowNanos);
        }
    }

    /// When [#next] has something to do, unless an event comes first.
    long dueNanos(long nowNanos) {
        return attempt.isRunning() ? attempt.dueNanos() : schedule.dueNanos(nowNanos);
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
    boolean isLost(long nowNanos, long sinceNanos) {
        return lost && nowNanos - lostNanos >= sinceNanos;
    }

    PeerActivity activity() {
        return activity;
    }
}
