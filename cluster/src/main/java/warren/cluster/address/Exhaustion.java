// SPDX-License-Identifier: Apache-2.0
package warren.cluster.address;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import warren.cluster.address.AddressPlan.Allocation;
import warren.cluster.node.Claim;
import warren.cluster.node.ContainerNetwork;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.net.IpPrefix;

/// The error message when a network has no room for another block.
final class Exhaustion {
    private Exhaustion() {}

    /// @param claims the claims of this node, in all networks
    static Allocation.Refused of(
            ContainerNetwork network, List<Claim> claims, Collection<Member> others) {
        List<IpPrefix> own = prefixes(network, claims);
        List<IpPrefix> all = new ArrayList<>(own);
        int owners = own.isEmpty() ? 0 : 1;
        List<IpPrefix> lost = new ArrayList<>();
        int dead = 0;
        for (Member other : others) {
            List<IpPrefix> theirs = prefixes(network, other.record().content().claims());
            if (other.state().isListed() && !theirs.isEmpty()) {
                owners++;
                all.addAll(theirs);
                if (other.state() == MemberState.DEAD) {
                    dead++;
                    lost.addAll(theirs);
                }
            }
        }
        String message =
                "the %s network %s is full: %s %d of its %d addresses, this one %d"
                        .formatted(
                                network.isCommon() ? "overlay" : "isolated",
                                network,
                                owners == 1 ? "1 node owns" : owners + " nodes own",
                                Coverage.size(all),
                                network.size(),
                                Coverage.size(own));
        return dead == 0
                ? new Allocation.Refused(
                        message,
                        "detach containers; empty blocks are released after five minutes. Run"
                                + " `warren addresses` to list address owners")
                : new Allocation.Refused(
                        message
                                + "; %d of the owners %s %d"
                                        .formatted(
                                                dead,
                                                dead == 1
                                                        ? "is dead and holds"
                                                        : "are dead and hold",
                                                Coverage.size(lost)),
                        "start the dead nodes, or release their addresses with `warren forget"
                                + " NODE` (use `warren leave` when retiring a node); run `warren"
                                + " addresses` to list address owners");
    }

    private static List<IpPrefix> prefixes(ContainerNetwork network, List<Claim> claims) {
        return claims.stream()
                .filter(network.overlay()::admits)
                .map(Claim::prefix)
                .filter(prefix -> network.overlay().around(prefix.address()).equals(network))
                .toList();
    }
}
