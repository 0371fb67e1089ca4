// SPDX-License-Identifier: Apache-2.0

/// The health checks behind `status`, `doctor` and `why`.
@NullMarked
package warren.agent.health;

import org.jspecify.annotations.NullMarked;
