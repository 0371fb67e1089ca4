// SPDX-License-Identifier: Apache-2.0

/// Runs the WireGuard interface for this node's devices, and implements `warren device`.
@NullMarked
package warren.agent.reconcile.gateway;

import org.jspecify.annotations.NullMarked;
