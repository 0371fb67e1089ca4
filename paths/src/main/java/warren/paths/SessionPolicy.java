// SPDX-License-Identifier: Apache-2.0
package warren.paths;

/// Chooses the [NewSession] for each switch of one peer's endpoint. WireGuard repeats a lost
/// handshake only after 5 s, so a switch restarts a handshake that would otherwise delay it.
record SessionPolicy(PeerActivity activity, FailedEndpoints failed, Fallbacks fallbacks) {

    /// For an endpoint that has answered a probe, and replaces one that is of no use.
    NewSession forReplacement(PathTime now) {
        return activity.isHandshakeOverdue(now) ? NewSession.IF_BEGUN : NewSession.IF_NEEDED;
    }

    /// Like [#forReplacement], for the return from a trial, or a move to WebSocket.
    NewSession forFallback(PathKind to, PathTime now) {
        // The entry point's reply also makes gossip ping it. That handshake would still go to the
        // previous endpoint.
        boolean firstContact = to == PathKind.WEBSOCKET && !activity.hasEverReceived();
        return firstContact ? NewSession.ALWAYS : forReplacement(now);
    }

    /// A trial ends before WireGuard repeats a handshake. So a handshake that was sent to a dead
    /// relay just before would make a working endpoint fail.
    NewSession forTrial(PathTime now) {
        return activity.hasEverReceived() ? forReplacement(now) : NewSession.IF_BEGUN;
    }

    /// For the next of the [Fallbacks].
    ///
    /// @param relayed whether the turn that ends was a relay's
    NewSession forTurn(boolean relayed, PathTime now) {
        // A direct endpoint that has answered no probe will not answer a handshake either, even
        // if that handshake is too recent to be overdue or to have been observed.
        boolean futile =
                activity.isHandshakeOverdue(now) || (!relayed && !activity.hasEverReceived());
        return futile && fallbacks.takeHandshake() ? NewSession.IF_BEGUN : NewSession.IF_NEEDED;
    }

    /// What applies when the switch is written to the tunnel. After a failed check, every switch
    /// starts a new session, because a filter may drop only handshakes.
    ///
    /// @param chosen the result of one of the other methods
    NewSession atWrite(NewSession chosen, PathKind to) {
        if (!failed.isEmpty()) {
            return NewSession.ALWAYS;
        }
        return chosen == NewSession.IF_NEEDED && !to.isDirectUdp()
                ? NewSession.IF_ESTABLISHED
                : chosen;
    }
}
