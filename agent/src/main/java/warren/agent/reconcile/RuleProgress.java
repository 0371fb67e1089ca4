// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import warren.agent.membership.feature.NodeCore;
import warren.agent.membership.feature.ReconcileLoop;
import warren.agent.naming.access.GrantExchange;

/// Tells when this node enforces a change of a network's rules. Thread-safe.
public record RuleProgress(
        NodeCore core, ReconcileLoop reconciler, NetworkStep networks, GrantExchange grants) {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /// Shorter than the time for which another member waits for a response.
    private static final long TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(700);

    private enum Stage {
        MISSING,
        /// Refused clients are locked out, but some listed clients are not admitted yet.
        ENFORCED,
        COMPLETE
    }

    /// Waits briefly, and returns whether this version of the rule, or a later version, is in force
    /// and on disk.
    public boolean await(String key, long version) throws IOException {
        long startNanos = core.host().nanoTime();
        Stage stage = stage(key, version);
        while (stage != Stage.COMPLETE && core.host().nanoTime() - startNanos < TIMEOUT_NANOS) {
            core.host().sleep(POLL_NANOS);
            stage = stage(key, version);
        }
        return stage != Stage.MISSING;
    }

    private Stage stage(String key, long version) throws IOException {
        if (!core.gossip().networks().saved().hasReached(key, version)) {
            return Stage.MISSING;
        }
        return reconciler.call(
                () -> {
                    if (!networks.enforces(key, version)) {
                        return Stage.MISSING;
                    }
                    return grants.isComplete() ? Stage.COMPLETE : Stage.ENFORCED;
                });
    }
}
