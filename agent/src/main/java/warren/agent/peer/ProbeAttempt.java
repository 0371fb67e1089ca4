// SPDX-License-Identifier: Apache-2.0
package warren.agent.peer;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import warren.agent.host.Deadlines;
import warren.net.Endpoint;

/// Paces the rounds of one search for a peer's endpoint, and remembers the best endpoint that has
/// replied. A new instance is already running. Pure: time is a parameter.
final class ProbeAttempt {
    private static final long REPEAT_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /// The probe interval for a peer without traffic. There may be a thousand of those.
    private static final long IDLE_REPEAT_NANOS = TimeUnit.MILLISECONDS.toNanos(800);

    /// How many rounds include a call.
    private static final int CALLS = 3;

    private boolean running = true;
    private boolean calling;

    /// Whether the peer has received the call. Only then has it created a mapping in its NAT.
    private boolean callAnswered;

    private int round;
    private long roundNanos;
    private long beganNanos;
    private long dueNanos;
    private @Nullable Endpoint found;
    private long foundNanos;

    ProbeAttempt(long nowNanos) {
        this.beganNanos = nowNanos;
        this.roundNanos = nowNanos - REPEAT_NANOS;
        this.dueNanos = nowNanos;
    }

    /// @param call whether to ask the peer, through the tunnel, to probe this node too
    void start(boolean call, long nowNanos) {
        running = true;
        calling = call;
        callAnswered = false;
        round = 0;
        found = null;
        beganNanos = nowNanos;
        hurry(nowNanos);
    }

    void stop() {
        running = false;
    }

    boolean isRunning() {
        return running;
    }

    /// Sends the next round as early as the rate limit allows, which holds whatever the peer does.
    void hurry(long nowNanos) {
        dueNanos = Deadlines.later(roundNanos + REPEAT_NANOS, nowNanos);
    }

    void callAnswered() {
        callAnswered = true;
    }

    /// The best endpoint that has replied; null if there is none.
    @Nullable Endpoint best() {
        return found;
    }

    /// @param useNanos when to stop waiting for a better endpoint
    void found(Endpoint endpoint, long useNanos) {
        found = endpoint;
        foundNanos = useNanos;
    }

    /// Removes and returns the best endpoint once its wait is over; null until then.
    @Nullable Endpoint takeBest(long nowNanos) {
        Endpoint best = foundNanos - nowNanos <= 0 ? found : null;
        if (best != null) {
            found = null;
        }
        return best;
    }

    /// Whether nothing has replied for this long.
    boolean hasFailed(long timeoutNanos, long nowNanos) {
        return found == null && nowNanos - beganNanos >= timeoutNanos;
    }

    boolean isRoundDue(long nowNanos) {
        return running && dueNanos - nowNanos <= 0;
    }

    long lastRoundNanos() {
        return roundNanos;
    }

    /// @param idle whether the tunnel has never sent anything to the peer
    void beginRound(boolean idle, long nowNanos) {
        roundNanos = nowNanos;
        dueNanos = nowNanos + (idle ? IDLE_REPEAT_NANOS : REPEAT_NANOS);
    }

    /// Returns the probes of the round that has begun.
    ///
    /// @param punchingHops the TTL to use until the peer answers the call; 0 for the default
    PeerPath.Round probes(List<Endpoint> targets, int punchingHops) {
        return new PeerPath.Round(
                targets, calling && !callAnswered ? punchingHops : 0, calling && round++ < CALLS);
    }

    long dueNanos() {
        return found == null ? dueNanos : Deadlines.earlier(foundNanos, dueNanos);
    }
}
