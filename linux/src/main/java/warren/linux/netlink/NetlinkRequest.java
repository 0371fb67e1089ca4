// SPDX-License-Identifier: Apache-2.0
package warren.linux.netlink;

/// A request before the socket adds a sequence number and a port. Immutable.
///
/// @param operation the operation and its target, for the exception: `link set 3`
/// @param type `RTM_NEWLINK` and the like
/// @param flags without `NLM_F_REQUEST`, `NLM_F_ACK` and `NLM_F_DUMP`, which the socket adds
/// @param payload the family's fixed structure and attributes
public record NetlinkRequest(String operation, int type, int flags, PayloadWriter payload) {}
