// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.names;

import warren.agent.machine.container.Readiness;
import warren.net.IpAddress;

/// One container of a service, as this node sees it.
///
/// @param state as its node last reported it
/// @param local whether it runs on this node
public record Replica(IpAddress address, Rank rank, Readiness state, boolean local) {}
