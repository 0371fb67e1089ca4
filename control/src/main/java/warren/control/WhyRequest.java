// SPDX-License-Identifier: Apache-2.0
package warren.control;

import org.jspecify.annotations.Nullable;

/// A request to explain why `from` reaches `to`, or does not: `warren why [FROM] TO`.
///
/// @param from a node, a container or an address; null for the node that receives the request
/// @param to likewise
public record WhyRequest(@Nullable String from, String to) implements Message {}
