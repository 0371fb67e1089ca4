// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import warren.agent.membership.feature.NodeCore;
import warren.agent.membership.feature.ReconcileLoop;
import warren.agent.naming.access.GrantExchange;
import warren.cluster.network.NetworkEntry;

/// Tells when this node enforces a change of a network's rules. Thread-safe.
public record RuleProgress(
        NodeCore core, ReconcileLoop reconciler, RuleStep rules, GrantExchange grants) {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /// Shorter than the time for which another member waits for a response.
    private static final long TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(700);

    private enum Stage {
        MISSING,
        /// Refused clients are locked out, but some listed clients are not admitted yet.
        ENFORCED,
        COMPLETE
    }

    /// Waits briefly, and returns whether a change is in force and on disk.
    public boolean await(NetworkEntry change) throws IOException {
        long startNanos = core.host().nanoTime();
        Stage stage = stage(change);
        while (stage != Stage.COMPLETE && core.host().nanoTime() - startNanos < TIMEOUT_NANOS) {
            core.host().sleep(POLL_NANOS);
            stage = stage(change);
        }
        return stage != Stage.MISSING;
    }

    private Stage stage(NetworkEntry change) throws IOException {
        if (!core.gossip().networks().saved().hasReached(change)) {
            return Stage.MISSING;
        }
        return reconciler.call(
                () -> {
                    if (!rules.enforces(change)) {
                        return Stage.MISSING;
                    }
                    return grants.isComplete() ? Stage.COMPLETE : Stage.ENFORCED;
                });
    }
}
