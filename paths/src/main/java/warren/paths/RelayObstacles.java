// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import warren.net.Endpoint;

/// Finds out whether this node cannot use an entry point's relay over UDP, although the tunnel to
/// the entry point works. It sends nothing while all members are reachable over UDP.
///
/// | Obstacle | Sign | Way around |
/// |---|---|---|
/// | The relay's port is closed | Registrations go unanswered | Register over WebSocket |
/// | Handshakes are filtered | Probes that resemble them are lost | Move the tunnel to WebSocket |
///
/// Behind a filter on handshakes, the tunnel works only until its session expires. Moving it early
/// lets new sessions through the relay, and spares the tunnel the later outage.
final class RelayObstacles {
    /// This many tests in a row must lose all their handshake probes, so that loss at random is not
    /// taken for a filter.
    private static final int TESTS = 3;

    private static final int HANDSHAKE_PROBES = 3;

    private final Peer peer;
    private final EntryPoints.Outbox outbox;
    private final Relays relays;

    private boolean portSilent;

    /// The unanswered registrations over UDP since this node began to register over WebSocket.
    private int portRetries;

    private PathTime portRetryAt;

    /// The tests in a row in which only the plain probe was answered.
    private int filteredTests;

    private PathTime testAt;

    RelayObstacles(Peer peer, EntryPoints.Outbox outbox, Relays relays, PathTime now) {
        this.peer = peer;
        this.outbox = outbox;
        this.relays = relays;
        this.portRetryAt = now;
        this.testAt = now;
    }

    boolean isPortSilent() {
        return portSilent;
    }

    RelayPort port() {
        return switch (portRetries) {
            case 0 -> RelayPort.OPEN;
            case 1 -> RelayPort.AVOIDED;
            default -> RelayPort.CLOSED;
        };
    }

    boolean areHandshakesFiltered() {
        return filteredTests >= TESTS;
    }

    /// Looks for both obstacles.
    ///
    /// @param stranded whether another member runs, but is unreachable
    /// @param relaying whether traffic uses the relay over WebSocket, as after the tunnel to the
    ///     entry point has regained UDP
    void run(boolean stranded, boolean relaying, PathTime now) {
        Endpoint tunnel = peer.path().current();
        if (tunnel == null || !peer.kind(tunnel).isDirectUdp()) {
            portAnswered();
            filteredTests = 0;
            return;
        }
        boolean works = !peer.isFailing() && !peer.path().isUnproven();
        portSilent =
                portSilent
                        ? stranded || relays.isUsable(peer.id())
                        : works && (stranded || relaying) && relays.isSilent(peer.id());
        if (!stranded) {
            filteredTests = 0;
        } else if (works && peer.endpoints().answersDisguisedProbes() && now.hasReached(testAt)) {
            testHandshakes(tunnel, now);
        }
    }

    /// Registers over UDP from time to time, while WebSocket replaces the silent port.
    ///
    /// @param connected whether there is a WebSocket connection to the entry point
    void retryPort(boolean connected, PathTime now) {
        Endpoint tunnel = peer.path().current();
        if (!portSilent || !connected || tunnel == null) {
            portRetries = 0;
        } else if (portRetries == 0 || now.hasReached(portRetryAt)) {
            portRetries++;
            portRetryAt = now.plus(Timings.RELAY_PORT_RETRY);
            outbox.register(peer, RelayEndpoints.of(tunnel));
        }
    }

    private void testHandshakes(Endpoint tunnel, PathTime now) {
        testAt = now.plus(Timings.FILTER_TEST_PAUSE);
        FilterTest test = new FilterTest(peer, tunnel, HANDSHAKE_PROBES, 0);
        test.send(outbox::probe, repliedAt -> replied(test, repliedAt));
    }

    private boolean replied(FilterTest test, PathTime now) {
        if (test.filter() == null) {
            filteredTests = 0;
            return false;
        }
        if (++filteredTests < TESTS) {
            testAt = now.plus(Timings.ENTRY_PROBE);
        }
        return true;
    }

    /// Notes that the relay has answered a registration over UDP.
    void portAnswered() {
        portSilent = false;
        portRetries = 0;
    }

    /// When the port is retried or a series of tests continues, or `otherwise` if that is earlier.
    PathTime dueAt(PathTime otherwise, PathTime now) {
        PathTime due = portRetries > 0 ? PathTime.earlier(portRetryAt, otherwise) : otherwise;
        return filteredTests > 0 && now.isBefore(testAt) ? PathTime.earlier(testAt, due) : due;
    }
}
