// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.container;

import warren.net.IpAddress;

/// The address that a Docker container last had. It reserves nothing: the address is only the last
/// choice for other containers.
///
/// @param owner the container's name; empty if it exited before Docker reported one
public record Lease(IpAddress address, String owner) {}
