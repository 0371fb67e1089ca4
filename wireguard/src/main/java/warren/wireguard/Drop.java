// SPDX-License-Identifier: Apache-2.0
package warren.wireguard;

/// Why a packet or datagram was dropped. Unauthenticated senders can cause most of these at will,
/// so they are only counted: no log line, no exception.
public enum Drop {
    /// A datagram shorter than a message type, or than the smallest message of its type.
    TOO_SHORT,
    /// The first four bytes are none of the four message types (reserved bytes included).
    UNKNOWN_TYPE,
    /// A handshake or cookie message whose length does not fit its type.
    WRONG_LENGTH,
    /// A handshake message arrived while the tunnel is down or has no private key.
    NOT_READY,
    /// mac1 was not made for our public key.
    BAD_MAC1,
    /// Under load, a message without a valid mac2; a cookie reply was sent.
    COOKIE_REQUIRED,
    /// Under load, from a source that proved its address but sends too many handshakes.
    RATE_LIMITED,
    /// A handshake message whose encrypted fields or key agreement failed.
    HANDSHAKE_REFUSED,
    /// An initiation from a public key that is not a peer.
    UNKNOWN_PEER,
    /// An initiation whose timestamp is not newer than the newest one from that peer.
    REPLAYED_INITIATION,
    /// An initiation less than 20 ms after the last accepted one from that peer.
    INITIATION_FLOOD,
    /// No handshake or session of ours has this receiver index.
    UNKNOWN_INDEX,
    /// A response or cookie reply to a message that we never sent.
    UNEXPECTED,
    /// A cookie reply that did not decrypt.
    BAD_COOKIE,
    /// Data for a session that is closed, too old or past its message limit.
    EXPIRED_SESSION,
    /// Data with a wrong authentication tag.
    NOT_AUTHENTIC,
    /// Data with a counter seen before, or older than the replay window.
    REPLAYED_DATA,
    /// A decrypted payload that is not an IP packet, or claims more bytes than arrived.
    MALFORMED_PACKET,
    /// A decrypted packet whose source address is not within its peer's allowed IPs.
    SOURCE_NOT_ALLOWED,
    /// An outgoing packet to an address that is within no peer's allowed IPs, or not an IP packet.
    NO_ROUTE,
    /// An outgoing packet to a peer whose endpoint is unknown.
    NO_ENDPOINT,
    /// The oldest staged packet, displaced by a newer one.
    STAGED_OVERFLOW,
    /// A staged packet whose handshake was abandoned, or that is too long for the batch.
    STAGED_GIVEN_UP,
}
