// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// One application of the rule that a path works only if tunnel packets of a useful size pass in
/// both directions. It counts rounds instead of time, so a stalled agent fails no path.
///
/// Usually the first large echo request is answered, which ends the check. Otherwise each round
/// adds a small request and a probe outside the tunnel, whose replies show what kind of fault it
/// is.
///
/// Replies in under 40% of the rounds count as heavy loss. Once heavy loss is suspected, probes
/// must be answered in 80% of the rounds.
final class TunnelCheck {
    /// The largest packet that the tunnel carries over the smallest supported path MTU.
    static final int USEFUL_SIZE = TunnelMtu.MIN - TunnelMtu.OVERHEAD;

    /// How long a symptom must last. WireGuard repeats a lost handshake after 5 s.
    static final int ROUNDS = 12;

    /// A trial that fails interrupts traffic, so it is short.
    static final int TRIAL_ROUNDS = 4;

    /// Once a request was lost, most of a burst must be answered, so that a lucky packet proves
    /// nothing. A path that delivers 30% of packets answers six of eight in 1% of rounds, and a
    /// path that delivers 70% in 55%.
    private static final int BURST = 8;

    /// How many requests of a burst must be answered. A trial, or earlier heavy loss, adds one,
    /// because a false pass would move traffic from a path that works, or end a true report.
    private static final int QUORUM = 6;

    /// From the weakest evidence to the strongest.
    enum Reply {
        NONE,
        PROBE,
        SMALL,
        LARGE
    }

    /// What to send now.
    ///
    /// @param large how many large echo requests
    record Round(int number, int large) {
        /// The peer's kernel answers pings even without an agent, but a firewall may drop them. So
        /// every other round addresses the agent.
        boolean toAgent() {
            return number % 2 == 1;
        }

        /// Whether to add the small request and the probe.
        boolean diagnoses() {
            return number > 0;
        }

        /// Whether both the peer's kernel and its agent have had their turn.
        boolean isLate() {
            return number > 1;
        }

        Round withoutBurst() {
            return new Round(number, 1);
        }

        int packets() {
            return large + (diagnoses() ? 2 : 0);
        }
    }

    private final boolean trial;
    private final boolean lossy;
    private final boolean expectsPingReply;
    private final Map<Round, Integer> largeReplies = new HashMap<>();

    private int round;
    private int firstValidRound;
    private int lastReplyRound;
    private int largeReplyRound = -1;
    private Reply best = Reply.NONE;
    private int bestSinceRound;
    private int bestReplies;
    private boolean packetsCross;
    private boolean pingAnswered;

    /// @param trial whether the path is replacing one that works
    /// @param lossy whether an earlier check pointed to heavy loss, and none has passed since
    /// @param expectsPingReply whether the peer is known to answer pings. If not, the lack of a
    ///     reply in the first round is no sign of loss
    TunnelCheck(boolean trial, boolean lossy, boolean expectsPingReply) {
        this.expectsPingReply = expectsPingReply;
        this.trial = trial;
        this.lossy = lossy;
    }

    /// The round that is to be sent next.
    Round plan() {
        boolean burst = trial || best == Reply.LARGE || (round == 1 && expectsPingReply);
        return new Round(round, burst ? BURST : 1);
    }

    /// Notes that the planned round was sent, possibly without its burst.
    void roundSent() {
        round++;
    }

    /// Whether the check is still at the first request that the peer can answer. A peer that drops
    /// pings can answer only the second round, which addresses its agent.
    boolean isAtFirstRequest() {
        return round == 1 || (round == 2 && !expectsPingReply && !pingAnswered);
    }

    /// Whether a large request was answered since the last round began.
    boolean hasFreshLargeReply() {
        return largeReplyRound == round;
    }

    /// Discards the replies so far, because they say nothing about a new endpoint.
    void endpointChanged() {
        if (firstValidRound == 0) { // only once, or rotating endpoints would prevent any result
            lastReplyRound = round;
        }
        firstValidRound = round;
        largeReplies.clear();
        best = Reply.NONE;
        packetsCross = false;
    }

