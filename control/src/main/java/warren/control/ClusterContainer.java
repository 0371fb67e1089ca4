// SPDX-License-Identifier: Apache-2.0
package warren.control;

/// A container on any node, as `warren containers` shows it. One on several networks appears once
/// for each.
///
/// @param name empty if its node publishes none
/// @param network `warren`, a named network, or the subnet of another isolated network
/// @param address its IPv4 address
/// @param state `running`, `starting`, `unhealthy`, or `unknown` if its node is dead
public record ClusterContainer(
        String name, String node, String nodeId, String network, String address, String state)
        implements Message {}
