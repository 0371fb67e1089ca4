// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

import java.util.List;
import warren.control.Attempt;
import warren.control.WhyRequest;

/// The two sides that [WhyJudge] compares: real traffic and `why`. Thread-safe.
interface Probes {
    /// @param rows empty if the agent has refused the request
    /// @param text the verdict or the refusal
    record Answer(boolean good, List<Attempt> rows, String text) {}

    /// The address to which a flow's source connects.
    String address(Flow flow);

    Observation send(Flow flow, Port port);

    /// Waits until a node's rate limit has room for another attempt.
    void awaitTurn(String node);

    /// Throws [LabException] if the agent does not answer.
    Answer why(String node, WhyRequest request);
}
