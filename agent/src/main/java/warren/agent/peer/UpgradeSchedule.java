// SPDX-License-Identifier: Apache-2.0
package warren.agent.peer;

import java.util.concurrent.TimeUnit;

/// Decides when the next [ProbeAttempt] for a peer may begin. Pure: time is a parameter.
final class UpgradeSchedule {
    /// Seconds from one attempt to use a better endpoint to the next; the last value repeats. A NAT
    /// drops the conntrack entry of an unsolicited probe after 30 s of silence.
    private static final int[] UPGRADE_SECONDS = {1, 4, 40, 120, 300, 900};

    /// The first step of a schedule that is not in a hurry.
    private static final int RELAXED = 2;

    /// The pause between attempts while no endpoint works.
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

    /// The TTL for hole punching, by attempt. The distance to the peer's NAT is unknown.
    private static final int[] HOPS = {4, 8, 2};

    private int attempts;
    private long nextNanos;
    private long sentAtAttempt = -1;
    private boolean regained;

    UpgradeSchedule(long nowNanos) {
        this.nextNanos = nowNanos;
    }

    /// Starts over, with an attempt right now.
    void reset(long nowNanos) {
        attempts = 0;
        nextNanos = nowNanos;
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
    void kindChanged(boolean soon, boolean regainedUdp, long nowNanos) {
        regained = regainedUdp;
        attempts = soon ? 0 : RELAXED;
        nextNanos = nowNanos + TimeUnit.SECONDS.toNanos(UPGRADE_SECONDS[attempts]);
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
    void attemptEnded(boolean lost, long nowNanos) {
        if (lost) {
            nextNanos = nowNanos + RETRY_NANOS;
            return;
        }
        attempts = Math.min(attempts + 1, UPGRADE_SECONDS.length - 1);
        regained &= attempts <= RELAXED;
        nextNanos = nowNanos + TimeUnit.SECONDS.toNanos(UPGRADE_SECONDS[attempts]);
    }

    /// A peer that has been sent nothing since the last attempt needs no better endpoint.
    boolean isDue(long sentBytes, long nowNanos) {
        return nextNanos - nowNanos <= 0 && sentBytes != sentAtAttempt;
    }

    /// When to ask [#isDue] again.
    long dueNanos(long nowNanos) {
        return nextNanos - nowNanos > 0 ? nextNanos : nowNanos + RETRY_NANOS;
    }

    int punchingHops() {
        return HOPS[attempts % HOPS.length];
    }
}
