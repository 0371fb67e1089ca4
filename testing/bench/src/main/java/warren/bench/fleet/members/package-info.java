// SPDX-License-Identifier: Apache-2.0

/// The process that simulates all members of a cluster except one real node.
///
/// ```
///                 real node
///                     | UDP: WireGuard, probes, key notices        TCP: join exchange
///   MemberTunnel, MemberProber (one socket per member)             JoinExchanges
///                     | plaintext
///          Overlay (one TUN device; the kernel answers pings)
///                     | UDP and TCP sockets on the members' node addresses
///             SimulatedMember  <- in memory, unencrypted ->  other SimulatedMembers
/// ```
@NullMarked
package warren.bench.fleet.members;

import org.jspecify.annotations.NullMarked;
