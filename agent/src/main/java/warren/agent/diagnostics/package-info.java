// SPDX-License-Identifier: Apache-2.0

/// Reports the node's state and explains faults. `status`, `why`, `doctor` and the metrics have a
/// package each. This package connects them, and implements `ping` and the web view's matrix.
@NullMarked
package warren.agent.diagnostics;

import org.jspecify.annotations.NullMarked;
