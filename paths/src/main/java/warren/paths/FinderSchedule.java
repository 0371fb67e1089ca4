// SPDX-License-Identifier: Apache-2.0
package warren.paths;

/// Decides when the [PathFinder] runs. A run visits every peer, and each peer has its own events
/// and deadlines, so without a pause the work would be quadratic.
final class FinderSchedule {
    private PathTime dueAt;
    private PathTime allowedAt;

    FinderSchedule(PathTime now) {
        this.dueAt = now;
        this.allowedAt = now;
    }

    PathTime dueAt() {
        return dueAt;
    }

    /// Asks for a run soon, because of an event.
    void request(PathTime now) {
        PathTime soon = PathTime.later(now.plus(Timings.EVENT_GATHERING), allowedAt);
        dueAt = PathTime.earlier(dueAt, soon);
    }

    /// @param wantedAt when the finder wants to run again
    void ran(PathTime wantedAt, int peers, PathTime now) {
        allowedAt = now.plus(peers * Timings.RUN_PAUSE_PER_PEER);
        dueAt = PathTime.later(wantedAt, allowedAt);
    }
}
