// SPDX-License-Identifier: Apache-2.0
package warren.agent.peer;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import warren.net.Endpoint;

/// Gives each of a peer's endpoints ten seconds of traffic while no session comes up. This needs no
/// probe replies: the peer's agent may be down. Pure: time is a parameter.
final class CandidateRotation {
    /// Two handshake attempts, `Rekey-Timeout` apart.
    static final long TURN_NANOS = TimeUnit.SECONDS.toNanos(10);

    private @Nullable Endpoint candidate;
    private List<Endpoint> candidates = List.of();
    private long turnNanos;
    private long sentBytes;

    /// Whether anything has been sent during this turn.
    private boolean used;

    void observe(long sent) {
        used |= sent > sentBytes;
        sentBytes = sent;
    }

    void startTurn(Endpoint endpoint, List<Endpoint> all, long nowNanos) {
        candidate = endpoint;
        candidates = all;
        turnNanos = nowNanos;
        used = false;
    }

    void stop() {
        candidate = null;
    }

    /// The endpoint whose turn starts now; null if the current turn continues.
    ///
    /// @param works whether `current` is presumed to work
    /// @param all best first, and not empty
    @Nullable Endpoint next(Endpoint current, boolean works, List<Endpoint> all, long nowNanos) {
        if (candidate == null) { // an inherited or roamed endpoint gets its turn first
            return current;
        }
        if (!candidates.equals(all)) {
            return works && all.contains(current) ? current : all.getFirst();
        }
        if (!used) {
            turnNanos = nowNanos;
        }
        return nowNanos - turnNanos < TURN_NANOS
                ? null
                : all.get((all.indexOf(candidate) + 1) % all.size());
    }
}
