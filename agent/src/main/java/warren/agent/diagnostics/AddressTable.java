// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import warren.agent.container.AddressUse;
import warren.agent.member.MembersView;
import warren.agent.member.Ownership;
import warren.cluster.address.AddressPlan;
import warren.cluster.node.Claim;
import warren.cluster.node.ClusterDescriptor;
import warren.cluster.node.Member;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeRecord;
import warren.control.AddressConflict;
import warren.control.AddressOwner;
import warren.control.AddressPrefix;
import warren.control.AddressReport;
import warren.net.IpPrefix;

/// Reports the claims of all nodes in the records of the API. Pure.
public final class AddressTable {
    private final ClusterDescriptor cluster;
    private final Ownership ownership;

    private AddressTable(ClusterDescriptor cluster, Ownership ownership) {
        this.cluster = cluster;
        this.ownership = ownership;
    }

    public static AddressReport of(ClusterDescriptor cluster, MembersView view, AddressUse use) {
        return of(cluster, view, use, true);
    }

    /// The same totals, with this node as the only owner listed.
    public static AddressReport ofThisNode(
            ClusterDescriptor cluster, MembersView view, AddressUse use) {
        return of(cluster, view, use, false);
    }

    private static AddressReport of(
            ClusterDescriptor cluster, MembersView view, AddressUse use, boolean withPeers) {
        AddressTable table = new AddressTable(cluster, Ownership.of(cluster, view));
        List<AddressOwner> owners = new ArrayList<>();
        owners.add(table.owner(view.own(), "self", use));
        for (Member member : withPeers ? table.ownership.peers() : List.<Member>of()) {
            String state = member.state().name().toLowerCase(Locale.ROOT);
            owners.add(table.owner(member.record(), state, null));
        }
        return new AddressReport(
                cluster.network().toString(),
                NodeAddress.containers(cluster.id()).toString(),
                cluster.network().common().size(),
                table.claimed(view.own()),
                owners,
                use.conflicts().stream().map(each -> conflict(each, view)).toList());
    }

    private AddressOwner owner(NodeRecord record, String state, @Nullable AddressUse known) {
        List<IpPrefix> owned = ownership.blocks(record);
        List<String> asked = new ArrayList<>();
        List<String> lost = new ArrayList<>();
        for (Claim claim : record.content().claims()) {
            if (claim.asked()) {
                asked.add(claim.prefix().toString());
            } else if (!owned.contains(claim.prefix())) {
                lost.add(claim.prefix().toString());
            }
        }
        return new AddressOwner(
                record.name(),
                record.id().toString(),
                state,
                owned.stream().map(prefix -> prefix(prefix, known)).toList(),
                asked,
                lost);
    }

    private AddressPrefix prefix(IpPrefix prefix, @Nullable AddressUse known) {
        return new AddressPrefix(
                prefix.toString(),
                NodeAddress.container(cluster.id(), prefix).toString(),
                prefix.size(),
                known == null ? null : (Long) known.in(prefix));
    }

    /// The number of claimed addresses of the common network: those of blocks, and single addresses
    /// outside of blocks.
    private long claimed(NodeRecord own) {
        List<IpPrefix> all = new ArrayList<>(ownership.blocks(own));
        ownership.others().forEach(record -> all.addAll(ownership.blocks(record)));
        List<IpPrefix> blocks = all.stream().filter(prefix -> !prefix.isSingle()).toList();
        return all.stream()
                .filter(prefix -> cluster.network().around(prefix.address()).isCommon())
                .filter(
                        prefix ->
                                !prefix.isSingle()
                                        || blocks.stream().noneMatch(it -> it.contains(prefix)))
                .mapToLong(IpPrefix::size)
                .sum();
    }

    private static AddressConflict conflict(AddressPlan.Conflict conflict, MembersView view) {
        String winner =
                view.members().stream()
                        .filter(member -> member.id().equals(conflict.winner()))
                        .findFirst()
                        .map(member -> member.record().name())
                        .orElse("");
        return new AddressConflict(
                conflict.container(),
                conflict.address().toString(),
                winner,
                conflict.winner().toString());
    }
}
