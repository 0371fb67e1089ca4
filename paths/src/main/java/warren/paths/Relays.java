// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import warren.cluster.node.NodeContent;
import warren.cluster.node.NodeId;
import warren.net.Endpoint;

/// Keeps this node registered with relays, and tracks which of them reply.
final class Relays {
    /// A relay that leaves three probes in a row unanswered counts as dead.
    private static final int TRIES = 3;

    /// How many nodes share a relay before another is chosen.
    private static final int MAX_USERS = 50;

    private static final class Entry {
        private final Endpoint at;
        private final long repeatNanos;
        private PathTime dueAt;
        private int unanswered;
        private boolean registered;
        private boolean busy;

        Entry(Endpoint at, boolean overWebSocket, PathTime dueAt) {
            this.repeatNanos =
                    overWebSocket
                            ? Timings.WEBSOCKET_REGISTRATION_RETRY
                            : Timings.REGISTRATION_RETRY;
            this.at = at;
            this.dueAt = dueAt;
        }
    }

    private final Map<NodeId, Entry> entries = new HashMap<>();
    private long lagNanos;

    /// Sets the relays to register with.
    ///
    /// @param reached the endpoints of those that are reachable now
    void want(
            Set<NodeId> wanted,
            Map<NodeId, Endpoint> reached,
            Set<NodeId> overWebSocket,
            PathTime now) {
        entries.keySet().retainAll(wanted);
        reached.forEach(
                (id, at) -> {
                    Entry entry = entries.get(id);
                    if (entry == null || !entry.at.equals(at)) {
                        // A registration from the previous endpoint may still be under way. If it
                        // arrived last, the relay would drop the next handshake.
                        boolean racing = entry != null && entry.registered && entry.unanswered == 1;
                        PathTime dueAt = racing ? now.plus(Timings.REGISTRATION_RETRY) : now;
                        entries.put(id, new Entry(at, overWebSocket.contains(id), dueAt));
                    }
                });
    }

    /// Sets the relays that carry traffic, or are about to. They are probed at once, since the NAT
    /// mapping of a registration may be gone, and then more often.
    void use(Set<Endpoint> inUse, PathTime now) {
        for (Entry entry : entries.values()) {
            boolean before = entry.busy;
            entry.busy = inUse.contains(entry.at);
            if (entry.busy && !before && entry.unanswered == 0) {
                entry.dueAt = now;
            }
        }
    }

    /// Registers again with all relays at once, after this node's address has changed.
    void reregister(PathTime now) {
        entries.values().forEach(entry -> entry.dueAt = now);
    }

    /// Ends the backoff for a relay whose member is alive again. After a long partition the relay
    /// has dropped the registration, and the next probe could be 25 s away.
    void revived(NodeId relay, PathTime now) {
        Entry entry = entries.get(relay);
        if (entry != null && entry.unanswered > TRIES) {
            entry.unanswered = TRIES + 1;
            entry.dueAt = now;
        }
    }

    /// Takes [PathClock#lagNanos]. NAT mappings and registrations expire in real time, so the lag
    /// must not delay a refresh. Returns whether the lag has changed.
    boolean clockLags(long totalNanos) {
        if (totalNanos == lagNanos) {
            return false;
        }
        for (Entry entry : entries.values()) {
            if ((entry.unanswered == 0 && !entry.busy) || entry.unanswered > TRIES) {
                entry.dueAt = entry.dueAt.plus(lagNanos - totalNanos);
            }
        }
        lagNanos = totalNanos;
        return true;
    }

    /// Returns the relays to probe now.
    Map<NodeId, Endpoint> dueProbes(PathTime now) {
        Map<NodeId, Endpoint> due = new HashMap<>();
        entries.forEach(
                (id, entry) -> {
                    if (now.hasReached(entry.dueAt)) {
                        due.put(id, entry.at);
                        entry.unanswered++;
                        long pause = entry.repeatNanos;
                        entry.dueAt =
                                now.plus(
                                        Math.min(
                                                Timings.REGISTRATION_REFRESH,
                                                entry.unanswered * pause));
                    }
                });
        return due;
    }

