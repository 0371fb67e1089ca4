// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

import java.util.List;
import warren.lab.Await;
import warren.lab.Machine;
import warren.lab.Resources;
import warren.lab.WarrenNode;

/// Real nodes that follow the steps of `testing/systemtest/explore.md`, for callers that take their
/// own measurements in place of a `check`. One thread performs the steps, and any may observe.
public final class ScriptedCluster implements AutoCloseable {
    private final Testbed testbed = new Testbed();
    private final Operator operator = new Operator(testbed);
    private final Injector injector = new Injector(testbed, operator);
    private volatile World world = new World(Release.CURRENT, List.of());

    /// @param steps separated by semicolons or line breaks
    public void perform(String steps) {
        for (Step step : Worlds.steps(steps)) {
            switch (step.verb()) {
                case INJECT -> injector.inject(world, step);
                case REPAIR -> injector.repair(step);
                default -> operator.perform(world, step);
            }
            world = world.after(step);
        }
    }

    /// Waits until all nodes list each other as alive, and all pairs exchange traffic.
    public void settle() {
        world.nodes().forEach(it -> node(it.name()).awaitAlivePeers(world.nodes().size() - 1));
        for (Flow pair : world.pairs()) {
            Await.until(pair + " works", () -> transfers(pair.to().name(), pair.from().name()));
        }
        world = world.after(Step.parse("check"));
    }

    public WarrenNode node(String name) {
        return testbed.node(name);
    }

    /// The node of a container.
    public WarrenNode host(String container) {
        return node(world.workload(container).node());
    }

    public Machine device(String name) {
        return testbed.device(name);
    }

    public String address(String workload) {
        return application(workload).address();
    }

    public boolean transfers(String from, String to) {
        return application(from).transfersTo(application(to));
    }

    /// What is wrong with `status` and `why`, given that traffic between two workloads fails.
    public List<String> judgeReports(String from, String to) {
        Flow flow = new Flow(world.workload(from), world.workload(to));
        var failed = new Timeline.Attempt(flow, 0, Timeline.Result.TRANSFER_FAILED);
        return ReportJudge.judge(world, new AgentReports(testbed), List.of(failed)).stream()
                .map(Violation::toString)
                .toList();
    }

    private Application application(String workload) {
        return testbed.application(world.workload(workload));
    }

    @Override
    public void close() {
        Resources.closeAll(List.of(injector, testbed));
    }
}
