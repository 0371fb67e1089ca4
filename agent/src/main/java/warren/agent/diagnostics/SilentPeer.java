// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics;

import java.time.Instant;
import warren.cluster.node.Member;

/// A peer to test.
///
/// @param since when it stopped answering; the present time if that is not known
public record SilentPeer(Member member, Instant since) {}
