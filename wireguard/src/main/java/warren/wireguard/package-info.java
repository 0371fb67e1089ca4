// SPDX-License-Identifier: Apache-2.0

/// The WireGuard protocol without I/O: bytes and `now` in, actions out. No socket, no clock, no
/// log, no thread, and no allocation per packet.
///
/// A [warren.wireguard.WireguardInterface] holds the keys, the peers and the routing table of one
/// interface. A packet leaves through `WireguardInterface.route` and `Peer.seal`. A datagram comes
/// in through `WireguardInterface.keypair` and `Keypair.open` if it is data, and through
/// `WireguardInterface.receiveHandshake` otherwise. These calls put further messages to send, and
/// peers whose waiting packets may go, into an [warren.wireguard.Outbox], which the caller drains.
/// `WireguardInterface.onTimer` runs the timers.
///
/// Encryption of data is an interface, [warren.wireguard.Aead], since the fast backends are native.
/// Randomness and timestamps come in through [warren.wireguard.RandomSource] and
/// [warren.wireguard.TimestampSource]. "Whitepaper" is Jason A. Donenfeld's *WireGuard: Next
/// Generation Kernel Network Tunnel* of June 1, 2020, permanent ID 4846ada1492f.
@NullMarked
package warren.wireguard;

import org.jspecify.annotations.NullMarked;
