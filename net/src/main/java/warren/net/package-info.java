// SPDX-License-Identifier: Apache-2.0

/// Values that the other modules exchange: IP addresses and prefixes, endpoints, WireGuard keys,
/// and the configuration and state of a WireGuard tunnel and its peers. They fit a tunnel in the
/// kernel as well as one in userspace.
///
/// A [warren.net.InterfaceConfig] changes what it names and nothing else. A
/// [warren.net.InterfaceState] is what a tunnel reports. Keys are compared in constant time, never
/// printed, and wiped by their owner.
@NullMarked
package warren.net;

import org.jspecify.annotations.NullMarked;
