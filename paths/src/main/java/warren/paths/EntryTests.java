// SPDX-License-Identifier: Apache-2.0
package warren.paths;

/// Paces the tests of one entry point over WebSocket, while this node needs a connection to it.
final class EntryTests {
    /// The longest pause between two tests, in multiples of [Timings#ENTRY_TEST_PAUSE].
    private static final int MAX_PAUSES = 6;

    /// While tests fail, the pause grows only in large clusters, by one step for this many live
    /// peers. A node then notices soon that the entry point is back, and all nodes together cause
    /// about ten tests a second.
    private static final int PEERS_PER_PAUSE = 50;

    private int started;
    private long pauseNanos;
    private PathTime dueAt;

    /// The value of `started` when a test last passed; -1 if none has passed.
    private int passedAfter = -1;

    EntryTests(PathTime now) {
        this.dueAt = now;
    }

    /// The longest pause between tests that fail.
    static long longestPauseNanos(int livePeers) {
        return Math.clamp(livePeers / PEERS_PER_PAUSE, 1, MAX_PAUSES) * Timings.ENTRY_TEST_PAUSE;
    }

    /// Starts over, because no connection is needed.
    void reset(PathTime now) {
        started = 0;
        pauseNanos = 0;
        passedAfter = -1;
        dueAt = now;
    }

    /// Returns whether to start a test now.
    boolean takeTurn(int livePeers, PathTime now) {
        if (now.isBefore(dueAt)) {
            return false;
        }
        long limit =
                passedAfter == started
                        ? MAX_PAUSES * Timings.ENTRY_TEST_PAUSE
                        : longestPauseNanos(livePeers);
        pauseNanos = Math.min(pauseNanos + Timings.ENTRY_TEST_PAUSE, limit);
        started++;
        dueAt = now.plus(pauseNanos);
        return true;
    }

    void passed() {
        passedAfter = started;
    }

    boolean hasAnyPassed() {
        return passedAfter >= 0;
    }
}
