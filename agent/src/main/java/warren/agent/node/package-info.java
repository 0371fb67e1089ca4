// SPDX-License-Identifier: Apache-2.0

/// The node itself: how a machine becomes a node, the components that run while it is one, and the
/// handler of its API requests.
@NullMarked
package warren.agent.node;

import org.jspecify.annotations.NullMarked;
