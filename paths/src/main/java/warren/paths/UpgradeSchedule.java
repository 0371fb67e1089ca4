// SPDX-License-Identifier: Apache-2.0
package warren.paths;

/// Decides when the next [ProbeAttempt] for a peer may begin.
final class UpgradeSchedule {
    /// The first step of a schedule that is not in a hurry.
    private static final int RELAXED = 2;

    /// The TTL for hole punching, by attempt. The distance to the peer's NAT is unknown.
    private static final int[] HOPS = {4, 8, 2};

    private int attempts;
    private PathTime nextAt;
    private long sentAtAttempt = -1;
    private boolean regained;

    UpgradeSchedule(PathTime now) {
        this.nextAt = now;
    }

    /// Starts over, with an attempt right now.
    void reset(PathTime now) {
        attempts = 0;
        nextAt = now;
        sentAtAttempt = -1;
    }

    /// Starts over after the current attempt.
    void resetPauses() {
        attempts = 0;
    }

    /// Starts over for another kind of path.
    ///
    /// @param soon whether a better path is likely to work
    /// @param regainedUdp see [#hasRegainedUdp]
    void kindChanged(boolean soon, boolean regainedUdp, PathTime now) {
        regained = regainedUdp;
        attempts = soon ? 0 : RELAXED;
        nextAt = now.plus(Timings.UPGRADE_PAUSES.get(attempts));
        sentAtAttempt = -1;
    }

    /// Whether this node has just regained UDP. Only this node knows that, so it makes the first
    /// attempts even if the peer is the end that upgrades.
    boolean hasRegainedUdp() {
        return regained;
    }

    /// @param sentBytes what the tunnel has sent to the peer so far
    void attemptBegan(long sentBytes) {
        sentAtAttempt = sentBytes;
    }

    /// @param lost whether no endpoint works
    void attemptEnded(boolean lost, PathTime now) {
        if (lost) {
            nextAt = now.plus(Timings.SEARCH_PAUSE);
            return;
        }
        attempts = Math.min(attempts + 1, Timings.UPGRADE_PAUSES.size() - 1);
        regained &= attempts <= RELAXED;
        nextAt = now.plus(Timings.UPGRADE_PAUSES.get(attempts));
    }

    /// A peer that has been sent nothing since the last attempt needs no better endpoint.
    boolean isDue(long sentBytes, PathTime now) {
        return now.hasReached(nextAt) && sentBytes != sentAtAttempt;
    }

    /// When to ask [#isDue] again.
    PathTime dueAt(PathTime now) {
        return now.isBefore(nextAt) ? nextAt : now.plus(Timings.SEARCH_PAUSE);
    }

    int punchingHops() {
        return HOPS[attempts % HOPS.length];
    }
}
