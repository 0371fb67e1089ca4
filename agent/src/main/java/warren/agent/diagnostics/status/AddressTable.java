// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.status;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.AddressUse;
import warren.agent.membership.map.NetworkMap;
import warren.cluster.address.AddressPlan;
import warren.cluster.node.Claim;
import warren.cluster.node.ClusterDescriptor;
import warren.cluster.node.ContainerNetwork;
import warren.cluster.node.Member;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.control.AddressConflict;
import warren.control.AddressOwner;
import warren.control.AddressPrefix;
import warren.control.AddressReport;
import warren.net.IpPrefix;

/// Reports the claims of all nodes in the records of the API. Pure.
public record AddressTable(NetworkMap map) {
    /// @param withPeers false lists only this node as an owner, with the same totals
    public AddressReport report(boolean withPeers) {
        AddressUse use = map.local().addresses();
        List<AddressOwner> owners = new ArrayList<>();
        owners.add(owner(map.own(), "self", use));
        for (Member member : withPeers ? map.peers() : List.<Member>of()) {
            owners.add(
                    owner(member.record(), member.state().name().toLowerCase(Locale.ROOT), null));
        }
        ClusterDescriptor cluster = map.cluster();
        ContainerNetwork common = cluster.network().common();
        return new AddressReport(
                cluster.network().toString(),
                NodeAddress.containers(cluster.id()).toString(),
                common.size(),
                NetworkUsage.of(map).getOrDefault(common, NetworkUsage.NONE).claimed(),
                owners,
                use.conflicts().stream().map(this::conflict).toList());
    }

    private AddressOwner owner(NodeRecord record, String state, @Nullable AddressUse known) {
        List<IpPrefix> owned = map.blocks(record);
        List<String> tentative = new ArrayList<>();
        List<String> lost = new ArrayList<>();
        for (Claim claim : record.content().claims()) {
            if (claim.asked()) {
                tentative.add(claim.prefix().toString());
            } else if (!owned.contains(claim.prefix())) {
                lost.add(claim.prefix().toString());
            }
        }
        List<AddressPrefix> prefixes = owned.stream().map(it -> prefix(it, known)).toList();
        return new AddressOwner(
                record.name(), record.id().toString(), state, prefixes, tentative, lost);
    }

    private AddressPrefix prefix(IpPrefix prefix, @Nullable AddressUse known) {
        return new AddressPrefix(
                prefix.toString(),
                NodeAddress.container(map.cluster().id(), prefix).toString(),
                prefix.size(),
                known == null ? null : (Long) known.in(prefix));
    }

    private AddressConflict conflict(AddressPlan.Conflict conflict) {
        NodeId winner = conflict.winner();
        String name = map.member(winner) == null ? "" : map.name(winner);
        return new AddressConflict(
                conflict.container(), conflict.address().toString(), name, winner.toString());
    }
}
