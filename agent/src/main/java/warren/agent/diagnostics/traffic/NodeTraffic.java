// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.traffic;

import java.util.List;

/// What one node knows of the recent traffic of its containers and devices. Immutable.
///
/// @param flows at most [#MAX_FLOWS]
/// @param incomplete see [MissingNode.Reason#INCOMPLETE]
record NodeTraffic(List<FlowCount> flows, boolean incomplete) {
    static final int MAX_FLOWS = 20_000;
}
