// SPDX-License-Identifier: Apache-2.0

/// Converts state format 1 to the current one; see `docs/reference/compatibility.md`.
@NullMarked
package warren.agent.machine.migration;

import org.jspecify.annotations.NullMarked;
