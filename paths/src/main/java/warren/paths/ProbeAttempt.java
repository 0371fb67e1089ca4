// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.net.Endpoint;

/// Paces the rounds of one search for a peer's endpoint, and remembers the best endpoint that has
/// replied. A new instance is already running.
final class ProbeAttempt {
    /// How many rounds include a call.
    private static final int CALLS = 3;

    private boolean running = true;
    private boolean calling;

    /// Whether the peer has received the call. Only then has it created a mapping in its NAT.
    private boolean callAnswered;

    private int round;
    private PathTime roundAt;
    private PathTime beganAt;
    private PathTime dueAt;
    private @Nullable Endpoint found;
    private PathTime foundAt;

    ProbeAttempt(PathTime now) {
        this.beganAt = now;
        this.foundAt = now;
        this.roundAt = now.plus(-Timings.SEARCH_ROUND);
        this.dueAt = now;
    }

    /// @param call whether to ask the peer, through the tunnel, to probe this node too
    void start(boolean call, PathTime now) {
        running = true;
        calling = call;
        callAnswered = false;
        round = 0;
        found = null;
        beganAt = now;
        hurry(now);
    }

    void stop() {
        running = false;
    }

    boolean isRunning() {
        return running;
    }

    /// Sends the next round as early as the rate limit allows, which holds whatever the peer does.
    void hurry(PathTime now) {
        dueAt = PathTime.later(roundAt.plus(Timings.SEARCH_ROUND), now);
    }

    void callAnswered() {
        callAnswered = true;
    }

    /// The best endpoint that has replied; null if there is none.
    @Nullable Endpoint best() {
        return found;
    }

    /// @param useAt when to stop waiting for a better endpoint
    void found(Endpoint endpoint, PathTime useAt) {
        found = endpoint;
        foundAt = useAt;
    }

    /// Removes and returns the best endpoint once its wait is over; null until then.
    @Nullable Endpoint takeBest(PathTime now) {
        Endpoint best = now.hasReached(foundAt) ? found : null;
        if (best != null) {
            found = null;
        }
        return best;
    }

    /// Whether nothing has replied for this long.
    boolean hasFailed(long timeoutNanos, PathTime now) {
        return found == null && now.since(beganAt) >= timeoutNanos;
    }

    boolean isRoundDue(PathTime now) {
        return running && now.hasReached(dueAt);
    }

    PathTime lastRoundAt() {
        return roundAt;
    }

    /// @param idle whether the tunnel has never sent anything to the peer
    void beginRound(boolean idle, PathTime now) {
        roundAt = now;
        dueAt = now.plus(idle ? Timings.IDLE_SEARCH_ROUND : Timings.SEARCH_ROUND);
    }

    /// Returns the probes of the round that has begun.
    ///
    /// @param punchingHops the TTL to use until the peer answers the call; 0 for the default
    EndpointSearch.Round probes(List<Endpoint> targets, int punchingHops) {
        return new EndpointSearch.Round(
                targets, calling && !callAnswered ? punchingHops : 0, calling && round++ < CALLS);
    }

    PathTime dueAt() {
        return found == null ? dueAt : PathTime.earlier(foundAt, dueAt);
    }
}
