// SPDX-License-Identifier: Apache-2.0

/// How long the agent takes to make the kernel and the tunnel what they should be.
@NullMarked
package warren.bench.reconcile;

import org.jspecify.annotations.NullMarked;
