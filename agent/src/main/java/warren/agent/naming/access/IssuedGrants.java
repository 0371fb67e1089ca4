// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.access;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import warren.agent.base.store.StateFile;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeId;

/// The grants that this node has issued. Each is on disk before its holder learns of it, and stays
/// until the holder no longer uses it. Confined to the reconcile loop.
final class IssuedGrants {
    /// A holder that the member table has dropped can still return with its ruleset, so its grants
    /// are kept. Ephemeral nodes would make them pile up without this limit.
    static final int MAX_DROPPED_HOLDERS = 1024;

    /// The limit for all holders together, which keeps other nodes from filling the heap.
    static final int MAX_GRANTS = 100_000;

    private final StateFile<Map<NodeId, Set<NamedAddress>>> file;
    private final RandomGenerator random;
    private final Map<NodeId, Long> tokens = new HashMap<>();
    private Map<NodeId, Set<NamedAddress>> byHolder;

    /// The holders whose last request went beyond [#MAX_GRANTS].
    private final Set<NodeId> refused = new TreeSet<>();

    /// The holders that the member table has dropped, the earliest first.
    private final SequencedSet<NodeId> droppedHolders = new LinkedHashSet<>();

    IssuedGrants(StateFile<Map<NodeId, Set<NamedAddress>>> file, RandomGenerator random)
            throws IOException {
        this.file = file;
        this.random = random;
        this.byHolder = file.load();
    }

    /// @param names those of this node's containers and devices
    GrantMessage respond(NodeId holder, GrantMessage.Request request, Set<NamedAddress> names)
            throws IOException {
        long token = tokens.computeIfAbsent(holder, _ -> random.nextLong());
        if (request.token() != token) {
            return new GrantMessage.Retry(request.number(), token);
        }
        Set<NamedAddress> held = byHolder.getOrDefault(holder, Set.of());
        Set<NamedAddress> granted = new HashSet<>(request.wanted());
        granted.retainAll(names);
        int ofOthers = byHolder.values().stream().mapToInt(Set::size).sum() - held.size();
        if (ofOthers + granted.size() > MAX_GRANTS) {
            granted.retainAll(held);
            refused.add(holder);
        } else {
            refused.remove(holder);
        }
        Set<NamedAddress> kept = new HashSet<>(request.inUse());
        kept.retainAll(held);
        kept.addAll(granted);

        Map<NodeId, Set<NamedAddress>> next = new TreeMap<>(byHolder);
        next.compute(holder, (_, _) -> kept.isEmpty() ? null : kept);
        if (!next.equals(byHolder)) {
            file.save(next);
            byHolder = next;
        }
        tokens.put(holder, token + 1);
        return new GrantMessage.Granted(request.number(), token + 1, granted);
    }

    boolean isEmpty() {
        return byHolder.isEmpty();
    }

    Set<NodeId> refused() {
        return Set.copyOf(refused);
    }

    /// The grants whose address no longer has their name, by holder.
    ///
    /// @param holders the nodes that count. A forgotten node keeps its grants, because it may
    ///     return
    Map<NodeId, Set<NamedAddress>> stale(Set<NamedAddress> names, Predicate<NodeId> holders) {
        Map<NodeId, Set<NamedAddress>> stale = new TreeMap<>();
        byHolder.forEach(
                (holder, grants) -> {
                    Set<NamedAddress> lost = new TreeSet<>(grants);
                    lost.removeIf(names::contains);
                    if (!lost.isEmpty() && holders.test(holder)) {
                        stale.put(holder, lost);
                    }
                });
        return stale;
    }

    /// Drops the grants of nodes that can never return, and of the earliest dropped holders if
    /// there are too many. The next change saves that.
    ///
    /// @param unknown nodes that are not in the member table
    void discard(Predicate<NodeId> gone, Predicate<NodeId> unknown) {
        byHolder = new TreeMap<>(byHolder);
        byHolder.keySet().removeIf(gone);
        tokens.keySet().removeIf(gone.or(unknown));
        refused.removeIf(gone.or(unknown));
        droppedHolders.removeIf(unknown.negate());
        byHolder.keySet().stream().filter(unknown).forEach(droppedHolders::add);
        while (droppedHolders.size() > MAX_DROPPED_HOLDERS) {
            byHolder.remove(droppedHolders.removeFirst());
        }
    }
}
