// SPDX-License-Identifier: Apache-2.0
/// The first stage of `warren why`: finds the connections that the user means.
@NullMarked
package warren.agent.diagnostics.why.resolve;

import org.jspecify.annotations.NullMarked;
