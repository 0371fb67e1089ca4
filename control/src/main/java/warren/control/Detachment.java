// SPDX-License-Identifier: Apache-2.0
package warren.control;

/// The response to `warren detach`.
///
/// @param attached whether the container was attached
public record Detachment(boolean attached) implements Message {}
