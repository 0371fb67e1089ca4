// SPDX-License-Identifier: Apache-2.0
package warren.cluster.secret;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeId;

/// Decides when this node rotates the cluster secret. Reads no clock. Not thread-safe.
///
/// Once the secret is old enough and all permanent members are reachable, nodes take turns in the
/// order of their IDs. The first rotation resets the age everywhere, which cancels the later turns.
/// So nodes need not know each other's settings or clocks. If two turns coincide, [Epochs#choose]
/// keeps one of the two secrets.
public final class SecretSchedule {
    /// How often to call [#advance] while a rotation is due.
    public static final long TICK_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// The time between two nodes' turns: long enough for a new secret to spread. It is not
    /// a divisor of a minute, so that turns rarely coincide on nodes with different
    /// rotation intervals.
    private static final long TURN_NANOS = TimeUnit.SECONDS.toNanos(11);

    /// The time for member lists to converge after a start or a partition.
    private static final long SETTLE_NANOS = TimeUnit.SECONDS.toNanos(60);

    /// The most waiting time that one call of [#advance] can add. After a longer gap between calls,
    /// the node has stalled and its view of the cluster is stale.
    private static final long MAX_STEP_NANOS = 5 * TICK_NANOS;

    private static final int MAX_NAMES = 3;

    /// @param dueIn the time until this node's turn, if nothing blocks it
    /// @param waiting what blocks a rotation, whether or not it is due
    public record Decision(Duration dueIn, @Nullable String waiting) {
        public boolean shouldRotate() {
            return waiting == null && dueIn.isZero();
        }
    }

    private final NodeId self;
    private final long intervalNanos;
    private int tag;
    private long adoptedNanos;
    private long settledNanos;
    private long lastNanos;
    private long waitedNanos;

    /// @param tag the tag of the newest secret
    /// @param age how long this node has held it
    public SecretSchedule(NodeId self, Duration interval, int tag, Duration age, long nowNanos) {
        this.self = self;
        this.intervalNanos = interval.toNanos();
        this.tag = tag;
        this.adoptedNanos = nowNanos - age.toNanos();
        this.settledNanos = nowNanos + SETTLE_NANOS;
        this.lastNanos = nowNanos;
    }

    public Duration age(long nowNanos) {
        return Duration.ofNanos(nowNanos - adoptedNanos);
    }

    /// @param newest the tag of this node's newest secret
    /// @param members all other nodes
    /// @param missing the names of further members to wait for, such as those that have no record
    ///     yet after a migration
    public Decision advance(int newest, List<Member> members, List<String> missing, long nowNanos) {
        if (newest != tag) {
            tag = newest;
            adoptedNanos = nowNanos;
        }
        List<Member> listed =
                members.stream()
                        .filter(it -> it.state().isListed() && !it.isAbsentEphemeral())
                        .toList();
        // A dead or missing member restarts the wait. A suspect member only pauses it: suspicions
        // are frequent in a large cluster, so restarts could postpone the rotation indefinitely.
        if (!missing.isEmpty() || listed.stream().anyMatch(it -> it.state() == MemberState.DEAD)) {
            settledNanos = nowNanos + SETTLE_NANOS;
        }
        String waiting = blocker(listed, missing);
        long untilTurns =
                Math.max(adoptedNanos + intervalNanos - nowNanos, settledNanos - nowNanos);
        if (untilTurns >= 0) {
            waitedNanos = 0;
        } else if (waiting == null) {
            waitedNanos += Math.min(nowNanos - lastNanos, MAX_STEP_NANOS);
        }
        lastNanos = nowNanos;
        long turn =
                1
                        + listed.stream()
                                .filter(
                                        it ->
                                                !it.record().isWorker()
                                                        && it.id().compareTo(self) < 0)
                                .count();
        long dueIn = Math.max(0, untilTurns) + Math.max(0, turn * TURN_NANOS - waitedNanos);
        return new Decision(Duration.ofNanos(dueIn), waiting);
    }

    private @Nullable String blocker(List<Member> listed, List<String> missing) {
        List<String> unreachable = new ArrayList<>(missing);
        List<String> behind = new ArrayList<>();
        for (Member member : listed) {
            if (member.state() != MemberState.ALIVE) {
                unreachable.add(member.record().name());
            } else if (member.record().content().epochs().indexOf(tag) != 0) {
                behind.add(member.record().name());
            }
        }
        if (!unreachable.isEmpty()) {
            return "cannot reach "
                    + names(unreachable)
                    + "; if a node is gone for good, run `warren forget NAME`";
        }
        return behind.isEmpty() ? null : "another secret is in use on " + names(behind);
    }

    private static String names(List<String> all) {
        String first = String.join(", ", all.stream().sorted().limit(MAX_NAMES).toList());
        return all.size() > MAX_NAMES
                ? first + " and " + (all.size() - MAX_NAMES) + " more"
                : first;
    }
}
