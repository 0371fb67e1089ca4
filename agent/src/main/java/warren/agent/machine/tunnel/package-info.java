// SPDX-License-Identifier: Apache-2.0

/// The node's WireGuard tunnel: the [Tunnel] interface, one implementation per data plane, and the
/// pure comparison of actual and desired peers. Only differences are applied, because replacing
/// peers would reset their sessions.
@NullMarked
package warren.agent.machine.tunnel;

import org.jspecify.annotations.NullMarked;
