// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import java.util.List;
import java.util.stream.Collectors;
import warren.agent.machine.firewall.NftScript.Hook;
import warren.net.IpPrefix;

/// Refuses TCP connections to the unused addresses of this node, so that a proxy moves on to the
/// next replica. The `unreachable` route alone would let most connections time out, because the
/// kernel limits the rate of ICMP errors.
///
/// Other nodes' addresses are left alone: their routes are missing while the tunnel restarts, and
/// a retransmitted SYN bridges that gap.
///
/// @param blocks this node's address blocks, of both families
/// @param isolated the ranges that hold the isolated networks, of both families
public record UnusedAddresses(List<Block> blocks, List<IpPrefix> isolated) {
    public static final UnusedAddresses NONE = new UnusedAddresses(List.of(), List.of());

    static final String UNROUTED =
            "tcp flags & (syn | ack) == syn fib daddr oif missing fib daddr type != local";
    static final String RESET = "meta l4proto tcp reject with tcp reset";

    /// @param network the prefix of the block's network
    public record Block(IpPrefix prefix, IpPrefix network) {}

    /// Only clients on the address's own network learn that the address is unused.
    void addTo(NftScript script) {
        if (!blocks.isEmpty()) {
            script.add(Hook.NEW_CONNECTION, UNROUTED + " goto wr_unused");
        }
        for (Block block : blocks) {
            String family = NftScript.family(block.prefix);
            // The default network's prefix contains the isolated networks.
            String except =
                    isolated.stream()
                            .filter(
                                    range ->
                                            block.network.contains(range)
                                                    && !range.contains(block.prefix))
                            .map(range -> family + " saddr != " + range + " ")
                            .collect(Collectors.joining());
            script.add(
                    "wr_unused",
                    "%1$s daddr %2$s %1$s saddr %3$s "
                                    .formatted(family, block.prefix, block.network)
                            + except
                            + RESET);
        }
    }
}
