// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import warren.net.Endpoint;
import warren.net.PeerState;
import warren.paths.PathState.Failed;
import warren.paths.PathState.Lost;
import warren.paths.PathState.Signal;
import warren.paths.PathState.Trial;

/// The path to one peer. It turns the tunnel's counters, the results of checks and the findings of
/// the [EndpointSearch] into events of the [PathState], and says which endpoint the tunnel must
/// get.
///
/// An endpoint that WireGuard learns by roaming counts as in use, and is kept while it works or
/// carries no traffic.
final class PeerPath {
    private final Function<Endpoint, PathKind> kinds;
    private final Transitions transitions;
    private final PeerActivity activity;
    private final FailedEndpoints failed = new FailedEndpoints();
    private final Fallbacks fallbacks = new Fallbacks(failed);
    private final CandidateRotation rotation = new CandidateRotation();
    private final EndpointSearch search;
    private final SessionPolicy sessions;

    /// Only [#apply] changes the state.
    private PathState state;

    private @Nullable EndpointWrite write;

    /// @param upgrades see [EndpointSearch]
    /// @param kinds classifies endpoints
    PeerPath(
            boolean upgrades,
            Function<Endpoint, PathKind> kinds,
            Transitions transitions,
            PathTime now) {
        this.kinds = kinds;
        this.transitions = transitions;
        this.activity = new PeerActivity(now);
        this.search = new EndpointSearch(upgrades, kinds, activity, failed, fallbacks, now);
        this.sessions = new SessionPolicy(activity, failed, fallbacks);
        this.state = new PathState.Searching(null, now);
    }

    private void apply(PathState.Event event, PathTime now) {
        PathState next = state.next(event, failed, now);
        if (!next.equals(state)) {
            transitions.add(state, next, event);
            state = next;
        }
    }

    /// Applies an event that changes the endpoint.
    private void move(PathState.Event event, PathTime now) {
        PathKind before = kind();
        apply(event, now);
        activity.restart(now);
        Endpoint current = current();
        if (current != null && !isRelayed()) {
            fallbacks.usedDirect(current);
        }
        search.moved(before, kind(), now);
    }

    /// Applies an event that changes the endpoint, and has the new endpoint set in the tunnel.
    private void switchTo(PathState.Event event, NewSession newSession, PathTime now) {
        switchTo(event, newSession, search.direct(), now);
    }

    /// @param candidates the endpoints whose turn comes if no session comes up
    private void switchTo(
            PathState.Event event, NewSession newSession, List<Endpoint> candidates, PathTime now) {
        move(event, now);
        Endpoint endpoint = Objects.requireNonNull(current());
        write = new EndpointWrite(endpoint, newSession, null);
        rotation.startTurn(endpoint, candidates, now);
    }

    /// Updates the peer's endpoints and relays.
    ///
    /// @param usable the relays at which this node is registered, in the pair's order of preference
    void update(PeerEndpoints endpoints, List<Endpoint> usable, PathTime now) {
        fallbacks.update(endpoints, usable);
        search.update(state, endpoints.direct(), now);
    }

    /// Notes that the reconciler has set this endpoint in the tunnel.
    void written(Endpoint endpoint, PathTime now) {
        write = write == null ? null : write.written(endpoint, now);
    }

    /// Takes the peer's state from the tunnel.
    ///
    /// @param endpoint null if the peer has none, or one inside the tunnel
    void observe(PeerState state, @Nullable Endpoint endpoint, Instant wallTime, PathTime now) {
        if (write != null && (write.isOver(endpoint, now) || overtakesRelay(endpoint))) {
            write = null;
        }
        if (write == null && !Objects.equals(endpoint, current())) {
            roamed(endpoint, now);
        }
        if (awaitsObservation()) {
            applyPass(Signal.OBSERVED, now);
        }
        if (activity.observe(state, endpoint, wallTime, now)) {
            apply(Signal.HEARD, now);
        } else if (works() && activity.isUnanswered(now)) {
            applyLoss(Signal.UNANSWERED, now);
        }
    }

