// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import warren.net.Endpoint;
import warren.paths.PathState.Failed;
import warren.paths.PathState.Lost;
import warren.paths.PathState.Trial;

/// Probes the endpoints of one peer, and finds the best that replies. It only reads the
/// [PathState], because a probe reply finds a candidate and proves nothing.
///
/// | Endpoint in use | What is probed |
/// |---|---|
/// | None, or a lost one | All direct endpoints |
/// | A relay, or a far endpoint | Better endpoints, from time to time and only with traffic |
/// | A WebSocket connection | Better endpoints, by the client; see [EntryPoint] |
/// | One on a link of this host | Nothing |
final class EndpointSearch {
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
    private final PeerActivity activity;
    private final FailedEndpoints failed;
    private final Fallbacks fallbacks;
    private final ProbeAttempt attempt;
    private final UpgradeSchedule schedule;

    private List<Endpoint> direct = List.of();
    private PathTime punchAt;

    /// The source of the peer's last probe. It may be the only port that its NAT maps for this
    /// node.
    private @Nullable Endpoint source;

    /// @param upgrades whether this end switches to better endpoints. If both did, they would
    ///     interfere
    EndpointSearch(
            boolean upgrades,
            Function<Endpoint, PathKind> kinds,
            PeerActivity activity,
            FailedEndpoints failed,
            Fallbacks fallbacks,
            PathTime now) {
        this.upgrades = upgrades;
        this.kinds = kinds;
        this.activity = activity;
        this.failed = failed;
        this.fallbacks = fallbacks;
        this.attempt = new ProbeAttempt(now);
        this.schedule = new UpgradeSchedule(now);
        this.punchAt = now;
    }

    /// The endpoints in the peer's record.
    List<Endpoint> direct() {
        return direct;
    }

    void update(PathState state, List<Endpoint> endpoints, PathTime now) {
        boolean changed = !direct.equals(endpoints);
        direct = endpoints;
        if (changed && state instanceof Lost) {
            attempt.hurry(now);
            retrySoon(now);
        } else if (changed && isRelayed(state)) {
            schedule.resetPauses();
            start(true, now);
        }
    }

    /// Notes that the path has moved to another endpoint.
    void moved(@Nullable PathKind before, @Nullable PathKind after, PathTime now) {
        if (after != before && !(PathKind.isConnection(after) && PathKind.isConnection(before))) {
            // A better endpoint worked until now, or direct ones were never tried.
            boolean soon =
                    after != null
                            && (after.isRelay() || (before != null && before.isBetterThan(after)));
            boolean regained = before == PathKind.WEBSOCKET_RELAY && after == PathKind.RELAY;
            schedule.kindChanged(soon, regained, now);
        }
    }

    void retrySoon(PathTime now) {
        schedule.reset(now);
    }

    /// @param call see [Round#call]
    void start(boolean call, PathTime now) {
        attempt.start(call, now);
        schedule.attemptBegan(activity.sentBytes());
    }

    /// Takes part in a search that the peer has started.
    void join(PathTime now) {
        if (!attempt.isRunning()) {
            start(false, now);
        }
        attempt.hurry(now);
    }

    /// Returns the endpoints to probe at once, because the peer has called. The peer takes the
    /// reply to mean that this node's NAT has a mapping for it, so these cannot wait for a round.
    List<Endpoint> punch(PathTime now) {
        if (now.isBefore(punchAt)) {
            return List.of();
        }
        punchAt = now.plus(Timings.SEARCH);
        return direct;
    }

    void stop() {
        attempt.stop();
    }

    boolean isRunning() {
        return attempt.isRunning();
    }

    void callAnswered() {
        attempt.callAnswered();
    }

    /// Notes a probe from the peer, and returns whether a round is due because of it.
    boolean probedFrom(PathState state, Endpoint endpoint, PathTime now) {
        boolean changed = !endpoint.equals(source) && !endpoint.equals(state.endpoint());
        source = endpoint;
        attempt.callAnswered();
        boolean helps = changed && (state instanceof Lost || isRelayed(state));
        if (helps) {
            join(now);
        }
        return helps;
    }

    /// Notes a probe reply from an endpoint that is not in use.
    void answered(PathState state, Endpoint endpoint, PathTime now) {
        if (attempt.isRunning()
                && isWanted(state, endpoint)
                && mayTry(state, endpoint, now)
                && beats(endpoint, attempt.best())) {
            long grace = isNear(endpoint) && !failed.contains(endpoint) ? 0 : Timings.BETTER_REPLY;
            long headStart = state.endpoint() == null ? headStartNanos() : 0;
            attempt.found(endpoint, now.plus(grace + headStart));
        }
    }

    /// During a short silence the peer may be running a trial. That is no reason to return to a
    /// failed endpoint, or to leave a relay that still answers.
    boolean mayTry(PathState state, Endpoint endpoint, PathTime now) {
        if (state instanceof Failed && isRelayed(state) && fallbacks.hasNewRelay()) {
            // A filter near either end would also affect the direct path.
            return kinds.apply(endpoint).isRelay();
        }
        if (state instanceof Failed
                || (state instanceof Lost lost && now.since(lost.since()) >= Timings.RELAY_TURN)) {
            return failed.mayTry(endpoint, true, now);
        }
        if (!upgrades
                && activity.hasEverReceived()
                && isRelayed(state)
                && fallbacks.relays().contains(state.endpoint())) {
            return false;
        }
        return state instanceof Lost
                ? !failed.contains(endpoint)
                : failed.mayTry(endpoint, false, now);
    }

