// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.names;

import java.util.List;
import java.util.Map;
import warren.agent.machine.container.ServiceId;
import warren.agent.membership.map.NetworkMap;
import warren.agent.naming.holder.ClusterClaims;
import warren.agent.naming.holder.Contest;
import warren.agent.naming.holder.NameClaim;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeId;

/// The other nodes' claims, as gossip has delivered them.
///
/// @param published the names of all other nodes, including forgotten nodes
record KnownClaims(NameTable table, NetworkMap map, Map<NodeId, List<NamedAddress>> published)
        implements ClusterClaims {
    @Override
    public List<Contest.Entry> of(String name, int network) {
        return table.contest(name, network).entries().stream()
                .filter(it -> !it.node().equals(map.own().id()))
                .toList();
    }

    @Override
    public List<Contest.Entry> ofForgotten(String name, int network) {
        String key = NameClaim.key(name);
        return map.view().members().stream()
                .filter(it -> it.state() == MemberState.FORGOTTEN)
                .flatMap(
                        member ->
                                ClaimIndex.claimsIn(published.getOrDefault(member.id(), List.of()))
                                        .filter(
                                                it ->
                                                        it.key().equals(key)
                                                                && it.network() == network)
                                        .map(
                                                it ->
                                                        new Contest.Entry(
                                                                member.id(),
                                                                Contest.Standing.ofOther(
                                                                        member.record().isWorker()),
                                                                it)))
                .toList();
    }

    @Override
    public List<NodeId> olderNodes(String name, int network, ServiceId scope) {
        return table.olderNodes(name, network, scope);
    }

    @Override
    public boolean hasService(String project, String service) {
        return table.hasService(project, service);
    }

    @Override
    public boolean hasProject(String project) {
        return table.hasProject(project);
    }

    @Override
    public boolean hasMajority() {
        return Member.haveMajority(map.view().members());
    }
}
