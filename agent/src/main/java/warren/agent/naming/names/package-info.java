// SPDX-License-Identifier: Apache-2.0

/// Answers the DNS queries of this node's containers. Container and node names come from gossip;
/// other queries go to the host's resolvers. `docs/reference/engines.md` has the rules.
/// [Selection] decides which replicas of a service get traffic.
@NullMarked
package warren.agent.naming.names;

import org.jspecify.annotations.NullMarked;
