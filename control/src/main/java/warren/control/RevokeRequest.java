// SPDX-License-Identifier: Apache-2.0
package warren.control;

/// `warren invite revoke`.
///
/// @param id the invitation's ID
public record RevokeRequest(String id) implements Message {}
