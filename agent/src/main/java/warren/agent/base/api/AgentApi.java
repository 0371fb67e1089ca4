// SPDX-License-Identifier: Apache-2.0
package warren.agent.base.api;

import java.io.IOException;
import warren.control.Route;

/// The operations behind the API. Called on any thread, also concurrently. Every method may block.
/// It throws [warren.control.RefusedException] for a refusal, and any other [IOException] if
/// something failed.
public interface AgentApi {
    <Q, R> R call(Route<Q, R> route, Q request) throws IOException;

    default <R> R call(Route<Route.Empty, R> route) throws IOException {
        return call(route, Route.Empty.REQUEST);
    }

    /// In the Prometheus text format.
    MetricsRoute.Body metrics() throws IOException;

    /// Handles a call of the CNI plugin. Errors are returned in the response, not thrown.
    ///
    /// @param request as the plugin's launcher sends it
    CniResponse cni(byte[] request);
}
