// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.invitation;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.membership.join.Rejoiner;
import warren.agent.membership.member.MembersView;
import warren.agent.membership.peer.PublicAddresses;
import warren.cluster.join.JoinToken;
import warren.cluster.node.HostPort;
import warren.cluster.node.Member;
import warren.cluster.node.NodeRecord;
import warren.net.WebSocketUrl;

/// Chooses the workers through which the holder of an invitation can reach this node. Pure.
record ForwardingWorkers(MembersView view) {
    /// How many addresses of workers an invitation lists.
    private static final int MAX_ADDRESSES = 6;

    private static final int MAX_NAMES = 2;

    /// The live workers that use no relay: this node's relays first, and then the public ones.
    private Stream<NodeRecord> all() {
        return view.alive().stream()
                .map(Member::record)
                .filter(it -> it.isWorker() && !it.isEphemeral() && it.content().relays().isEmpty())
                .sorted(
                        Comparator.comparing((NodeRecord it) -> !isOwnRelay(it))
                                .thenComparing(it -> !isPublic(it)));
    }

    private boolean isOwnRelay(NodeRecord worker) {
        return view.own().content().relays().contains(worker.id());
    }

    private boolean isPublic(NodeRecord worker) {
        return isOwnRelay(worker)
                || Rejoiner.addresses(worker).stream().anyMatch(PublicAddresses::isPublic);
    }

    boolean isAnyPublic() {
        return all().anyMatch(this::isPublic);
    }

    /// This node's own, or else a worker's; null if there is none.
    @Nullable WebSocketUrl entryPoint() {
        return Stream.concat(Stream.of(view.own()), all())
                .flatMap(it -> Stream.ofNullable(it.entryPoint()))
                .findFirst()
                .orElse(null);
    }

    /// Adds the workers' addresses to this node's. The likelier ones come first, because each
    /// address that does not answer costs a new node three seconds.
    ///
    /// @param saved where this node has reached members. A DNS name among them also leads to a
    ///     worker's replacement
    List<HostPort> seeds(List<HostPort> own, List<HostPort> saved, boolean isBehindNat) {
        Stream<HostPort> names =
                saved.stream()
                        .filter(it -> !it.isLiteral())
                        .limit(all().findAny().isPresent() ? MAX_NAMES : 0);
        Stream<HostPort> workers =
                Stream.concat(
                        all().flatMap(it -> Rejoiner.addresses(it).stream()).limit(MAX_ADDRESSES),
                        names);
        return (isBehindNat && isAnyPublic()
                        ? Stream.concat(workers, own.stream())
                        : Stream.concat(own.stream(), workers))
                .distinct()
                .limit(JoinToken.MAX_SEEDS)
                .toList();
    }
}
