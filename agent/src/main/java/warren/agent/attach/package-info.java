// SPDX-License-Identifier: Apache-2.0

/// Attaches and detaches containers, for `warren attach` and for the container engines.
@NullMarked
package warren.agent.attach;

import org.jspecify.annotations.NullMarked;
