// SPDX-License-Identifier: Apache-2.0

/// Path selection. One [warren.paths.Peer] per member chooses that member's endpoint from the
/// tunnel's counters and the probes of [warren.cluster.probe].
///
/// Start with [warren.paths.PathState], which has the states of a path, and with
/// [warren.paths.PathDiscovery], through which the agent uses this package. All classes are pure:
/// events and time go in, and instructions come out. None is thread-safe.
@NullMarked
package warren.paths;

import org.jspecify.annotations.NullMarked;
