// SPDX-License-Identifier: Apache-2.0
package warren.agent.member;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.cluster.address.AddressOwners;
import warren.cluster.node.Claim;
import warren.cluster.node.ClusterDescriptor;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// The peers of one membership view, and the prefixes that [AddressOwners] gives to each.
/// Immutable.
public final class Ownership {
    private final ClusterDescriptor cluster;
    private final List<Member> peers;
    private final List<Member> expected;
    private final AddressOwners owners;

    private Ownership(ClusterDescriptor cluster, MembersView view) {
        this.cluster = cluster;
        this.peers = view.members().stream().filter(member -> member.state().isListed()).toList();
        this.expected =
                view.members().stream()
                        .filter(member -> member.state() != MemberState.LEFT)
                        .toList();
        this.owners =
                AddressOwners.of(
                        cluster.network(),
                        view.own().id(),
                        view.own().content().claims(),
                        view.members());
    }

    public static Ownership of(ClusterDescriptor cluster, MembersView view) {
        return new Ownership(cluster, view);
    }

    /// Every other node that has neither left nor been forgotten, by id.
    public List<Member> peers() {
        return peers;
    }

    /// The nodes that the tunnel accepts packets from. Includes forgotten nodes, so that they can
    /// report back.
    public List<Member> expected() {
        return expected;
    }

    public Collection<NodeRecord> others() {
        return peers.stream().map(Member::record).toList();
    }

    /// The node to which packets for an IPv4 address of the overlay network go; null if there is
    /// none.
    public @Nullable NodeId owner(IpAddress address) {
        return owners.owner(address);
    }

    /// The node's IPv4 prefixes within the overlay network, except those that an earlier claim
    /// takes from it.
    public List<IpPrefix> blocks(NodeRecord record) {
        return record.content().claims().stream()
                .map(Claim::prefix)
                .filter(prefix -> record.id().equals(owners.holder(prefix)))
                .sorted()
                .toList();
    }

    /// The same prefixes, each followed by its IPv6 prefix.
    public List<IpPrefix> overlayPrefixes(NodeRecord record) {
        List<IpPrefix> all = new ArrayList<>();
        for (IpPrefix block : blocks(record)) {
            all.add(block);
            all.add(NodeAddress.container(cluster.id(), block));
        }
        return all;
    }

    /// The node's allowed IPs in WireGuard.
    public List<IpPrefix> allowedIps(NodeRecord record) {
        List<IpPrefix> all = new ArrayList<>(overlayPrefixes(record));
        all.add(IpPrefix.of(NodeAddress.of(cluster.id(), record.id())));
        return all;
    }
}
