// SPDX-License-Identifier: Apache-2.0

/// The loop that compares the actual state of the kernel and the tunnel with the desired state, and
/// applies the difference. Nothing else changes the kernel while a node runs.
@NullMarked
package warren.agent.reconcile;

import org.jspecify.annotations.NullMarked;
