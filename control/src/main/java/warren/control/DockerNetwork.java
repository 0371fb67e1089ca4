// SPDX-License-Identifier: Apache-2.0
package warren.control;

/// The response to `warren docker`.
///
/// @param name what Docker calls the overlay network
/// @param subnet the overlay network in CIDR notation
public record DockerNetwork(String name, String subnet) implements Message {}
