// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.join;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.membership.member.MembersView;
import warren.cluster.node.HostPort;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeRecord;

/// Compares a silent peer's addresses with the signed records of the nodes that are alive. Pure.
public record SharedAddresses(MembersView view, Member peer) {
    /// Whether another node accepts joins there, so that a connection proves nothing about the
    /// peer.
    public boolean isAnothers(HostPort joinAddress) {
        return others().anyMatch(other -> Rejoiner.addresses(other).contains(joinAddress));
    }

    /// The node that now advertises the endpoints of the dead peer; null if there is none.
    ///
    /// One common endpoint is not enough, because sites reuse private addresses. IPv6 addresses
    /// often change with a reinstallation, so they count only if there are no others.
    public @Nullable NodeRecord successor() {
        List<HostPort> all = peer.record().content().endpoints();
        List<HostPort> stable =
                all.stream().filter(each -> !each.isLiteral() || each.address().isV4()).toList();
        List<HostPort> wanted = stable.isEmpty() ? all : stable;
        return peer.state() != MemberState.DEAD || wanted.isEmpty()
                ? null
                : others().filter(other -> other.content().endpoints().containsAll(wanted))
                        .findFirst()
                        .orElse(null);
    }

    private Stream<NodeRecord> others() {
        Stream<NodeRecord> alive = view.alive().stream().map(Member::record);
        return Stream.concat(Stream.of(view.own()), alive.filter(it -> !it.id().equals(peer.id())));
    }
}
