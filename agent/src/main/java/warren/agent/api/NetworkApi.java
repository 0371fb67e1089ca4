// SPDX-License-Identifier: Apache-2.0
package warren.agent.api;

import java.io.IOException;
import warren.control.NetworkReport;
import warren.control.NetworkRequest;

/// The API for named networks. The rules of [AgentApi] for threads and exceptions apply.
public interface NetworkApi {
    NetworkReport list();

    /// Idempotent. If Docker is enabled on this node, it has the network when this returns.
    NetworkReport create(NetworkRequest request) throws IOException;

    /// Refuses while containers use the network.
    NetworkReport remove(NetworkRequest request) throws IOException;
}
