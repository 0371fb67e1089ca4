// SPDX-License-Identifier: Apache-2.0

/// Decides whether the fast path runs, and which containers and peers use it.
@NullMarked
package warren.agent.fastpath.steering;

import org.jspecify.annotations.NullMarked;
