// SPDX-License-Identifier: Apache-2.0
package warren.agent.base.config;

import java.util.function.BiFunction;

/// One key of `agent.conf`. A setting that can be absent has an `Optional` type.
///
/// @param parser takes the value so far and the text of a line, and returns the new value. It
///     throws [IllegalArgumentException] with what it expected
public record Setting<T>(String name, T defaultValue, BiFunction<T, String, T> parser) {}
