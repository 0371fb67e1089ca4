// SPDX-License-Identifier: Apache-2.0
package warren.wireguard;

import warren.net.Endpoint;

/// The context of a received handshake message. Valid for one call.
///
/// @param self our static keys, which the caller's state lock keeps alive
/// @param source the message's source address, not yet verified
/// @param nowNanos the time of arrival
/// @param outbox receives the replies
record Arrival(StaticKeys self, Endpoint source, long nowNanos, Outbox outbox) {}
