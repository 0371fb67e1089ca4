// SPDX-License-Identifier: Apache-2.0

/// `warren status`, `peers` and `addresses`: this host's problems, and why a peer does not answer.
@NullMarked
package warren.agent.diagnostics.status;

import org.jspecify.annotations.NullMarked;
