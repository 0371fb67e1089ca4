// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics;

import org.jspecify.annotations.Nullable;
import warren.agent.kernel.ByteCounts;

/// The part of [warren.control.PeerStatus] that metrics and the matrix need, which is much cheaper
/// to build.
///
/// @param bytes null while the tunnel does not list the peer: zeros would look like a counter reset
public record PeerSummary(
        String name, String id, String state, String path, @Nullable ByteCounts bytes) {}
