// SPDX-License-Identifier: Apache-2.0
package warren.control;

/// A local container that is cut off because another node's claim to its address takes precedence.
///
/// @param container its name on this node
/// @param address its IPv4 address
/// @param winner the name of the node that keeps the address
/// @param winnerId that node's id in hex
public record AddressConflict(String container, String address, String winner, String winnerId)
        implements Message {}
