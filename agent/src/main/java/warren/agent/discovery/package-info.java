// SPDX-License-Identifier: Apache-2.0
/// Collects the shared containers of all nodes, and serves them as a read-only Docker API.
@NullMarked
package warren.agent.discovery;

import org.jspecify.annotations.NullMarked;
