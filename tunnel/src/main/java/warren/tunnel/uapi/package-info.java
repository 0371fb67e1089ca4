// SPDX-License-Identifier: Apache-2.0

/// The configuration protocol of userspace WireGuard, by which stock `wg` and the agent control a
/// tunnel: text lines over a Unix socket in `/var/run/wireguard`. `UapiServer` serves any
/// `UapiTarget`; `UapiClient` queries any implementation, ours or `wireguard-go`. Plain blocking
/// code on virtual threads. Requests are untrusted: their size is limited, and invalid ones get an
/// error number.
@NullMarked
package warren.tunnel.uapi;

import org.jspecify.annotations.NullMarked;