    /// Whether the peer has connected over WebSocket while the switch to a relay was pending. That
    /// switch would pull the peer back to UDP, which it has just left.
    private boolean overtakesRelay(@Nullable Endpoint observed) {
        return observed != null
                && isRelayed()
                && kinds.apply(observed) == PathKind.WEBSOCKET_CLIENT
                && !observed.equals(activity.contact().lastSource());
    }

    private void roamed(@Nullable Endpoint endpoint, PathTime now) {
        if (state instanceof Trial trial && trial.previous().equals(endpoint)) {
            // The peer has not followed, so it has received nothing by the new path.
            failed.failed(trial.endpoint(), TunnelHealth.SILENT, true, now);
        }
        move(
                endpoint != null && isPeersTrial(endpoint)
                        ? new PathState.Upgraded(endpoint, "the peer retries a failed endpoint")
                        : new PathState.Moved(endpoint, "the tunnel has roamed"),
                now);
        if (isRelayed()) {
            search.stop(); // its probes would reach the peer's NAT before the hole is punched
        }
    }

    /// Whether the peer has moved from a path that works to a better one that has failed before.
    /// This end then runs the trial too, because the peer may not know that the other path works.
    private boolean isPeersTrial(Endpoint roamedTo) {
        return state instanceof PathState.Working(Endpoint current)
                && current != null
                && failed.contains(roamedTo)
                && search.isBetter(roamedTo, current);
    }

    /// Applies an event that may prove the endpoint in use.
    private void applyPass(Signal signal, PathTime now) {
        apply(signal, now);
        if (state instanceof PathState.Working(Endpoint proven) && proven != null) {
            failed.passed(proven);
            fallbacks.passed(proven);
            activity.heard(now);
        }
    }

    /// Applies an event that may lose the path, and searches for another if it does.
    private void applyLoss(Signal signal, PathTime now) {
        apply(signal, now);
        if (!works()) {
            search.start(isRelayed(), now);
        }
    }

    private void heard(PathTime now) {
        activity.heard(now);
        apply(Signal.HEARD, now);
    }

    /// Notes that packets of a useful size pass at the endpoint in use.
    void checkPassed(PathTime now) {
        applyPass(Signal.CHECK_PASSED, now);
    }

    /// Notes a failed check. A WebSocket connection filters nothing, so it is never blamed.
    ///
    /// @param peerWorked whether the peer's previous check passed. If not, a failed trial says more
    ///     about the peer than about the endpoint
    void checkFailed(TunnelHealth reason, boolean peerWorked, PathTime now) {
        Endpoint current = current();
        if (state instanceof Trial trial) {
            failed.failed(trial.endpoint(), reason, peerWorked, now);
            fallBack(Signal.CHECK_FAILED, trial.previous(), now);
        } else if (current != null && reason.blamesPath() && !PathKind.isConnection(kind())) {
            failed.failed(current, reason, false, now);
            applyLoss(Signal.CHECK_FAILED, now);
        }
    }

    /// Notes that the relay in use is no longer a member. An evicted machine may keep forwarding,
    /// but should not see the traffic. The traffic stays there only while no other relay is usable.
    void relayDeparted(PathTime now) {
        List<Endpoint> relays = fallbacks.relays();
        if (!(state instanceof Failed) && !relays.isEmpty() && !relays.contains(current())) {
            applyLoss(Signal.RELAY_DEPARTED, now);
        }
    }

    /// Notes that an endpoint was left while it was failing its check.
    void leftFailing(Endpoint endpoint, TunnelHealth reason, PathTime now) {
        if (kinds.apply(endpoint).isDirectUdp()) {
            failed.failed(endpoint, reason, false, now);
        }
    }

    /// Searches for a better endpoint now, for example because this node's addresses have changed.
    void retrySoon(PathTime now) {
        search.retrySoon(now);
    }

    /// Like [#retrySoon], but also ends the backoff of failed endpoints.
    void retryNow(PathTime now) {
        failed.endBackoff(now);
        search.retrySoon(now);
    }

    /// Notes a probe that the peer sent from this endpoint, and returns whether to call [#next].
    boolean probedFrom(Endpoint endpoint, PathTime now) {
        return search.probedFrom(state, endpoint, now);
    }

