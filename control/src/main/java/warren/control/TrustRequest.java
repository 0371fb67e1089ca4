// SPDX-License-Identifier: Apache-2.0
package warren.control;

/// `warren trust SUBNET`: exchange packets unencrypted with nodes that trust the same subnet.
///
/// @param subnet in CIDR notation
/// @param remove whether to stop trusting it
public record TrustRequest(String subnet, boolean remove) implements Message {}
