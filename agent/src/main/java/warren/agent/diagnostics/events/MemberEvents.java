// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.events;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.agent.membership.map.NetworkMap;
import warren.agent.membership.member.Keyring;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.secret.Epoch;
import warren.cluster.secret.Eviction;
import warren.cluster.secret.Rotation;
import warren.control.Event;
import warren.control.NodeRef;

/// Finds what has changed among the members and the secrets. Pure.
final class MemberEvents {
    private MemberEvents() {}

    static List<Event> between(NetworkMap before, NetworkMap after, Instant now) {
        List<Event> all = new ArrayList<>();
        addKeyRotation(before.own(), after.own(), now, all);
        for (Member member : after.view().members()) {
            Member old = before.member(member.id());
            Event.Kind kind = change(old == null ? null : old.state(), member.state());
            if (kind != null) {
                Event event = Event.of(now, kind, after.ref(member.id()));
                all.add(
                        kind == Event.Kind.NODE_JOINED
                                ? event.withDetail(member.record().isWorker() ? "worker" : "admin")
                                : event);
            }
            if (old != null) {
                addKeyRotation(old.record(), member.record(), now, all);
            }
        }
        return all;
    }

    /// @param before null if the node was unknown
    private static Event.@Nullable Kind change(@Nullable MemberState before, MemberState after) {
        if (after.isListed()) {
            if (before == null) {
                return Event.Kind.NODE_JOINED;
            }
            return before.isListed() ? null : Event.Kind.NODE_RETURNED;
        }
        if (before == after) {
            return null;
        }
        return after == MemberState.LEFT ? Event.Kind.NODE_LEFT : Event.Kind.NODE_FORGOTTEN;
    }

    private static void addKeyRotation(
            NodeRecord before, NodeRecord after, Instant now, List<Event> all) {
        if (!before.content().wireguardKey().equals(after.content().wireguardKey())) {
            var node = new NodeRef(after.name(), after.id().toString());
            all.add(Event.of(now, Event.Kind.KEY_ROTATED, node).causedBy(node));
        }
    }

    /// @param nodes names the authors, who have signed their evictions and rotations
    static List<Event> between(
            Keyring before, Keyring after, Function<NodeId, NodeRef> nodes, Instant now) {
        List<Event> all = new ArrayList<>();
        Set<NodeId> known =
                before.evictions().stream().map(Eviction::evicted).collect(Collectors.toSet());
        for (Eviction each : after.evictions()) {
            if (!known.contains(each.evicted())) {
                all.add(
                        Event.of(
                                        now,
                                        Event.Kind.NODE_EVICTED,
                                        new NodeRef(each.name(), each.evicted().toString()))
                                .causedBy(nodes.apply(each.author().id())));
            }
        }
        for (Epoch each :
                after.epochs().stream()
                        .takeWhile(it -> !before.tags().contains(it.tag()))
                        .toList()
                        .reversed()) {
            Rotation rotation = each.rotation();
            all.add(
                    Event.of(now, Event.Kind.SECRET_ROTATED, String.valueOf(each.number()))
                            .causedBy(
                                    rotation == null ? null : nodes.apply(rotation.author().id())));
        }
        return all;
    }
}
