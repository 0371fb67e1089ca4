// SPDX-License-Identifier: Apache-2.0
package warren.control;

/// `warren attach --allow`.
///
/// @param allow the container's access rule
public record ProtectedAttachRequest(AttachRequest container, String allow) implements Message {}
