// SPDX-License-Identifier: Apache-2.0

/// Checks `agent.conf`, for `warren config`, `status` and `doctor`. [PortTable] has the ports that
/// the settings give a node.
@NullMarked
package warren.agent.machine.configcheck;

import org.jspecify.annotations.NullMarked;
