// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

import java.util.List;
import warren.control.DoctorResult;
import warren.control.Explanation;
import warren.control.Finding;
import warren.control.RefusedException;
import warren.control.Status;
import warren.control.WhyRequest;
import warren.lab.AgentCalls;

/// Asks the agents through their API sockets, as the commands do, which saves a JVM per question.
record AgentReports(Testbed testbed) implements Reports {
    @Override
    public List<Finding> status(String node) {
        Status status = testbed.node(node).ask(AgentCalls::status);
        if (!status.findings().isEmpty()
                || (status.problems().isEmpty() && status.state() == Status.State.JOINED)) {
            return status.findings();
        }
        return List.of(
                new Finding("no-code", status.state() + " " + status.problems(), "", null, null));
    }

    @Override
    public Explanation doctor(String node) {
        return testbed.node(node).ask(AgentCalls::doctor);
    }

    @Override
    public Explanation why(Flow flow) {
        Port port = flow.to().allow().isEmpty() ? Port.NONE : Port.OPEN;
        WhyRequest request = new WhyRequest(flow.from().name(), port.on(testbed.address(flow)));
        return testbed.node(flow.from().node())
                .ask(
                        agent -> {
                            try {
                                return agent.why(request);
                            } catch (RefusedException e) {
                                return new DoctorResult(
                                        false, "refused: " + e.getMessage(), List.of(), List.of());
                            }
                        });
    }
}
