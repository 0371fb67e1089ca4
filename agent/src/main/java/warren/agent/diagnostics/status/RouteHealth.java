// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.status;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import warren.agent.base.problem.ProblemCode;
import warren.agent.machine.host.Host;
import warren.agent.machine.kernel.Kernel;
import warren.agent.machine.kernel.RouteChecks;
import warren.agent.membership.feature.Check;
import warren.agent.membership.feature.Feature;
import warren.agent.membership.feature.Registry;
import warren.cluster.node.ClusterDescriptor;
import warren.cluster.node.NodeAddress;
import warren.control.Diagnosis;

/// Keeps the result of [RouteChecks] until the kernel reports a change, because those checks read
/// several routes per member. Thread-safe.
public final class RouteHealth implements Feature {
    /// The checks also run again after this time, in case a kernel event was lost.
    private static final long MAX_AGE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Host host;
    private final ClusterDescriptor cluster;
    private final BooleanSupplier overlapAllowed;
    private final AtomicBoolean outdated = new AtomicBoolean(true);
    private List<Diagnosis> findings = List.of();
    private long checkedNanos;

    public RouteHealth(Host host, ClusterDescriptor cluster, BooleanSupplier overlapAllowed) {
        this.host = host;
        this.cluster = cluster;
        this.overlapAllowed = overlapAllowed;
    }

    @Override
    public void register(Registry registry) {
        registry.addFindings(Check.ROUTES, this::problems);
    }

    public void kernelChanged() {
        outdated.set(true);
    }

    public synchronized List<Diagnosis> problems() {
        if (outdated.getAndSet(false) || host.nanoTime() - checkedNanos > MAX_AGE_NANOS) {
            checkedNanos = host.nanoTime();
            findings = check();
        }
        return findings;
    }

    private List<Diagnosis> check() {
        try (Kernel kernel = host.openKernel()) {
            return RouteChecks.problems(
                    kernel, NodeAddress.inside(cluster), overlapAllowed.getAsBoolean());
        } catch (IOException e) {
            outdated.set(true);
            return List.of(failed(e));
        }
    }

    static Diagnosis failed(IOException e) {
        return ProblemCode.RECONCILE_FAILED
                .of("cannot read this host's routes")
                .because(String.valueOf(e.getMessage()))
                .fix("restart the agent on this host", "systemctl restart warren");
    }
}
