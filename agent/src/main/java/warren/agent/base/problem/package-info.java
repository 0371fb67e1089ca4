// SPDX-License-Identifier: Apache-2.0

/// The codes and wording of the problems that a node can report.
@NullMarked
package warren.agent.base.problem;

import org.jspecify.annotations.NullMarked;
