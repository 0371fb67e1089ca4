// SPDX-License-Identifier: Apache-2.0
package warren.agent.replica;

import warren.net.IpAddress;

/// One container of a service, as this node sees it.
///
/// @param starting whether its health check has yet to pass for the first time
/// @param local whether it runs on this node
public record Replica(IpAddress address, Rank rank, boolean starting, boolean local) {}
