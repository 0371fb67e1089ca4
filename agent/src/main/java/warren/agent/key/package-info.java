// SPDX-License-Identifier: Apache-2.0

/// Rotates this node's WireGuard key, and switches the tunnel to new keys of either end.
@NullMarked
package warren.agent.key;

import org.jspecify.annotations.NullMarked;
