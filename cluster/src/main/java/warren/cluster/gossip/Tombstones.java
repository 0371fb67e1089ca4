// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.MemberState;

/// Drops the entries of nodes that left or were forgotten. Such a *tombstone* keeps peers that
/// missed the removal from bringing the node back, and lets a forgotten node reconnect. Confined to
/// the gossip loop.
final class Tombstones {
    private static final long CHECK_INTERVAL = 60 * GossipLayout.SECOND;

    /// Tombstones before dead nodes, ephemeral nodes before permanent ones, and then the oldest.
    private static final Comparator<MemberEntry> DROP_ORDER =
            Comparator.comparing((MemberEntry entry) -> entry.state.isListed())
                    .thenComparing(entry -> !entry.record.isEphemeral())
                    .thenComparing((one, other) -> Long.signum(one.sinceNanos - other.sinceNanos));

    private final Roster roster;
    private final Timers timers;
    private final MemberTable table;

    Tombstones(GossipContext context, MemberTable table) {
        this.roster = context.roster();
        this.timers = context.timers();
        this.table = table;
    }

    /// The entry that a full table gives up; null if all nodes may be alive.
    static @Nullable MemberEntry firstToDrop(List<MemberEntry> entries) {
        return entries.stream().filter(entry -> !entry.isPresent()).min(DROP_ORDER).orElse(null);
    }

    void start(long nowNanos) {
        timers.at(nowNanos + CHECK_INTERVAL, (now, _) -> check(now));
    }

    private void check(long nowNanos) {
        start(nowNanos);
        if (count() == 0) {
            return;
        }
        List<MemberEntry> tombstones = new ArrayList<>(roster.all());
        tombstones.removeIf(entry -> entry.state.isListed());
        tombstones.sort(DROP_ORDER);
        for (MemberEntry entry : tombstones) {
            if (nowNanos - entry.sinceNanos >= lifetime(entry)) {
                table.drop(entry);
            }
        }
    }

    private long lifetime(MemberEntry entry) {
        if (count() > GossipLayout.MAX_TOMBSTONES) {
            return GossipLayout.MIN_TOMBSTONE;
        }
        return entry.record.isEphemeral()
                ? GossipLayout.EPHEMERAL_TOMBSTONE
                : GossipLayout.TOMBSTONE;
    }

    private int count() {
        return roster.count(MemberState.LEFT) + roster.count(MemberState.FORGOTTEN);
    }
}
