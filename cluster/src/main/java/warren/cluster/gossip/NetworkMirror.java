// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.cluster.network.NetworkEntry;
import warren.cluster.network.NetworkTable;

/// Gives a worker a fresh copy of the admins' network table after an admin's eviction. The evicted
/// admin may have sent the worker entries that no other admin has, and so could neither see nor
/// replace. The old table stays in force until the copy is complete. Confined to the gossip loop.
final class NetworkMirror {
    private final GossipContext context;
    private final NetworkExchange exchange;

    /// The entries that admins have sent since the eviction; null while no copy is needed.
    private @Nullable NetworkTable copy;

    private boolean scheduled;

    NetworkMirror(GossipContext context, NetworkExchange exchange) {
        this.context = context;
        this.exchange = exchange;
    }

    void start(long nowNanos) {
        copy = NetworkTable.EMPTY;
        if (!scheduled) {
            ask(exchange.table(), nowNanos); // usually the tables are equal already
        }
    }

    void onEntries(List<NetworkEntry> fromAdmin) {
        if (copy != null) {
            copy = copy.merge(fromAdmin);
        }
    }

    void onDigest(int[] ofAdmin) {
        if (copy == null) {
            return;
        }
        if (Arrays.equals(ofAdmin, NetworkExchange.digest(copy))) {
            exchange.replace(copy);
        }
        if (Arrays.equals(ofAdmin, NetworkExchange.digest(exchange.table()))) {
            copy = null;
        }
    }

    private void ask(NetworkTable held, long nowNanos) {
        MemberEntry admin = context.roster().anyAdmin(context.random());
        if (admin != null) {
            exchange.requestDigest(admin, NetworkExchange.digest(held), nowNanos);
        }
        scheduled = true;
        context.timers().at(nowNanos + GossipLayout.RESYNC_DELAY, (now, _) -> askAgain(now));
    }

    private void askAgain(long nowNanos) {
        scheduled = false;
        if (copy != null) {
            ask(copy, nowNanos);
        }
    }
}
