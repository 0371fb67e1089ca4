// SPDX-License-Identifier: Apache-2.0

/// The node's packet filtering: Warren's own nftables table, and the rules that let the overlay
/// network through the host's firewall. [warren.agent.machine.firewall.PacketFilter] is the entry
/// point.
@NullMarked
package warren.agent.machine.firewall;

import org.jspecify.annotations.NullMarked;