    /// Notes an alert, which takes the path of the peer's traffic. The tunnel cannot roam there if
    /// it has lost the session.
    ///
    /// @return whether to call [#next] now
    boolean alertedFrom(Endpoint endpoint, PathTime now) {
        if (kinds.apply(endpoint) == PathKind.WEBSOCKET_CLIENT
                && failed.contains(current())
                && !isOnTrial()) {
            fallBackTo(endpoint, "the peer has connected over WebSocket", now);
            return true;
        }
        return !works() && probedFrom(endpoint, now);
    }

    /// Notes a call from the peer, which is trying to reach this node directly. A path that seems
    /// to be lost has then roamed to a relay, but the tunnel has not been observed since.
    ///
    /// @return the endpoints to probe at once
    List<Endpoint> called(PathTime now) {
        if (isRelayed()) {
            search.join(now);
        }
        return isRelayed() || !works() ? search.punch(now) : List.of();
    }

    /// Whether the search has these endpoints of the peer yet; see [#update].
    boolean isUpToDate(PeerEndpoints endpoints) {
        return search.direct().equals(endpoints.direct());
    }

    /// Notes the peer's reply to a call.
    void callReplied(PathTime now) {
        search.callAnswered();
        heard(now);
    }

    /// Notes a probe reply from this endpoint.
    void answered(Endpoint endpoint, PathTime now) {
        if (endpoint.equals(current())) {
            heard(now);
        } else {
            search.answered(state, endpoint, now);
        }
    }

    /// Uses an endpoint without a trial, because it has answered and the current one is of no use.
    void fallBackTo(Endpoint endpoint, String reason, PathTime now) {
        if (!endpoint.equals(current())) {
            fallBack(new PathState.Replaced(endpoint, reason), endpoint, now);
        }
    }

    private void fallBack(PathState.Event event, Endpoint to, PathTime now) {
        search.stop();
        switchTo(event, sessions.forFallback(kinds.apply(to), now), now);
    }

    /// Chooses the first endpoint of a peer, and further ones while no session comes up. Call it
    /// after each observation.
    ///
    /// @param candidates best first
    void tryCandidates(List<Endpoint> candidates, Instant wallTime, PathTime now) {
        Contact contact = activity.contact();
        rotation.observe(activity.sentBytes());
        if (write != null || isOnTrial()) {
            return;
        }
        Endpoint current = current();
        Endpoint last =
                contact.hadSession() ? activity.sessionEndpoint() : isRelayed() ? current : null;
        if (contact.state() == null && last != null) {
            guess(last, "the tunnel was restarted", candidates, now);
        } else if (candidates.isEmpty() || isRelayed()) {
            rotation.stop();
        } else if (contact.state() == null || current == null) {
            guess(candidates.getFirst(), "the tunnel has no endpoint", candidates, now);
        } else if (contact.isConnected(wallTime) || isPeerAtCurrent(now)) {
            rotation.stop();
        } else {
            Endpoint next = rotation.next(current, works(), candidates, now);
            if (current.equals(next)) {
                rotation.startTurn(current, candidates, now);
            } else if (next != null) {
                guess(next, "no session has come up", candidates, now);
            }
        }
    }

    private void guess(Endpoint endpoint, String reason, List<Endpoint> candidates, PathTime now) {
        switchTo(new PathState.Moved(endpoint, reason), NewSession.IF_NEEDED, candidates, now);
    }

    /// Whether probes show that the peer is at the endpoint in use, so that guessing cannot help.
    private boolean isPeerAtCurrent(PathTime now) {
        return PathKind.isConnection(kind())
                ? works()
                : failed.contains(current()) && activity.silentNanos(now) < Timings.CANDIDATE_TURN;
    }

