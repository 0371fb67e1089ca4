// SPDX-License-Identifier: Apache-2.0
package warren.agent.api;

import java.io.IOException;
import warren.control.Explanation;
import warren.control.InitRequest;
import warren.control.JoinRequest;
import warren.control.LeaveRequest;
import warren.control.Membership;
import warren.control.Status;

/// The API operations that work whether or not this host belongs to a cluster. Called on any
/// thread, also concurrently. Every method may block. It throws [warren.control.RefusedException]
/// for a refusal, and any other [IOException] if something failed.
public interface AgentApi {
    Membership init(InitRequest request) throws IOException;

    Membership join(JoinRequest request) throws IOException;

    Membership leave(LeaveRequest request) throws IOException;

    Status status() throws IOException;

    /// In the Prometheus text format.
    MetricsRoute.Body metrics() throws IOException;

    /// Runs the diagnostic checks of this host.
    default Explanation doctor() throws IOException {
        return node().doctor();
    }

    /// Handles a call of the CNI plugin. Errors are returned in the response, not thrown.
    ///
    /// @param request as the plugin's launcher sends it
    CniResponse cni(byte[] request);

    /// The API of this host's node.
    ///
    /// @throws warren.control.RefusedException if the host belongs to no cluster
    NodeApi node() throws IOException;
}