    /// A late reply from the relay's previous endpoint says nothing about the current one.
    void answered(NodeId relay, Endpoint at, PathTime now) {
        Entry entry = entries.get(relay);
        if (entry != null && entry.at.equals(at)) {
            entry.registered = true;
            entry.unanswered = 0;
            entry.dueAt =
                    now.plus(
                            entry.busy
                                    ? Timings.BUSY_REGISTRATION_REFRESH
                                    : Timings.REGISTRATION_REFRESH);
        }
    }

    PathTime dueAt(PathTime now) {
        return entries.values().stream()
                .map(it -> it.dueAt)
                .reduce(now.plus(Timings.REGISTRATION_REFRESH), PathTime::earlier);
    }

    /// Whether this node is registered with the relay, and it still replies.
    boolean isUsable(NodeId relay) {
        Entry entry = entries.get(relay);
        return entry != null && entry.registered && entry.unanswered <= TRIES;
    }

    /// Whether this node tries to register with the relay, and gets no reply.
    boolean isSilent(NodeId relay) {
        Entry entry = entries.get(relay);
        return entry != null && entry.unanswered > TRIES;
    }

    /// The endpoints of the usable relays.
    Map<NodeId, Endpoint> usable() {
        return entries.entrySet().stream()
                .filter(it -> isUsable(it.getKey()))
                .collect(Collectors.toMap(Map.Entry::getKey, it -> it.getValue().at));
    }

    /// The usable relays for a pair of nodes. Both compute the same order, because only a relay
    /// that saw a session begin can forward it.
    ///
    /// @param announced the relays that either node announces
    List<Endpoint> of(NodeId one, NodeId other, Collection<NodeId> announced) {
        long pair = one.low() ^ other.low();
        return announced.stream()
                .distinct()
                .filter(relay -> !relay.equals(one) && !relay.equals(other) && isUsable(relay))
                .sorted(Comparator.comparingLong(relay -> mix(pair ^ relay.low())))
                .map(relay -> Objects.requireNonNull(entries.get(relay)).at)
                .toList();
    }

    /// Chooses the relays that this node announces. It keeps the current ones while they reply.
    ///
    /// @param candidates best first
    List<NodeId> choose(List<NodeId> current, List<NodeId> candidates) {
        List<NodeId> chosen = new ArrayList<>(current.stream().filter(this::isUsable).toList());
        for (NodeId each : candidates) {
            if (chosen.size() < NodeContent.MAX_RELAYS
                    && isUsable(each)
                    && !chosen.contains(each)) {
                chosen.add(each);
            }
        }
        // Without a replacement, keep a relay that is briefly silent.
        return chosen.isEmpty() ? current : List.copyOf(chosen);
    }

    /// Ranks the possible relays. Those that others already announce come first, up to [#MAX_USERS]
    /// nodes each: every node registers with all relays, so a cluster should have few. If many
    /// nodes start at once, groups of them compute the same order.
    ///
    /// @param members the number of peers
    static List<NodeId> ranked(
            NodeId own, Set<NodeId> eligible, Collection<NodeId> announced, int members) {
        long group = Math.floorMod(mix(own.low()), 1 + members / (2 * MAX_USERS));
        Map<NodeId, Integer> users = new HashMap<>();
        announced.forEach(each -> users.merge(each, 1, Integer::sum));
        users.values().removeIf(count -> count >= MAX_USERS); // a full relay ranks as unused
        return eligible.stream()
                .sorted(
                        Comparator.comparing((NodeId each) -> !users.containsKey(each))
                                .thenComparingLong(each -> mix(group ^ each.low())))
                .toList();
    }

    /// Scatters the bits: the finalizer of MurmurHash3.
    private static long mix(long value) {
        long mixed = (value ^ (value >>> 33)) * 0xff51afd7ed558ccdL;
        return mixed ^ (mixed >>> 33);
    }
}
