// SPDX-License-Identifier: Apache-2.0
package warren.agent.peer;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.NodeId;

/// The entry points for which [EntryPoints] has no room. A node that reaches nobody cannot tell
/// which of them are running, so it tests them in turn. Pure: time is a parameter.
final class SpareEntryPoints {
    /// [EntryPoints#MAX] tests start in each step. A test of a dead host holds a thread for 4 s.
    private static final long STEP_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final EntryPoints.Outbox outbox;

    /// When each may be tested again, in the order of their turns.
    private final SequencedMap<Peer, Long> turns = new LinkedHashMap<>();

    private final SequencedSet<Peer> passed = new LinkedHashSet<>();
    private long dueNanos;

    SpareEntryPoints(EntryPoints.Outbox outbox, long nowNanos) {
        this.outbox = outbox;
        this.dueNanos = nowNanos;
    }

    void update(List<Peer> spares, long nowNanos) {
        turns.keySet().retainAll(Set.copyOf(spares));
        passed.retainAll(turns.keySet());
        spares.forEach(it -> turns.putIfAbsent(it, nowNanos));
    }

    boolean isEmpty() {
        return turns.isEmpty();
    }

    /// Starts the tests that are due.
    ///
    /// @param pauseNanos the least time between two tests of one entry point
    void test(long pauseNanos, long nowNanos) {
        if (dueNanos - nowNanos > 0) {
            return;
        }
        dueNanos = nowNanos + STEP_NANOS;
        List<Peer> due =
                turns.entrySet().stream()
                        .filter(it -> it.getValue() - nowNanos <= 0)
                        .limit(EntryPoints.MAX)
                        .map(it -> it.getKey())
                        .toList();
        for (Peer peer : due) {
            turns.putLast(peer, nowNanos + pauseNanos);
            outbox.test(peer.id(), false);
        }
    }

    long dueNanos() {
        return dueNanos;
    }

    void passed(NodeId id) {
        turns.keySet().stream().filter(it -> it.id().equals(id)).forEach(passed::add);
    }

    /// Hands out a spare that has passed its test, and takes `silent` in its place. Returns null
    /// and changes nothing if none has passed.
    @Nullable Peer exchange(Peer silent, long nowNanos) {
        if (passed.isEmpty()) {
            return null;
        }
        Peer found = passed.removeFirst();
        turns.remove(found);
        turns.putLast(silent, nowNanos);
        return found;
    }
}
