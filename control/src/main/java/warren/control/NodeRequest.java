// SPDX-License-Identifier: Apache-2.0
package warren.control;

/// A request about one node of the cluster: `warren evict`, `warren forget`.
///
/// @param node its name, its id, or a prefix of its id
public record NodeRequest(String node) implements Message {}
