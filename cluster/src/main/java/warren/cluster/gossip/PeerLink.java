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
    /// The keys shared with the peer, by the tag of the secret that they derive from.
    final Map<Integer, PairKeys> keys = HashMap.newHashMap(1);

    /// How many probes in a row the peer answered only indirectly.
    int missed;

    /// The round-trip time of the last probe that the peer answered directly; negative until the
    /// first such answer.
    long roundTripNanos = -1;

    /// See [#allowanceNanos].
    private long allowanceNanos;

    /// When the first of the latest series of slow ACKs arrived; empty if the last ACK was timely.
    private OptionalLong slowSinceNanos = OptionalLong.empty();

    /// The number of our pings since the peer's last ACK, and when the first and the last of them
    /// were sent.
    private int unanswered;

    private long firstUnansweredNanos;
    private long lastUnansweredNanos;

    /// When the peer last pinged us.
    long pingedNanos;

    boolean pings;

    /// The tag of the newest secret that the peer's last datagram named; 0 if there was none.
    int newest;

    /// The sequence number of the peer's record when [NetworkExchange#heard] last sent the peer
    /// our digest.
    long networksComparedAt;

    /// When we last sent the peer our view of its state.
    private long notifiedNanos;

    private boolean notified;

    /// When we last added rumours to a reply to the peer.
    private long updatesNanos;

    private boolean updatesSent;

    /// Limits the sync datagrams we send to the peer.
    private final TokenBucket budget =
            new TokenBucket(GossipLayout.BUDGET, GossipLayout.BUDGET_INTERVAL);

    /// Limits the changes we push to the peer. Separate from `budget`, so that churn does not
    /// starve anti-entropy.
    final TokenBucket pushes = new TokenBucket(GossipLayout.BUDGET, GossipLayout.BUDGET_INTERVAL);

    /// Limits the signatures we verify because of the peer's updates.
    private final TokenBucket verifications =
            new TokenBucket(GossipLayout.VERIFICATIONS, GossipLayout.VERIFICATION_INTERVAL);

    void pingSent(long nowNanos) {
        firstUnansweredNanos = unanswered++ == 0 ? nowNanos : firstUnansweredNanos;
        lastUnansweredNanos = nowNanos;
    }

    void ackReceived() {
        unanswered = 0;
    }

    /// Notes the peer's own ACK to any ping, however late. Pings that have waited for a handshake
    /// are answered late too, but all at once. So the link counts as slow only when a ping that was
    /// sent after a slow ACK is slow again.
    ///
    /// @param endsProbe whether the ping belongs to a probe that is still running
    /// @return the allowance that this ACK alone would justify
    long ackArrived(long sentNanos, boolean endsProbe, long nowNanos) {
        long nanos = nowNanos - sentNanos;
        roundTripNanos = endsProbe ? nanos : roundTripNanos;
        if (nanos > GossipLayout.MAX_ROUND_TRIP) {
            return 0;
        }
        if (nanos <= GossipLayout.DIRECT_TIMEOUT) {
            slowSinceNanos = OptionalLong.empty();
            allowanceNanos = 0;
            return 0;
        }
        if (slowSinceNanos.isEmpty()) {
            slowSinceNanos = OptionalLong.of(nowNanos);
        } else if (sentNanos - slowSinceNanos.getAsLong() > 0) {
            allowanceNanos = 2 * nanos;
        }
        return 2 * nanos;
    }

    /// How much longer than usual the peer's probes and suspicions last, because its link is slow.
    /// A full queue on the way delays a refutation as much as an ACK, and may drop some.
    long allowanceNanos() {
        return allowanceNanos;
    }

    /// When the first unanswered ping was sent. Empty unless several pings in a row went
    /// unanswered, the first at least [GossipLayout#GRACE] ago and the last within the past minute.
    OptionalLong unansweredSince(long nowNanos) {
        return unanswered > 1
                        && nowNanos - firstUnansweredNanos >= GossipLayout.GRACE
                        && nowNanos - lastUnansweredNanos < 60 * GossipLayout.SECOND
                ? OptionalLong.of(firstUnansweredNanos)
                : OptionalLong.empty();
    }

    /// Whether we may send the peer our view of its state again. If so, restarts the interval.
    boolean mayNotify(long nowNanos) {
        if (notified && nowNanos - notifiedNanos < GossipLayout.NOTIFY_INTERVAL) {
            return false;
        }
        notified = true;
        notifiedNanos = nowNanos;
        return true;
    }

    /// Whether a reply to the peer may carry rumours. If so, restarts the interval.
    boolean maySendUpdates(long nowNanos) {
        if (updatesSent && nowNanos - updatesNanos < GossipLayout.GOSSIP_INTERVAL) {
            return false;
        }
        updatesSent = true;
        updatesNanos = nowNanos;
        return true;
    }

    /// Takes a token for sending one sync datagram to the peer; false if no token is left.
    boolean spend(long nowNanos) {
        return budget.take(nowNanos);
    }

    /// Takes a token for verifying one signature from the peer; false if no token is left.
    boolean spendVerification(long nowNanos) {
        return verifications.take(nowNanos);
    }

    void forgetKeys() {
        keys.values().forEach(PairKeys::destroy);
        keys.clear();
    }
}
