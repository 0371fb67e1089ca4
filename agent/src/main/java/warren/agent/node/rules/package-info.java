// SPDX-License-Identifier: Apache-2.0

/// Implements `warren access`: the access rules that belong to networks.
@NullMarked
package warren.agent.node.rules;

import org.jspecify.annotations.NullMarked;
