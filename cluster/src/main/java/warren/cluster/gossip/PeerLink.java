// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import warren.cluster.secret.PairKeys;
import warren.net.limit.TokenBucket;

/// The gossip loop's data about a node it exchanges datagrams with: keys and the node's
/// budgets. Confined to the gossip loop.
final class PeerLink {
    /// By the tag of the secret.
    final Map<Integer, PairKeys> keys = HashMap.newHashMap(1);

    /// How many probes in a row it answered only indirectly.
    int missed;

    /// The round-trip time of the last probe that it answered directly; negative before the first.
    long roundTripNanos = -1;

    /// Our pings since its last ACK, and when the first and the last of them were sent.
    private int unanswered;

    private long firstUnansweredNanos;
    private long lastUnansweredNanos;

    /// When it last pinged us, or when we probed it because its ping was late.
    long pingedNanos;

    boolean pings;

    /// The tag of the newest secret that its last datagram named; 0 if there was none.
    int newest;

    /// The sequence number of its record when we last compared networks on hearing it.
    long networksComparedAt;

    /// When we last sent it our view of its state.
    private long notifiedNanos;

    private boolean notified;

    /// When we last added rumours to a reply to it.
    private long updatesNanos;

    private boolean updatesSent;

    /// Limits the sync datagrams we send it.
    private final TokenBucket budget =
            new TokenBucket(GossipLayout.BUDGET, GossipLayout.BUDGET_INTERVAL);

    /// Limits the changes we push to it. Separate, so that churn does not starve anti-entropy.
    final TokenBucket pushes = new TokenBucket(GossipLayout.BUDGET, GossipLayout.BUDGET_INTERVAL);

    /// Limits the signatures we verify because of its updates.
    private final TokenBucket verifications =
            new TokenBucket(GossipLayout.VERIFICATIONS, GossipLayout.VERIFICATION_INTERVAL);

    void pingSent(long nowNanos) {
        firstUnansweredNanos = unanswered++ == 0 ? nowNanos : firstUnansweredNanos;
        lastUnansweredNanos = nowNanos;
    }

    void ackReceived() {
        unanswered = 0;
    }

    /// Empty unless several pings in a row went unanswered, the last of them within a minute.
    OptionalLong unansweredSince(long nowNanos) {
        return unanswered > 1
                        && nowNanos - firstUnansweredNanos >= GossipLayout.GRACE
                        && nowNanos - lastUnansweredNanos < 60 * GossipLayout.SECOND
                ? OptionalLong.of(firstUnansweredNanos)
                : OptionalLong.empty();
    }

    /// Whether we may send it our view of its state again. If so, restarts the interval.
    boolean mayNotify(long nowNanos) {
        if (notified && nowNanos - notifiedNanos < GossipLayout.NOTIFY_INTERVAL) {
            return false;
        }
        notified = true;
        notifiedNanos = nowNanos;
        return true;
    }

    /// Whether a reply to it may carry rumours. If so, restarts the interval.
    boolean maySendUpdates(long nowNanos) {
        if (updatesSent && nowNanos - updatesNanos < GossipLayout.GOSSIP_INTERVAL) {
            return false;
        }
        updatesSent = true;
        updatesNanos = nowNanos;
        return true;
    }

    /// Uses one sync datagram of its budget; false if none is left.
    boolean spend(long nowNanos) {
        return budget.take(nowNanos);
    }

    /// Uses one signature of its budget; false if none is left.
    boolean spendVerification(long nowNanos) {
        return verifications.take(nowNanos);
    }

    void forgetKeys() {
        keys.values().forEach(PairKeys::destroy);
        keys.clear();
    }
}
