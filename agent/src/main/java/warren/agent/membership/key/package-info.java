// SPDX-License-Identifier: Apache-2.0

/// Rotates this node's WireGuard key, and updates the tunnel when this node or a peer has a new
/// key.
@NullMarked
package warren.agent.membership.key;

import org.jspecify.annotations.NullMarked;
