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
import warren.agent.host.Deadlines;
import warren.net.Endpoint;
import warren.net.PeerState;

/// Chooses the endpoint of one peer. Pure: time is a parameter.
///
/// | endpoint in use        | what happens                                                    |
/// |------------------------|-----------------------------------------------------------------|
/// | none, or unanswered    | all direct ones are probed; the best that replies is used, or   |
/// |                        | else a relay                                                    |
/// | a relay, or a far one  | with traffic, both ends probe better ones from time to time     |
/// | on a link of this host | it stays while it works                                         |
/// | any, without a session | each candidate gets ten seconds of traffic: [#tryCandidates]    |
///
/// An endpoint that WireGuard learns by roaming counts as in use, and is kept while it works or
/// carries no traffic.
final class PeerPath {
    /// Better ones first.
    enum Kind {
        /// On a subnet that both nodes trust, where VXLAN may follow WireGuard.
        TRUSTED,
        /// On a link of this host.
        NEAR,
        FAR,
        /// Another member, which forwards.
        RELAY
    }

    /// Questions to send now.
    ///
    /// @param direct endpoints to ask
    /// @param hops how many routers the questions may pass; 0 for no limit. Those that end on their
    ///     way open this node's NAT, and are not seen by the peer's
    /// @param call whether to ask the peer through the tunnel too, so that it asks this node
    record Round(List<Endpoint> direct, int hops, boolean call) {
        static final Round NONE = new Round(List.of(), 0, false);
    }

    /// How long direct endpoints have to answer: of a peer that waits for its first, and of others.
    private static final long FIRST_NANOS = TimeUnit.MILLISECONDS.toNanos(400);

    private static final long TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(1500);
    private static final long REPEAT_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /// The same for a peer that nobody has sent anything to: there may be a thousand such.
    private static final long IDLE_REPEAT_NANOS = TimeUnit.MILLISECONDS.toNanos(800);

    /// How long a peer behind a NAT is not asked beyond it, while this node looks for a relay that
    /// both use. Many routers take what arrives first for a conversation of their own, and then
    /// give the peer another port for it.
    private static final long RELAY_NANOS = TimeUnit.SECONDS.toNanos(3);

    /// How long a far endpoint that has answered waits for a near one.
    private static final long GRACE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /// How much longer one end waits before it chooses the endpoint of a new session. If both begin
    /// one at the same time, both fail, and WireGuard tries again after 5 s.
    private static final long HEAD_START_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

    /// How long the peer may be silent behind a relay that works.
    private static final long RELAYED_SILENCE_NANOS = TimeUnit.SECONDS.toNanos(6);

    /// Without an agent, the peer's tunnel alone answers: within 10 s (whitepaper section 6.5).
    private static final long AGENTLESS_SILENCE_NANOS = TimeUnit.SECONDS.toNanos(12);

    /// How long the tunnel may take to use what was chosen.
    private static final long PENDING_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

    /// How long a candidate is tried without probes: two handshake attempts, `Rekey-Timeout` apart.
    private static final long TRIAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    /// Seconds from one attempt to use a better endpoint to the next; the last one repeats. A NAT
    /// that took a question for a new conversation forgets that after 30 s of silence.
    private static final int[] UPGRADES = {1, 4, 40, 120, 300, 900};

    /// By attempt. A peer's NAT may be near or far.
    private static final int[] HOPS = {4, 8, 2};

    private final boolean upgrades;
    private final Function<Endpoint, Kind> kinds;

    // Where the peer may be.
    private List<Endpoint> direct = List.of();
    private List<Endpoint> relays = List.of();

    /// Whether it sits behind a NAT, and needs relays itself.
    private boolean behindNat;

    /// Whether others get answers from its agent.
    private boolean alive;

    /// From where the peer has asked us: it may be the only port that its NAT has for us.
    private @Nullable Endpoint source;

    // What the tunnel uses, and what came back.
    private @Nullable Endpoint current;
    private @Nullable Endpoint lastDirect;
    private final PeerActivity activity;

    /// Whether the endpoint in use does not work as far as we know.
    private boolean lost = true;

    private long lostNanos;

    /// Whether the tunnel has ever got something from the peer.
    private boolean everReceived;

    // The questions of the current attempt.
    private boolean asking = true;
    private boolean calling;

    /// Whether the peer has heard the call. Only then has it opened its NAT.
    private boolean callAnswered;

    private int round;
    private long roundNanos;
    private long beganNanos;
    private long dueNanos;
    private @Nullable Endpoint found;
    private long foundNanos;

