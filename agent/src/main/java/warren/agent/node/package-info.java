// SPDX-License-Identifier: Apache-2.0

/// The node itself: how a machine becomes a node, and how its features are created, started and
/// stopped.
@NullMarked
package warren.agent.node;

import org.jspecify.annotations.NullMarked;
