// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.NodeId;

/// The entry points for which [EntryPoints] has no room. A node that reaches nobody cannot tell
/// which of them are running, so it tests them in turn.
final class SpareEntryPoints {
    private final EntryPoints.Outbox outbox;

    /// When each may be tested again, in the order of their turns.
    private final SequencedMap<Peer, PathTime> turns = new LinkedHashMap<>();

    private final SequencedSet<Peer> passed = new LinkedHashSet<>();
    private PathTime dueAt;

    SpareEntryPoints(EntryPoints.Outbox outbox, PathTime now) {
        this.outbox = outbox;
        this.dueAt = now;
    }

    void update(List<Peer> spares, PathTime now) {
        turns.keySet().retainAll(Set.copyOf(spares));
        passed.retainAll(turns.keySet());
        spares.forEach(it -> turns.putIfAbsent(it, now));
    }

    boolean isEmpty() {
        return turns.isEmpty();
    }

    /// Starts the tests that are due.
    ///
    /// @param pauseNanos the least time between two tests of one entry point
    void test(long pauseNanos, PathTime now) {
        if (now.isBefore(dueAt)) {
            return;
        }
        dueAt = now.plus(Timings.SPARE_TEST_STEP);
        List<Peer> due =
                turns.entrySet().stream()
                        .filter(it -> now.hasReached(it.getValue()))
                        .limit(EntryPoints.MAX)
                        .map(it -> it.getKey())
                        .toList();
        for (Peer peer : due) {
            turns.putLast(peer, now.plus(pauseNanos));
            outbox.test(peer.id(), false);
        }
    }

    PathTime dueAt() {
        return dueAt;
    }

    void passed(NodeId id) {
        turns.keySet().stream().filter(it -> it.id().equals(id)).forEach(passed::add);
    }

    /// Hands out a spare that has passed its test, and takes `silent` in its place. Returns null
    /// and changes nothing if none has passed.
    @Nullable Peer exchange(Peer silent, PathTime now) {
        if (passed.isEmpty()) {
            return null;
        }
        Peer found = passed.removeFirst();
        turns.remove(found);
        turns.putLast(silent, now);
        return found;
    }
}
