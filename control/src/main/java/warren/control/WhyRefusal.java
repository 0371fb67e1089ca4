// SPDX-License-Identifier: Apache-2.0
package warren.control;

import org.jspecify.annotations.Nullable;

/// An agent's refusal to try the connections of a `why` for another node.
///
/// @param verdict the reason and the advice, in one line
/// @param unknownName whether the reason is that the source cannot resolve the destination's name;
///     null from version 0.3.0

public record WhyRefusal(String verdict, @Nullable Boolean unknownName) implements Message {}
