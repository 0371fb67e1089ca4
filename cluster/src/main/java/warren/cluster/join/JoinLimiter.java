// SPDX-License-Identifier: Apache-2.0
package warren.cluster.join;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import warren.cluster.node.BoundedMap;
import warren.cluster.node.NodeId;
import warren.net.IpAddress;
import warren.net.IpPrefix;
import warren.net.limit.PendingConnections;
import warren.net.limit.TokenBucket;

/// Limits the joins that a member handles. Thread-safe: guarded by its own lock.
///
/// The work spent on a source grows only with what it has proved. A HELLO that proves the secret,
/// or a replay of one, counts against its source: there is a token bucket for each IPv4 address and
/// each IPv6 `/64`. A joining node that then proves its identity counts against a global token
/// bucket. So unauthenticated clients, replays and evicted nodes cannot drain the global bucket.
/// Silent connections do not count. A source gets its token back when a new node succeeds, so
/// many hosts behind one NAT can join together.
///
/// If the table of sources is full, the one least recently seen is forgotten, so memory is bounded.
public final class JoinLimiter {
    /// Five tries at once, then one every two seconds: a person with a token does not notice the
    /// limit.
    private static final int SOURCE_BURST = 5;

    private static final long SOURCE_INTERVAL_NANOS = 2_000_000_000L;

    /// The burst size for all sources together. A thousand nodes may rejoin at once, and verifying
    /// each proof of identity costs a millisecond.
    private static final int TOTAL_BURST = 200;

    private static final long TOTAL_INTERVAL_NANOS = 20_000_000L;
    private static final int MAX_SOURCES = 4096;
    private static final int FORWARD_BURST = 20;
    private static final long FORWARD_INTERVAL_NANOS = 500_000_000L;

    private record Source(IpPrefix prefix, boolean newest) {}

    private record Refund(NodeId node, boolean redemption) {}

    private final Object lock = new Object();

    @GuardedBy("lock")
    private final Map<Source, TokenBucket> sources = BoundedMap.byUse(MAX_SOURCES);

    @GuardedBy("lock")
    private final Map<IpPrefix, TokenBucket> forwarded = BoundedMap.byUse(MAX_SOURCES);

    @GuardedBy("lock")
    private final TokenBucket total = new TokenBucket(TOTAL_BURST, TOTAL_INTERVAL_NANOS);

    @GuardedBy("lock")
    private final Set<Refund> refunds = Collections.newSetFromMap(BoundedMap.byUse(MAX_SOURCES));

    public JoinLimiter() {}

    /// Whether to answer an authenticated HELLO from `address`; takes a token from the source's
    /// bucket. HELLOs with an old secret have a separate bucket, so that the holder of an old join
    /// token cannot lock out joining nodes with the same source address.
    ///
    /// @param newest whether the HELLO proves the newest secret
    public boolean hear(IpAddress address, boolean newest, long nowNanos) {
        synchronized (lock) {
            Source source = new Source(PendingConnections.source(address), newest);
            return sources.computeIfAbsent(
                            source, _ -> new TokenBucket(SOURCE_BURST, SOURCE_INTERVAL_NANOS))
                    .take(nowNanos);
        }
    }

    /// Whether one more joining node that has proved its identity may be installed now; takes a
    /// token from the global bucket.
    public boolean admit(long nowNanos) {
        synchronized (lock) {
            return total.take(nowNanos);
        }
    }

    /// Returns the token that a granted redemption has cost, once for each holder.
    public void redeemed(IpAddress address, NodeId holder) {
        refund(
                new Refund(holder, true),
                List.of(new Source(PendingConnections.source(address), false)));
    }

    /// Returns the tokens that an admission and a [ClusterLookup] before it have cost, once for
    /// each node. A lookup alone earns no refund, because a replay can complete it.
    public void admitted(IpAddress address, NodeId node) {
        IpPrefix prefix = PendingConnections.source(address);
        refund(
                new Refund(node, false),
                List.of(new Source(prefix, true), new Source(prefix, false)));
    }

    /// Whether a worker forwards a connection from `address`. It cannot tell which joins succeed,
    /// so there are no refunds, and the rate leaves room for many hosts behind one NAT.
    public boolean forward(IpAddress address, long nowNanos) {
        return takeForwarded(address, FORWARD_BURST, FORWARD_INTERVAL_NANOS, nowNanos);
    }

    /// Like [#hear], for an exchange that a worker has forwarded. These have their own bucket,
    /// which is ten times that of [#forward], so one source can neither drain it nor delay the
    /// worker's own exchanges.
    public boolean hearForwarded(IpAddress worker, long nowNanos) {
        return takeForwarded(worker, 10 * FORWARD_BURST, FORWARD_INTERVAL_NANOS / 10, nowNanos);
    }

    private boolean takeForwarded(IpAddress address, int burst, long intervalNanos, long nowNanos) {
        synchronized (lock) {
            return forwarded
                    .computeIfAbsent(
                            PendingConnections.source(address),
                            _ -> new TokenBucket(burst, intervalNanos))
                    .take(nowNanos);
        }
    }

    private void refund(Refund refund, List<Source> charged) {
        synchronized (lock) {
            if (!refunds.add(refund)) {
                return;
            }
            for (Source source : charged) {
                TokenBucket bucket = sources.get(source);
                if (bucket != null) {
                    bucket.giveBack();
                }
            }
        }
    }
}
