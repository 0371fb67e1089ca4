// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import warren.net.PeerState;

/// When a change of a peer's endpoint also starts a new session. Each constant includes the cases
/// of the constants before it.
///
/// A new session discards the packets that were queued for the previous handshake. A move from a
/// working path to a better one loses no packets in the userspace tunnel. Kernel WireGuard needs a
/// new session for that move, and loses a round trip or two of traffic.
public enum NewSession {
    /// Only if the tunnel would roam back on packets of the old session.
    IF_NEEDED,

    /// If there is a session. A relay forwards only sessions that began through it.
    IF_ESTABLISHED,

    /// Also if a handshake has begun. WireGuard would repeat that handshake only after 5 s. The
    /// kernel does not count a handshake that it could not send, so such a handshake still waits.
    IF_BEGUN,

    /// Even if the tunnel has sent nothing to the peer.
    ALWAYS;

    /// @param peer the state of the tunnel just before the change
    /// @param holdsEndpoints whether the tunnel keeps a new endpoint although packets of the old
    ///     session still arrive from the previous endpoint
    public boolean appliesTo(PeerState peer, boolean holdsEndpoints) {
        boolean established = peer.lastHandshake() != null;
        return switch (this) {
            case IF_NEEDED -> established && !holdsEndpoints;
            case IF_ESTABLISHED -> established;
            case IF_BEGUN -> established || peer.txBytes() > 0;
            case ALWAYS -> true;
        };
    }
}
