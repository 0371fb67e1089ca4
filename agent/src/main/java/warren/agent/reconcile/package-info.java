// SPDX-License-Identifier: Apache-2.0

/// Applies the network map to the kernel and the tunnel. [Pass] has the order of the phases, and
/// [Reconciler] decides when a pass runs. [Attachments] attaches containers, for `warren attach`
/// and for the container engines.
@NullMarked
package warren.agent.reconcile;

import org.jspecify.annotations.NullMarked;
