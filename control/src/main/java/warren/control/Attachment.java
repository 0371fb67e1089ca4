// SPDX-License-Identifier: Apache-2.0
package warren.control;

/// The response to `warren attach`.
///
/// @param name the container's name
/// @param address its address, without a prefix length: it is a `/32`
/// @param gateway the link-local address that the host answers for
/// @param mtu the MTU of its interface
public record Attachment(String name, String address, String gateway, int mtu) implements Message {}