    // When the next attempt may begin.
    private int attempts;
    private long againNanos;
    private long sentWhenAsked = -1;

    // The endpoint that the tunnel has yet to use. The timeout starts at the next observation.
    private @Nullable Endpoint pending;
    private boolean pendingObserved;
    private long pendingUntilNanos;

    // The candidate on trial, and whether anything has been sent to it.
    private @Nullable Endpoint trial;
    private List<Endpoint> trialCandidates = List.of();
    private long trialNanos;
    private long trialBytes;
    private boolean trialUsed;

    /// @param upgrades whether this end changes to better endpoints. If both did, they would
    ///     disturb each other
    /// @param kinds of endpoints
    PeerPath(boolean upgrades, Function<Endpoint, Kind> kinds, long nowNanos) {
        this.upgrades = upgrades;
        this.kinds = kinds;
        this.activity = new PeerActivity(nowNanos);
        this.lostNanos = nowNanos;
        this.beganNanos = nowNanos;
        this.roundNanos = nowNanos - REPEAT_NANOS;
        this.dueNanos = nowNanos;
        this.againNanos = nowNanos;
    }

    /// Updates where the peer may be.
    ///
    /// @param usable relays that know this node, the pair's first choice first
    void know(PeerEndpoints reach, List<Endpoint> usable, long nowNanos) {
        boolean changed = !direct.equals(reach.direct());
        direct = reach.direct();
        relays = List.copyOf(usable);
        behindNat = !reach.relays().isEmpty();
        alive = reach.alive();
        if (changed && lost) {
            dueNanos = soon(nowNanos);
            moved(nowNanos);
        } else if (changed && isRelayed()) {
            attempts = 0;
            ask(nowNanos);
        }
    }

    /// Takes the peer's state from the tunnel's device.
    ///
    /// @param endpoint null if it has none, or one inside the tunnel
    void observe(PeerState state, @Nullable Endpoint endpoint, Instant now, long nowNanos) {
        if (!pendingObserved) {
            pendingObserved = true;
            pendingUntilNanos = nowNanos + PENDING_NANOS;
        }
        if (pending != null && (pending.equals(endpoint) || pendingUntilNanos - nowNanos <= 0)) {
            pending = null;
        }
        if (pending == null && !Objects.equals(endpoint, current)) {
            use(endpoint, nowNanos);
        }
        if (activity.observe(state, endpoint, now, nowNanos)) {
            everReceived = true;
            lost = false;
        } else if (!lost && activity.isUnanswered(nowNanos)) {
            lost = true;
            lostNanos = nowNanos;
            ask(nowNanos);
        }
    }

    /// Notes that this node has other addresses. Better endpoints may be in reach now.
    void moved(long nowNanos) {
        attempts = 0;
        againNanos = nowNanos;
        sentWhenAsked = -1;
    }

    private void use(@Nullable Endpoint endpoint, long nowNanos) {
        Kind before = kind();
        current = endpoint;
        activity.restart(nowNanos);
        if (endpoint != null && !isRelayed()) {
            lastDirect = endpoint;
        }
        Kind now = kind();
        if (now != before) {
            // A better one worked until now, or direct ones were never tried.
            boolean worse = before != null && now != null && now.compareTo(before) > 0;
            attempts = worse || isRelayed() ? 0 : 2;
            againNanos = nowNanos + TimeUnit.SECONDS.toNanos(UPGRADES[attempts]);
            sentWhenAsked = -1;
        }
    }

    private @Nullable Kind kind() {
        return current == null ? null : kinds.apply(current);
    }

    private void heard(long nowNanos) {
        activity.heard(nowNanos);
        lost = false;
    }

    private void ask(long nowNanos) {
        asking = true;
        calling = isRelayed();
        callAnswered = false;
        round = 0;
        found = null;
        beganNanos = nowNanos;
        dueNanos = soon(nowNanos);
        sentWhenAsked = activity.sentBytes();
    }

    /// Notes that the peer has asked us from this endpoint.
    ///
    /// @return whether to call [#next] now
    boolean askedFrom(Endpoint endpoint, long nowNanos) {
        boolean changed = !endpoint.equals(source) && !endpoint.equals(current);
        source = endpoint;
        callAnswered = true;
        boolean helps = changed && (lost || isRelayed());
        if (helps) {
            join(nowNanos);
        }
        return helps;
    }

