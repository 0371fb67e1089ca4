// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

import java.util.List;
import warren.control.Explanation;
import warren.control.Finding;

/// The diagnostic commands of a cluster. Each throws [LabException] if the agent does not answer.
interface Reports {
    /// Empty exactly if `warren status --check` passes.
    List<Finding> status(String node);

    Explanation doctor(String node);

    /// Runs on the node where the flow starts.
    Explanation why(Flow flow);
}
