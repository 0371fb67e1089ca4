// SPDX-License-Identifier: Apache-2.0

/// Path discovery. One [warren.agent.peer.Peer] per member chooses that member's endpoint, on the
/// `paths` loop, from the tunnel's counters and the probes of [warren.cluster.probe].
@NullMarked
package warren.agent.peer;

import org.jspecify.annotations.NullMarked;
