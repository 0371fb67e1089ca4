// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Compares names with peers after a start, until every bucket has matched a peer's hash at least
/// once. Under churn, all buckets may never match at the same time. Confined to the gossip loop.
final class NameCatchUp {
    private final GossipContext context;
    private final AntiEntropy antiEntropy;
    private final BitSet unconfirmed = new BitSet();
    private @Nullable MemberEntry lastHeard;

    /// Whether to compare with the next node that is heard, even after the timeout.
    private boolean waiting;

    private boolean timedOut;

    NameCatchUp(GossipContext context, AntiEntropy antiEntropy) {
        this.context = context;
        this.antiEntropy = antiEntropy;
    }

    void start(long nowNanos) {
        waiting = true;
        if (context.roster().all().stream().anyMatch(entry -> entry.state.isListed())) {
            unconfirmed.set(0, GossipLayout.BUCKETS);
            context.timers()
                    .at(nowNanos + GossipLayout.CATCH_UP_TIMEOUT, (_, _) -> timedOut = true);
        }
    }

    boolean isDone() {
        return timedOut || isConfirmed();
    }

    /// Like [#isDone], but without the timeout.
    boolean isConfirmed() {
        return unconfirmed.isEmpty();
    }

    /// A worker must be able to start while no admin runs, and a mistake affects only its own
    /// names. The only admin has nobody else to ask.
    boolean believesWorkers() {
        return context.self().record.isWorker() || !context.hasOtherAdmin();
    }

    void heard(MemberEntry from, long nowNanos) {
        if (!isConfirmed() && from.record.isWorker() && !believesWorkers()) {
            return;
        }
        lastHeard = from;
        if (waiting) {
            waiting = false;
            compare(from, GossipLayout.CATCH_UP_PAUSE, nowNanos);
        }
    }

    /// Marks every bucket as up to date, except the buckets whose hash differed from the peer's.
    void compared(List<Integer> differing) {
        BitSet mismatched = new BitSet();
        differing.forEach(mismatched::set);
        unconfirmed.and(mismatched);
    }

    private void compare(MemberEntry peer, long pause, long nowNanos) {
        if (isConfirmed()) { // no confirmation is needed, so equal names need no answer
            antiEntropy.syncWith(peer, nowNanos);
            return;
        }
        antiEntropy.requestNameBuckets(peer, nowNanos);
        context.timers()
                .at(
                        nowNanos + pause,
                        (now, _) -> {
                            if (!isConfirmed() && lastHeard != null) {
                                compare(lastHeard, 2 * pause, now);
                            }
                        });
    }
}
