// SPDX-License-Identifier: Apache-2.0

/// This node as a member of the cluster: the loop that owns the gossip core and its socket. The
/// protocols themselves are pure and belong to the module `cluster`; this package adds sockets,
/// deadlines and files.
@NullMarked
package warren.agent.membership.member;

import org.jspecify.annotations.NullMarked;
