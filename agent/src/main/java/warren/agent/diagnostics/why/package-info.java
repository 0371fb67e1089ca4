// SPDX-License-Identifier: Apache-2.0

/// `warren why`: tests one path, and inspects both of its ends.
@NullMarked
package warren.agent.diagnostics.why;

import org.jspecify.annotations.NullMarked;
