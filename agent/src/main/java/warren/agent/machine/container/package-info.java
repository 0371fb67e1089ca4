// SPDX-License-Identifier: Apache-2.0

/// The containers of this node: their names, their addresses, and the veth pair that connects each.
/// Containers are routed, not bridged: a container's interface has a single address, and its
/// gateway is link-local, on the host's end of the pair.
@NullMarked
package warren.agent.machine.container;

import org.jspecify.annotations.NullMarked;
