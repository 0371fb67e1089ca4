// SPDX-License-Identifier: Apache-2.0
package warren.agent.api;

import java.io.IOException;
import warren.control.Explanation;
import warren.control.InitRequest;
import warren.control.JoinRequest;
import warren.control.LeaveRequest;
import warren.control.Membership;
import warren.control.Status;

/// What the API can ask of a machine, whether or not it is a node. Called on any thread, also
/// concurrently. Every method may block. It throws [warren.control.RefusedException] for a refusal,
/// and any other [IOException] if something failed.
public interface AgentApi {
    Membership init(InitRequest request) throws IOException;

    Membership join(JoinRequest request) throws IOException;

    Membership leave(LeaveRequest request) throws IOException;

    Status status() throws IOException;

    /// In the Prometheus text format.
    MetricsRoute.Body metrics() throws IOException;

    /// Checks this machine, whether or not it is a node.
    default Explanation doctor() throws IOException {
        return node().doctor();
    }

    /// Answers a call of the CNI plugin. Refusals and failures are answers too.
    ///
    /// @param request as the plugin's launcher sends it
    CniResponse cni(byte[] request);

    /// The node that this machine is.
    ///
    /// @throws warren.control.RefusedException if it belongs to no cluster
    NodeApi node() throws IOException;
}
