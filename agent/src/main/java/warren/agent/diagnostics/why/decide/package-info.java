// SPDX-License-Identifier: Apache-2.0
/// The third stage of `warren why`: turns observations into a verdict. Pure.
@NullMarked
package warren.agent.diagnostics.why.decide;

import org.jspecify.annotations.NullMarked;
