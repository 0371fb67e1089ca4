// SPDX-License-Identifier: Apache-2.0

/// The daemon: how the features of a node are created, started and stopped.
@NullMarked
package warren.agent.node;

import org.jspecify.annotations.NullMarked;