    /// Notes that the peer has asked us through the tunnel: it tries to reach us directly.
    ///
    /// @return whether to call [#next] now
    boolean called(long nowNanos) {
        if (isRelayed()) {
            join(nowNanos);
        }
        return isRelayed();
    }

    private void join(long nowNanos) {
        if (!asking) {
            ask(nowNanos);
            calling = false;
        }
        dueNanos = soon(nowNanos);
    }

    /// When to ask next where something is new: whatever a peer does, it is not asked more often.
    private long soon(long nowNanos) {
        return Deadlines.later(roundNanos + REPEAT_NANOS, nowNanos);
    }

    /// Notes that the peer has answered through the tunnel.
    void answeredInside(long nowNanos) {
        callAnswered = true;
        heard(nowNanos);
    }

    /// Notes that the peer has answered at this endpoint.
    void answered(Endpoint endpoint, long nowNanos) {
        if (endpoint.equals(current)) {
            heard(nowNanos);
        } else if (asking && isWanted(endpoint) && isBetter(endpoint, found)) {
            foundNanos =
                    nowNanos
                            + (isNear(endpoint) ? 0 : GRACE_NANOS)
                            + (current == null ? delay() : 0);
            found = endpoint;
        }
    }

    private long delay() {
        return upgrades ? 0 : HEAD_START_NANOS;
    }

    private boolean isWanted(Endpoint endpoint) {
        return lost || (upgrades && isBetter(endpoint, current));
    }

    private boolean isNear(Endpoint endpoint) {
        return kinds.apply(endpoint).compareTo(Kind.FAR) < 0;
    }

    private boolean isBetter(Endpoint one, @Nullable Endpoint other) {
        return other == null || kinds.apply(one).compareTo(kinds.apply(other)) < 0;
    }

    private void choose(Endpoint endpoint, long nowNanos) {
        switchTo(endpoint, direct, nowNanos);
        lost = false;
    }

    private void switchTo(Endpoint endpoint, List<Endpoint> candidates, long nowNanos) {
        pending = endpoint;
        pendingObserved = false;
        use(endpoint, nowNanos);
        startTrial(endpoint, candidates, nowNanos);
    }

    /// Chooses the first endpoint of a peer, and further ones while no session comes up. This needs
    /// no probe replies: the peer's agent may be down. Call it after each observation.
    ///
    /// @param candidates best first
    void tryCandidates(List<Endpoint> candidates, Instant now, long nowNanos) {
        Contact contact = activity.contact();
        trialUsed |= activity.sentBytes() > trialBytes;
        trialBytes = activity.sentBytes();
        if (pending != null) {
            return;
        }
        Endpoint last =
                contact.hadSession() ? activity.sessionEndpoint() : isRelayed() ? current : null;
        if (contact.state() == null && last != null) { // the device was restarted
            switchTo(last, candidates, nowNanos);
        } else if (candidates.isEmpty() || isRelayed()) {
            trial = null;
        } else if (contact.state() == null || current == null) {
            switchTo(candidates.getFirst(), candidates, nowNanos);
        } else if (contact.isConnected(now)) {
            trial = null;
        } else if (trial == null) { // an inherited or roamed endpoint gets its turn first
            startTrial(current, candidates, nowNanos);
        } else if (!trialCandidates.equals(candidates)) {
            boolean keep = !lost && candidates.contains(current);
            tryNext(keep ? current : candidates.getFirst(), candidates, nowNanos);
        } else if (!trialUsed) {
            trialNanos = nowNanos;
        } else if (nowNanos - trialNanos >= TRIAL_NANOS) {
            int next = (candidates.indexOf(trial) + 1) % candidates.size();
            tryNext(candidates.get(next), candidates, nowNanos);
        }
    }

    private void tryNext(Endpoint next, List<Endpoint> candidates, long nowNanos) {
        if (next.equals(current)) {
            startTrial(next, candidates, nowNanos);
        } else {
            switchTo(next, candidates, nowNanos);
        }
    }

    private void startTrial(Endpoint endpoint, List<Endpoint> candidates, long nowNanos) {
        trial = endpoint;
        trialCandidates = candidates;
        trialNanos = nowNanos;
        trialUsed = false;
    }

    /// Returns what to ask now. Call it at [#dueNanos], and after any news.
    Round next(long nowNanos) {
        if (asking) {
            settle(nowNanos);
        }
        if (!asking && lost) {
            fallBack(nowNanos);
        }
        if (!asking && againNanos - nowNanos <= 0 && mayImprove()) {
            ask(nowNanos);
        }
        return asking && dueNanos - nowNanos <= 0 ? round(nowNanos) : Round.NONE;
    }

