// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import warren.cluster.secret.PairKeys;

/// The gossip loop's data about a node it exchanges datagrams with: keys and the node's
/// budgets. Confined to the gossip loop.
final class PeerLink {
    /// By the tag of the secret.
    final Map<Integer, PairKeys> keys = HashMap.newHashMap(1);

    /// How many pings in a row only helpers got answered.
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

    /// When we last told it how we see it.
    private long toldNanos;

    private boolean told;

    /// When we last answered it with news.
    private long newsNanos;

    private boolean heard;

    /// Limits the sync datagrams we send it.
    private final Allowance budget =
            new Allowance(GossipLayout.BUDGET, GossipLayout.BUDGET_INTERVAL);

    /// Limits the changes we push to it. Separate, so that churn does not starve anti-entropy.
    final Allowance pushes = new Allowance(GossipLayout.BUDGET, GossipLayout.BUDGET_INTERVAL);

    /// Limits the signatures we verify because of its updates.
    private final Allowance trust = new Allowance(GossipLayout.TRUST, GossipLayout.TRUST_INTERVAL);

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

    /// Whether we may tell it again how we see it. Counts as told if so.
    boolean mayTell(long nowNanos) {
        if (told && nowNanos - toldNanos < GossipLayout.TELL_INTERVAL) {
            return false;
        }
        told = true;
        toldNanos = nowNanos;
        return true;
    }

    /// Whether an answer to it may carry news. Counts as sent if so.
    boolean mayHear(long nowNanos) {
        if (heard && nowNanos - newsNanos < GossipLayout.GOSSIP_INTERVAL) {
            return false;
        }
        heard = true;
        newsNanos = nowNanos;
        return true;
    }

    /// Uses one sync datagram of its budget; false if none is left.
    boolean spend(long nowNanos) {
        return budget.spend(nowNanos);
    }

    /// Uses one signature of its budget; false if none is left.
    boolean spendTrust(long nowNanos) {
        return trust.spend(nowNanos);
    }

    void forgetKeys() {
        keys.values().forEach(PairKeys::destroy);
        keys.clear();
    }
}
