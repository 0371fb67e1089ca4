// SPDX-License-Identifier: Apache-2.0
package warren.agent.peer;

import java.util.concurrent.TimeUnit;
import warren.agent.host.Deadlines;

/// Decides when the [PathFinder] runs. A run visits every peer, and each peer has its own events
/// and deadlines, so without a pause the work would be quadratic. Pure: time is a parameter.
final class FinderSchedule {
    /// Events this close together cause one run.
    private static final long GATHER_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    /// The shortest pause between two runs, per peer. A run takes about a twentieth of that.
    private static final long PAUSE_PER_PEER_NANOS = TimeUnit.MICROSECONDS.toNanos(100);

    private long dueNanos;
    private long allowedNanos;

    FinderSchedule(long nowNanos) {
        this.dueNanos = nowNanos;
        this.allowedNanos = nowNanos;
    }

    long dueNanos() {
        return dueNanos;
    }

    /// Asks for a run soon, because of an event.
    void request(long nowNanos) {
        long soon = Deadlines.later(nowNanos + GATHER_NANOS, allowedNanos);
        dueNanos = Deadlines.earlier(dueNanos, soon);
    }

    /// @param wantedNanos when the finder wants to run again
    void ran(long wantedNanos, int peers, long nowNanos) {
        allowedNanos = nowNanos + peers * PAUSE_PER_PEER_NANOS;
        dueNanos = Deadlines.later(wantedNanos, allowedNanos);
    }
}