    /// Notes whether the tunnels' counters at both ends show data arriving right now.
    void packetsCross(boolean crossing) {
        packetsCross = crossing;
    }

    /// Notes a reply, and returns whether the path has passed.
    boolean answered(Round request, Reply reply) {
        if (request.number < firstValidRound) {
            return false;
        }
        lastReplyRound = round;
        largeReplyRound = reply == Reply.LARGE ? round : largeReplyRound;
        if (reply.compareTo(best) > 0) {
            best = reply;
            bestSinceRound = round;
            bestReplies = 0;
        }
        bestReplies += reply == best ? 1 : 0;
        pingAnswered |= reply != Reply.PROBE && !request.toAgent();
        return reply == Reply.LARGE
                && largeReplies.merge(request, 1, Integer::sum) >= quorum(request);
    }

    private int quorum(Round request) {
        if (lostMostBefore(request)) {
            return BURST;
        }
        if (trial || lossy) {
            return QUORUM + 1;
        }
        return request.isLate() || request.large > 1 ? QUORUM : 1;
    }

    /// Whether earlier rounds lost more than half of their large requests. Rounds without any reply
    /// do not count, because an outage that has ended says nothing about loss. An earlier check
    /// with heavy loss counts as one lost burst.
    private boolean lostMostBefore(Round request) {
        int requests = lossy ? BURST : 0;
        int replies = 0;
        for (Map.Entry<Round, Integer> earlier : largeReplies.entrySet()) {
            if (earlier.getKey().number < request.number) {
                requests += earlier.getKey().large;
                replies += earlier.getValue();
            }
        }
        return 2 * replies < requests;
    }

    /// Whether some requests are answered and others like them are not, as under congestion.
    boolean showsLoss() {
        return (best == Reply.LARGE && round > bestSinceRound) || isSporadic();
    }

    /// Whether the peer's kernel has answered a ping during this check.
    boolean wasPingAnswered() {
        return pingAnswered;
    }

    /// Whether the check has run for longer than a failure normally takes. Under heavy loss, lucky
    /// replies and changes of the endpoint keep postponing the result.
    boolean isOverdue() {
        return round >= ROUNDS + TRIAL_ROUNDS;
    }

    /// The fault that the replies so far point to; null if it is too early to tell.
    @Nullable TunnelHealth suspicion() {
        return !trial && hasLasted(TRIAL_ROUNDS) ? symptom() : null;
    }

    /// Why the echo requests have failed; null while the check continues.
    @Nullable TunnelHealth failure() {
        if (trial ? round >= TRIAL_ROUNDS : hasLasted(ROUNDS)) {
            return symptom();
        }
        return round - lastReplyRound >= ROUNDS ? TunnelHealth.SILENT : null;
    }

    @Override
    public String toString() {
        return "round " + round;
    }

    private boolean hasLasted(int rounds) {
        return best != Reply.NONE && lastReplyRound - bestSinceRound >= rounds;
    }

    /// A filter passes the same requests every time, or in every other round if the peer drops
    /// pings or has no agent. Under heavy loss, it is chance which requests are answered. Once that
    /// is suspected, probes must be answered in nearly every round.
    private boolean isSporadic() {
        int percent = lossy && best == Reply.PROBE ? 80 : 40;
        return best != Reply.NONE && 100 * bestReplies < percent * (round - bestSinceRound);
    }

    private TunnelHealth symptom() {
        if (isSporadic()) {
            return TunnelHealth.LOSSY;
        }
        return switch (best) {
            case NONE -> TunnelHealth.SILENT;
            case PROBE ->
                    packetsCross && !trial ? TunnelHealth.ECHOES_DROPPED : TunnelHealth.FILTERED;
            case SMALL -> TunnelHealth.SMALL_ONLY;
            case LARGE -> TunnelHealth.LOSSY;
        };
    }
}
