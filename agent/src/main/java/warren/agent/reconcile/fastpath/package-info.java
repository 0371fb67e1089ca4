// SPDX-License-Identifier: Apache-2.0

/// Decides whether the fast path runs, and which containers and peers use it.
@NullMarked
package warren.agent.reconcile.fastpath;

import org.jspecify.annotations.NullMarked;