    private Round round(long nowNanos) {
        roundNanos = nowNanos;
        dueNanos = nowNanos + (activity.sentBytes() > 0 ? REPEAT_NANOS : IDLE_REPEAT_NANOS);
        boolean opening = calling && !callAnswered && !lost;
        List<Endpoint> due = asked();
        if (found != null) {
            due.removeIf(each -> !isBetter(each, found));
        }
        Round now =
                new Round(due, opening ? HOPS[attempts % HOPS.length] : 0, calling && round < 3);
        round++;
        return now;
    }

    private void settle(long nowNanos) {
        Endpoint best = found;
        if (best != null && foundNanos - nowNanos <= 0) {
            found = null;
            if (isWanted(best)) {
                asking = false;
                choose(best, nowNanos);
                return;
            }
        }
        boolean first = !everReceived && !relays.isEmpty();
        boolean relayDied = isRelayed() && !relays.isEmpty() && !relays.contains(current);
        long timeout = first || relayDied ? FIRST_NANOS : TIMEOUT_NANOS;
        timeout += lost ? delay() : 0;
        boolean answers = !lost && !isImprovable();
        if (answers || (found == null && nowNanos - beganNanos >= timeout)) {
            asking = false;
            againNanos = nowNanos + (lost ? RETRY_NANOS : pauseNanos());
        }
    }

    private long pauseNanos() {
        attempts = Math.min(attempts + 1, UPGRADES.length - 1);
        return TimeUnit.SECONDS.toNanos(UPGRADES[attempts]);
    }

    /// Whether to look for a better endpoint, once it is time. Nobody needs one without traffic.
    private boolean mayImprove() {
        return activity.sentBytes() != sentWhenAsked && (lost || (upgrades && isImprovable()));
    }

    private boolean isImprovable() {
        return current != null && asked().stream().anyMatch(each -> isBetter(each, current));
    }

    /// The endpoints that would do better than the one in use. What a peer behind a NAT announces
    /// is asked first where it may be near: all else needs it to ask as well.
    private List<Endpoint> asked() {
        Set<Endpoint> all = new LinkedHashSet<>(direct);
        if (lastDirect != null) {
            all.add(lastDirect);
        }
        if (source != null) {
            all.add(source);
        }
        boolean awaited = !relays.isEmpty() || roundNanos - lostNanos < RELAY_NANOS;
        if (lost && !everReceived && !isRelayed() && behindNat && awaited) {
            all.removeIf(each -> !isNear(each) && !each.equals(source));
        } else if (!lost && current != null) {
            all.removeIf(each -> !isBetter(each, current));
        }
        return new ArrayList<>(all);
    }

    /// Chooses the first relay, or the next where the peer does not answer through one that works.
    /// After the last comes the direct endpoint that was in use: a peer whose agent is down answers
    /// no question.
    private void fallBack(long nowNanos) {
        List<Endpoint> all = new ArrayList<>(relays);
        if (lastDirect != null && !all.isEmpty()) {
            all.add(lastDirect);
        }
        int at = current == null ? -1 : all.indexOf(current);
        long timeout = isRelayed() ? RELAYED_SILENCE_NANOS : 0;
        timeout = alive ? timeout : AGENTLESS_SILENCE_NANOS;
        if (all.isEmpty() || (at >= 0 && activity.silentNanos(nowNanos) < timeout)) {
            return;
        }
        Endpoint next = all.get((at + 1) % all.size());
        if (!next.equals(current)) {
            choose(next, nowNanos);
        }
    }

    /// When [#next] has something to do, unless there is news before.
    long dueNanos(long nowNanos) {
        if (asking) {
            return found == null ? dueNanos : Deadlines.earlier(foundNanos, dueNanos);
        }
        return againNanos - nowNanos > 0 ? againNanos : nowNanos + RETRY_NANOS;
    }

    /// The endpoint to set in the tunnel's device; null to keep the one that it has.
    @Nullable Endpoint pending() {
        return pending;
    }

    @Nullable Endpoint current() {
        return current;
    }

    boolean isRelayed() {
        return kind() == Kind.RELAY;
    }

    /// Whether the peer answers, or nobody has asked it anything.
    boolean works() {
        return !lost;
    }

    /// Whether the peer has been out of reach for so long.
    boolean isLost(long nowNanos, long sinceNanos) {
        return lost && nowNanos - lostNanos >= sinceNanos;
    }

    PeerActivity activity() {
        return activity;
    }
}
