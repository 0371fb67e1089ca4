// SPDX-License-Identifier: Apache-2.0
package warren.control;

/// `warren detach`: remove a container's interface and release its address. Idempotent.
///
/// @param name the name under which the container was attached
public record DetachRequest(String name) implements Message {}
