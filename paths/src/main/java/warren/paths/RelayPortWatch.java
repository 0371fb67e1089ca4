// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import warren.cluster.probe.Probe;
import warren.net.Endpoint;

/// Finds out whether the UDP port of an entry point's relay is closed, although the tunnel to the
/// entry point works. This node then registers with the relay over WebSocket, and keeps trying the
/// port.
final class RelayPortWatch {
    private final Peer peer;
    private final PathRequests.Sender sender;
    private boolean silent;
    private RelayPort port = RelayPort.OPEN;

    /// How often the port has answered, or has ceased to matter.
    private long resets;

    private PathTime testAt;

    /// Means nothing while the port is open.
    private PathTime retryAt;

    RelayPortWatch(Peer peer, PathRequests.Sender sender, PathTime now) {
        this.peer = peer;
        this.sender = sender;
        this.testAt = now;
        this.retryAt = now;
    }

    /// Whether registrations over UDP go unanswered, so that a WebSocket connection is needed.
    boolean isSilent() {
        return silent;
    }

    RelayPort port() {
        return port;
    }

    /// Call this while registrations go unanswered. On a saturated link their replies are merely
    /// late, so the port counts as silent only if a later probe of the tunnel's port overtakes
    /// them.
    void test(Endpoint tunnel, PathTime now) {
        if (silent || now.isBefore(testAt)) {
            return;
        }
        testAt = now.plus(Timings.ENTRY_PROBE);
        long resetsBefore = resets;
        sender.probe(
                peer,
                tunnel,
                Probe.LENGTH,
                (_, _) -> {
                    silent |= resets == resetsBefore;
                    return silent;
                });
    }

    /// Returns whether to register over UDP now.
    ///
    /// @param connected whether there is a WebSocket connection to the entry point
    boolean takeRetry(boolean connected, PathTime now) {
        if (!silent || !connected) {
            port = RelayPort.OPEN;
            return false;
        }
        if (port != RelayPort.OPEN && now.isBefore(retryAt)) {
            return false;
        }
        port = port == RelayPort.OPEN ? RelayPort.AVOIDED : RelayPort.CLOSED;
        retryAt = now.plus(Timings.RELAY_PORT_RETRY);
        return true;
    }

    /// Forgets the silence, because the port has answered or no longer matters.
    void reset() {
        resets++;
        silent = false;
        port = RelayPort.OPEN;
    }

    /// When the port is retried, or `otherwise` if that is earlier.
    PathTime dueAt(PathTime otherwise) {
        return port == RelayPort.OPEN ? otherwise : PathTime.earlier(retryAt, otherwise);
    }
}
