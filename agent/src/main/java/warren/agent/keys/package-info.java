// SPDX-License-Identifier: Apache-2.0

/// Rotates this node's WireGuard key.
@NullMarked
package warren.agent.keys;

import org.jspecify.annotations.NullMarked;
