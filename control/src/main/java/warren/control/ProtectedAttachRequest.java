// SPDX-License-Identifier: Apache-2.0
package warren.control;

/// `warren attach --allow`. It has its own endpoint, because an older agent would ignore a further
/// field.
///
/// @param allow the container's access rule
public record ProtectedAttachRequest(AttachRequest container, String allow) implements Message {}
