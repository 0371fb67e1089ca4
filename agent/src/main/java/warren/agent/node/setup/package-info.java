// SPDX-License-Identifier: Apache-2.0

/// `warren init` and `warren join`: how a machine becomes a node, and the advice when that fails.
@NullMarked
package warren.agent.node.setup;

import org.jspecify.annotations.NullMarked;
