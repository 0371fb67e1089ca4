// SPDX-License-Identifier: Apache-2.0

/// Lists who talks to whom, for `warren connections` and `warren access suggest`.
@NullMarked
package warren.agent.diagnostics.traffic;

import org.jspecify.annotations.NullMarked;
