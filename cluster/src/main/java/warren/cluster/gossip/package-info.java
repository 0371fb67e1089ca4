// SPDX-License-Identifier: Apache-2.0

/// Membership, failure detection, and the dissemination of records, states and new secrets: SWIM
/// with a ring, rumours and anti-entropy. [warren.cluster.gossip.Gossip] is the entry point;
/// `docs/internals/protocols.md` describes the protocol.
@NullMarked
package warren.cluster.gossip;

import org.jspecify.annotations.NullMarked;
