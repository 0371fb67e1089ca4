// SPDX-License-Identifier: Apache-2.0
package warren.paths;

/// What this node knows about the UDP port of an entry point's relay. See [RelayPortWatch].
enum RelayPort {
    /// Nothing speaks against the port, or no WebSocket connection could replace it.
    OPEN,

    /// Registrations there go unanswered, so this node registers over WebSocket.
    AVOIDED,

    /// Like [#AVOIDED], and a retry of the port has gone unanswered too. Only this is reported.
    CLOSED
}
