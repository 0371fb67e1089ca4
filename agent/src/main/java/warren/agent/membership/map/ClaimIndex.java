// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.map;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.membership.member.MembersView;
import warren.cluster.address.AddressOwners;
import warren.cluster.node.Claim;
import warren.cluster.node.ClusterDescriptor;
import warren.cluster.node.ClusterId;
import warren.cluster.node.Member;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// Who owns each address, and the prefixes of each node. Every reconciliation pass needs those of
/// all members several times, so they are computed once. Immutable.
final class ClaimIndex {
    /// @param claims from which the prefixes were derived
    /// @param blocks the IPv4 prefixes that the node owns, in order
    /// @param bothFamilies the same, each followed by its IPv6 prefix
    /// @param allowed the same, but a worker's omit the single addresses of admins. Those would
    ///     otherwise fall to the worker whenever the tunnel lacks the admin's peer
    record Prefixes(
            List<Claim> claims,
            List<IpPrefix> blocks,
            List<IpPrefix> bothFamilies,
            List<IpPrefix> allowed) {}

    private final ClusterId cluster;
    private final AddressOwners owners;
    private final NavigableSet<IpAddress> adminSingles = new TreeSet<>();
    private final Map<NodeId, Prefixes> byNode = new HashMap<>();

    ClaimIndex(ClusterDescriptor descriptor, MembersView view) {
        NodeRecord own = view.own();
        this.cluster = descriptor.id();
        this.owners =
                AddressOwners.of(
                        descriptor.network(),
                        own.id(),
                        own.isWorker(),
                        claims(own),
                        view.members());
        if (view.hasWorkers()) {
            Stream.concat(Stream.of(own), view.listed().stream().map(Member::record))
                    .filter(it -> !it.isWorker())
                    .flatMap(it -> owned(it).stream())
                    .filter(IpPrefix::isSingle)
                    .forEach(it -> adminSingles.add(it.address()));
        }
        for (Member member : view.members()) {
            byNode.put(member.id(), derive(member.record()));
        }
    }

    /// Whether the index of one view is also that of the other.
    static boolean haveSameClaims(MembersView one, MembersView other) {
        if (one.members().size() != other.members().size()
                || !haveSameClaims(one.own(), other.own())) {
            return false;
        }
        for (int i = 0; i < one.members().size(); i++) {
            Member first = one.members().get(i);
            Member second = other.members().get(i);
            if (first.state().isListed() != second.state().isListed()
                    || !haveSameClaims(first.record(), second.record())) {
                return false;
            }
        }
        return true;
    }

    private static boolean haveSameClaims(NodeRecord one, NodeRecord other) {
        return one.id().equals(other.id()) && claims(one).equals(claims(other));
    }

    private static List<Claim> claims(NodeRecord record) {
        return record.content().claims();
    }

    @Nullable NodeId owner(IpAddress ipv4) {
        return owners.owner(ipv4);
    }

    /// @param record may be older or newer than the one in the view
    Prefixes prefixes(NodeRecord record) {
        Prefixes known = byNode.get(record.id());
        return known != null && known.claims.equals(claims(record)) ? known : derive(record);
    }

    private Prefixes derive(NodeRecord record) {
        List<IpPrefix> blocks = owned(record);
        List<IpPrefix> both = bothFamilies(blocks);
        List<IpPrefix> rest = blocks;
        if (record.isWorker()) {
            for (IpPrefix block : blocks) {
                for (IpAddress single : adminSingles.tailSet(block.address())) {
                    if (!block.contains(single)) {
                        break;
                    }
                    rest = IpPrefix.without(rest, single);
                }
            }
        }
        return new Prefixes(
                claims(record), blocks, both, rest.equals(blocks) ? both : bothFamilies(rest));
    }

    private List<IpPrefix> owned(NodeRecord record) {
        return claims(record).stream()
                .map(Claim::prefix)
                .filter(it -> record.id().equals(owners.holder(it)))
                .sorted()
                .toList();
    }

    private List<IpPrefix> bothFamilies(List<IpPrefix> blocks) {
        return blocks.stream()
                .flatMap(it -> Stream.of(it, NodeAddress.container(cluster, it)))
                .toList();
    }
}
