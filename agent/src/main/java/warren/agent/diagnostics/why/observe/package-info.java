// SPDX-License-Identifier: Apache-2.0
/// The second stage of `warren why`: tries a connection, and inspects both of its ends.
@NullMarked
package warren.agent.diagnostics.why.observe;

import org.jspecify.annotations.NullMarked;
