// SPDX-License-Identifier: Apache-2.0
package warren.paths;

/// Finds out whether the UDP port of an entry point's relay is closed, although the tunnel to the
/// entry point works. This node then registers with the relay over WebSocket, and keeps trying the
/// port.
final class RelayPortWatch {
    private boolean silent;
    private RelayPort port = RelayPort.OPEN;

    /// Means nothing while the port is open.
    private PathTime retryAt;

    RelayPortWatch(PathTime now) {
        this.retryAt = now;
    }

    /// Whether registrations over UDP go unanswered, so that a WebSocket connection is needed.
    boolean isSilent() {
        return silent;
    }

    RelayPort port() {
        return port;
    }

    /// @param suspected whether the relay is needed and silent, while the tunnel works
    /// @param stillNeeded whether a port that is known to be silent still matters
    void observe(boolean suspected, boolean stillNeeded) {
        silent = silent ? stillNeeded : suspected;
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

    /// Forgets the silence, because the port has answered or the tunnel no longer uses UDP.
    void reset() {
        silent = false;
        port = RelayPort.OPEN;
    }

    /// When the port is retried, or `otherwise` if that is earlier.
    PathTime dueAt(PathTime otherwise) {
        return port == RelayPort.OPEN ? otherwise : PathTime.earlier(retryAt, otherwise);
    }
}
