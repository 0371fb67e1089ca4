// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import warren.agent.kernel.Kernel;
import warren.agent.kernel.PolicyRules;
import warren.agent.kernel.RouteChecks;
import warren.agent.problem.ProblemCode;
import warren.control.Finding;

/// Keeps the result of [RouteChecks] until the kernel reports a change, because they read several
/// routes per member. Thread-safe.
final class RouteHealth {
    /// In case an event is lost.
    private static final long MAX_AGE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final NodeParts parts;
    private final AtomicBoolean outdated = new AtomicBoolean(true);
    private List<Finding> findings = List.of();
    private long checkedNanos;

    RouteHealth(NodeParts parts) {
        this.parts = parts;
    }

    void kernelChanged() {
        outdated.set(true);
    }

    synchronized List<Finding> problems() {
        if (outdated.getAndSet(false) || parts.host.nanoTime() - checkedNanos > MAX_AGE_NANOS) {
            checkedNanos = parts.host.nanoTime();
            findings = check();
        }
        return findings;
    }

    private List<Finding> check() {
        try (Kernel kernel = parts.host.openKernel()) {
            return RouteChecks.problems(
                    kernel,
                    PolicyRules.prefixes(parts.node.cluster()),
                    parts.config.services().allowOverlap() || parts.files.isOverlapAllowed());
        } catch (IOException e) {
            outdated.set(true);
            return List.of(
                    ProblemCode.RECONCILE_FAILED.of(
                            "cannot read this host's routes: " + e.getMessage(),
                            "restart the agent"));
        }
    }
}
