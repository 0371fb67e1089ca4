// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.net.Endpoint;

/// Gives each of a peer's endpoints ten seconds of traffic while no session comes up. This needs no
/// probe replies: the peer's agent may be down.
final class CandidateRotation {
    private @Nullable Endpoint candidate;
    private List<Endpoint> candidates = List.of();

    /// When the turn began. Means nothing while there is no `candidate`.
    private PathTime turnAt = new PathTime(0);

    private long sentBytes;

    /// Whether anything has been sent during this turn.
    private boolean used;

    void observe(long sent) {
        used |= sent > sentBytes;
        sentBytes = sent;
    }

    void startTurn(Endpoint endpoint, List<Endpoint> all, PathTime now) {
        candidate = endpoint;
        candidates = all;
        turnAt = now;
        used = false;
    }

    void stop() {
        candidate = null;
    }

    /// The endpoint whose turn starts now; null if the current turn continues.
    ///
    /// @param works whether `current` is presumed to work
    /// @param all best first, and not empty
    @Nullable Endpoint next(Endpoint current, boolean works, List<Endpoint> all, PathTime now) {
        if (candidate == null) { // an inherited or roamed endpoint gets its turn first
            return current;
        }
        if (!candidates.equals(all)) {
            return works && all.contains(current) ? current : all.getFirst();
        }
        if (!used) {
            turnAt = now;
        }
        return now.since(turnAt) < Timings.CANDIDATE_TURN
                ? null
                : all.get((all.indexOf(candidate) + 1) % all.size());
    }
}
