// SPDX-License-Identifier: Apache-2.0

/// Reports the node's state and explains faults: `status`, `peers`, `addresses`, `why`, `ping` and
/// `doctor`. It reads what other components publish, and changes nothing. Each node checks its own
/// end of a path, and agents exchange the results through the tunnel.
@NullMarked
package warren.agent.diagnostics;

import org.jspecify.annotations.NullMarked;
