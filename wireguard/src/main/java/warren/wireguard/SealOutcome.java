// SPDX-License-Identifier: Apache-2.0
package warren.wireguard;

/// The outcome of [Peer#seal] for a run of outgoing packets.
public enum SealOutcome {
    /// The run now holds transport messages: send them to [Peer#endpoint()].
    SEALED,
    /// There is no session: copies wait for the handshake, which was begun if none was running.
    STAGED,
    /// The peer has no endpoint. Counted; the caller may tell the sender "destination unreachable".
    NO_ENDPOINT,
    /// The tunnel is down or the peer was removed; dropped.
    DOWN,
}
