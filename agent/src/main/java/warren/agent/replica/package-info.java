// SPDX-License-Identifier: Apache-2.0

/// Decides which containers are replicas of one service, and which of them get traffic. DNS, stable
/// addresses, discovery and `warren why` all use these rules.
@NullMarked
package warren.agent.replica;

import org.jspecify.annotations.NullMarked;