    /// Ends a search that has found an endpoint or has timed out.
    ///
    /// @return the endpoint to use; null if there is none
    @Nullable Endpoint finishIfDone(PathState state, PathTime now) {
        if (!attempt.isRunning()) {
            return null;
        }
        Endpoint best = attempt.takeBest(now);
        if (best != null && isWanted(state, best)) {
            attempt.stop();
            return best;
        }
        boolean lost = state instanceof Lost;
        if ((!lost && !isImprovable(state)) || attempt.hasFailed(timeoutNanos(state), now)) {
            attempt.stop();
            schedule.attemptEnded(lost, now);
        }
        return null;
    }

    private long timeoutNanos(PathState state) {
        boolean lost = state instanceof Lost;
        boolean relayed = isRelayed(state);
        List<Endpoint> relays = fallbacks.relays();
        boolean first = !activity.hasEverReceived() && !relays.isEmpty();
        boolean relayDied = relayed && !relays.isEmpty() && !relays.contains(state.endpoint());
        boolean awaited = lost && !relayed && fallbacks.isPeerWaiting();
        long timeout = first || relayDied || awaited ? Timings.SHORT_SEARCH : Timings.SEARCH;
        return timeout + (lost ? headStartNanos() : 0);
    }

    /// Starts a search if one is due, and returns the probes to send now.
    Round round(PathState state, PathTime now) {
        if (!attempt.isRunning()
                && schedule.isDue(activity.sentBytes(), now)
                && mayImprove(state)) {
            start(isRelayed(state), now);
        }
        if (!attempt.isRoundDue(now)) {
            return Round.NONE;
        }
        attempt.beginRound(activity.sentBytes() == 0, now);
        List<Endpoint> due = targets(state);
        due.removeIf(each -> !beats(each, attempt.best()));
        return attempt.probes(due, state instanceof Lost ? 0 : schedule.punchingHops());
    }

    PathTime dueAt(PathTime now) {
        return attempt.isRunning() ? attempt.dueAt() : schedule.dueAt(now);
    }

    private boolean mayImprove(PathState state) {
        return state instanceof Lost
                || ((upgrades(state) || schedule.hasRegainedUdp()) && isImprovable(state));
    }

    private boolean isImprovable(PathState state) {
        Endpoint current = state.endpoint();
        return current != null && knowsOtherEndpoint(current) && !targets(state).isEmpty();
    }

    /// False for most peers, which then need no list of targets in each run.
    private boolean knowsOtherEndpoint(Endpoint current) {
        Endpoint last = fallbacks.lastDirect();
        return direct.size() > 1
                || (!direct.isEmpty() && !direct.getFirst().equals(current))
                || (last != null && !last.equals(current))
                || (source != null && !source.equals(current));
    }

    /// The endpoints that would be better than the one in use. A peer behind NAT is first probed
    /// only on-link, because its other endpoints need hole punching from both sides.
    private List<Endpoint> targets(PathState state) {
        Set<Endpoint> all = new LinkedHashSet<>(direct);
        if (fallbacks.lastDirect() != null) {
            all.add(fallbacks.lastDirect());
        }
        if (source != null) {
            all.add(source);
        }
        if (!(state instanceof Lost lost)) {
            all.removeIf(each -> !isBetter(each, state.endpoint()));
        } else if (awaitsRelay(lost)) {
            all.removeIf(each -> !isNear(each) && !each.equals(source));
        }
        return new ArrayList<>(all);
    }

    /// Whether the first contact with a peer behind NAT is about to go through a relay.
    private boolean awaitsRelay(Lost state) {
        return !activity.hasEverReceived()
                && !isRelayed(state)
                && fallbacks.peerNeedsRelays()
                && (!fallbacks.relays().isEmpty()
                        || attempt.lastRoundAt().since(state.since()) < Timings.RELAY_SEARCH);
    }

    private boolean isWanted(PathState state, Endpoint endpoint) {
        return state instanceof Lost
                || (!(state instanceof Trial)
                        && upgrades(state)
                        && isBetter(endpoint, state.endpoint()));
    }

    /// Over WebSocket the client upgrades, because it also has to move its other peers.
    private boolean upgrades(PathState state) {
        PathKind kind = kind(state);
        return PathKind.isConnection(kind) ? kind == PathKind.WEBSOCKET : upgrades;
    }

    /// Endpoints that have failed take turns, whatever their kind.
    private boolean beats(Endpoint one, @Nullable Endpoint other) {
        return other == null
                || failed.failedEarlier(one, other)
                || (isBetter(one, other) && !failed.failedEarlier(other, one));
    }

    boolean isBetter(Endpoint one, @Nullable Endpoint other) {
        return other == null || kinds.apply(one).isBetterThan(kinds.apply(other));
    }

    private long headStartNanos() {
        return upgrades ? 0 : Timings.HEAD_START;
    }

    private boolean isNear(Endpoint endpoint) {
        return kinds.apply(endpoint).isBetterThan(PathKind.FAR);
    }

    private boolean isRelayed(PathState state) {
        PathKind kind = kind(state);
        return kind != null && kind.isRelay();
    }

    private @Nullable PathKind kind(PathState state) {
        Endpoint current = state.endpoint();
        return current == null ? null : kinds.apply(current);
    }
}
