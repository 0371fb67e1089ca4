// SPDX-License-Identifier: Apache-2.0

/// Collects the metrics about this node, its peers and their traffic.
@NullMarked
package warren.agent.diagnostics.metrics;

import org.jspecify.annotations.NullMarked;
