// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import tools.jackson.databind.JsonNode;
import warren.agent.machine.container.DataSet;

/// What a container's labels, or the options of one of its connections, say in `warren.replica`.
enum ReplicaSetting {
    UNSET,
    REPLICA,
    NO_REPLICA,
    /// Counts as [#NO_REPLICA], which cannot split data.
    INVALID;

    static ReplicaSetting of(JsonNode labelsOrOptions) {
        try {
            return DataSet.isReplica(labelsOrOptions)
                    .map(it -> it ? REPLICA : NO_REPLICA)
                    .orElse(UNSET);
        } catch (IllegalArgumentException _) {
            return INVALID;
        }
    }
}
