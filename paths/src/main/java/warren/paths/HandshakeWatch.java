// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import warren.net.Endpoint;

/// Finds out whether a filter drops handshakes on the UDP path to an entry point, although the
/// tunnel there still works.
///
/// Behind such a filter, the tunnel works only until its session expires. Moving the tunnel to
/// WebSocket early lets new sessions through the relay, and spares the tunnel the later outage.
final class HandshakeWatch {
    /// This many tests in a row must lose all their handshake probes, so that loss at random is not
    /// taken for a filter.
    private static final int TESTS = 3;

    private static final int HANDSHAKE_PROBES = 3;

    private final Peer peer;
    private final PathRequests.Sender sender;

    /// The tests in a row in which only the plain probe was answered.
    private int filteredTests;

    private PathTime testAt;

    HandshakeWatch(Peer peer, PathRequests.Sender sender, PathTime now) {
        this.peer = peer;
        this.sender = sender;
        this.testAt = now;
    }

    boolean isFiltered() {
        return filteredTests >= TESTS;
    }

    void reset() {
        filteredTests = 0;
    }

    /// Starts a test of the tunnel's endpoint, if a test is due.
    void test(Endpoint tunnel, PathTime now) {
        if (now.hasReached(testAt)) {
            testAt = now.plus(Timings.FILTER_TEST_PAUSE);
            FilterTest test = new FilterTest(peer, tunnel, HANDSHAKE_PROBES, 0);
            test.send(sender, repliedAt -> replied(test, repliedAt));
        }
    }

    private boolean replied(FilterTest test, PathTime now) {
        if (test.filter() == null) {
            reset();
            return false;
        }
        if (++filteredTests < TESTS) {
            testAt = now.plus(Timings.ENTRY_PROBE);
        }
        return true;
    }

    /// When a series of tests continues, or `otherwise` if that is earlier.
    PathTime dueAt(PathTime otherwise, PathTime now) {
        return filteredTests > 0 && now.isBefore(testAt)
                ? PathTime.earlier(testAt, otherwise)
                : otherwise;
    }
}