    /// Returns the probes to send now. Call it at [#dueAt], and after any event.
    EndpointSearch.Round next(PathTime now) {
        if (isOnTrial()) {
            search.stop();
            return EndpointSearch.Round.NONE;
        }
        if (failed.takeRetry(now)) {
            search.retrySoon(now);
        }
        if (state instanceof PathState.Unproven && !failed.contains(current())) {
            apply(Signal.FAILURE_FORGOTTEN, now);
        }
        Endpoint found = search.finishIfDone(state, now);
        if (found != null) {
            useFound(found, now);
        }
        if (!search.isRunning() && !works()) {
            takeNextTurn(now);
        }
        return search.round(state, now);
    }

    private void useFound(Endpoint found, PathTime now) {
        Endpoint current = current();
        String reason = "it has answered a probe";
        if (current != null && works() && (activity.hasEverReceived() || isIndirect(current))) {
            switchTo(new PathState.Upgraded(found, reason), sessions.forTrial(now), now);
        } else {
            failed.retriedUrgently(found, now);
            switchTo(new PathState.Replaced(found, reason), sessions.forReplacement(now), now);
        }
    }

    /// Moves a lost path to the next of the [Fallbacks], if that is due.
    private void takeNextTurn(PathTime now) {
        Endpoint next =
                state instanceof Failed
                        ? fallbacks.afterFailure(current(), it -> search.mayTry(state, it, now))
                        : fallbacks.afterSilence(current(), activity.silentNanos(now));
        if (next != null) {
            failed.retriedUrgently(next, now);
            NewSession repeat = sessions.forTurn(isRelayed(), now);
            switchTo(new PathState.Replaced(next, "no probe has found the peer"), repeat, now);
        }
    }

    /// When [#next] has something to do, unless an event comes first.
    PathTime dueAt(PathTime now) {
        return search.dueAt(now);
    }

    /// The endpoint to set in the tunnel; null to keep the one that it has.
    @Nullable Endpoint pending() {
        return write == null ? null : write.endpoint();
    }

    /// When the switch to [#pending] starts a new session.
    NewSession newSession() {
        return write == null
                ? NewSession.IF_NEEDED
                : sessions.atWrite(write.newSession(), kinds.apply(write.endpoint()));
    }

    @Nullable Endpoint current() {
        return state.endpoint();
    }

    @Nullable PathKind kind() {
        Endpoint current = current();
        return current == null ? null : kinds.apply(current);
    }

    boolean isRelayed() {
        PathKind kind = kind();
        return kind != null && kind.isRelay();
    }

    /// Whether the peer answers, or has been sent nothing to answer.
    boolean works() {
        return !(state instanceof Lost);
    }

    /// Whether the peer has been unreachable for at least this long.
    boolean isLost(PathTime now, long nanos) {
        return state instanceof Lost lost && now.since(lost.since()) >= nanos;
    }

    /// Whether the path would move to this endpoint if the endpoint worked.
    boolean wouldPrefer(Endpoint endpoint) {
        return !works() || search.isBetter(endpoint, current());
    }

    boolean isOnTrial() {
        return state instanceof Trial;
    }

    /// Whether the next [#observe] may end the trial.
    boolean awaitsObservation() {
        return state instanceof Trial trial && trial.awaitsObservation();
    }

    /// Whether a trial would return to a relay or to WebSocket if it failed.
    boolean mayReturnToIndirect() {
        return state instanceof Trial trial && isIndirect(trial.previous());
    }

    /// Whether an endpoint is a relay or a WebSocket connection.
    private boolean isIndirect(Endpoint endpoint) {
        return !kinds.apply(endpoint).isDirectUdp();
    }

    /// Whether the endpoint in use must pass a check before relay selection may rely on it.
    boolean isUnproven() {
        return isOnTrial() || failed.contains(current());
    }

    @Nullable Endpoint lastDirect() {
        return fallbacks.lastDirect();
    }

    /// The relays that carry the traffic, or are about to.
    List<Endpoint> activeRelays() {
        Endpoint current = current();
        if (current != null && isRelayed()) {
            return List.of(current);
        }
        return !works() && activity.hasEverReceived() && fallbacks.isPeerAlive()
                ? fallbacks.relays()
                : List.of();
    }

    FailedEndpoints failed() {
        return failed;
    }

    PeerActivity activity() {
        return activity;
    }
}
