// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.host;

import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.BoundedMap;
import warren.net.IpAddress;
import warren.net.IpPrefix;
import warren.net.limit.PendingConnections;
import warren.net.limit.TokenBucket;

/// Limits the log lines about failed joins, because unauthenticated clients can cause any number of
/// failures. Thread-safe.
///
/// Repetitions of a failure have their own limit, so that they do not hide other failures. For
/// example, an evicted node that still runs is refused every few seconds.
final class JoinLogLimiter {
    private static final int REPEAT_BURST = 5;
    private static final long REPEAT_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int TOTAL_BURST = 60;
    private static final long TOTAL_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int MAX_TRACKED = 256;

    private record Failure(IpPrefix source, @Nullable String reason) {}

    private final Map<Failure, TokenBucket> repeats = BoundedMap.byUse(MAX_TRACKED);
    private final TokenBucket total = new TokenBucket(TOTAL_BURST, TOTAL_INTERVAL_NANOS);

    /// Counts a failure, and returns whether to log it.
    synchronized boolean allows(IpAddress source, @Nullable String reason, long nowNanos) {
        TokenBucket repeat =
                repeats.computeIfAbsent(
                        new Failure(PendingConnections.source(source), reason),
                        _ -> new TokenBucket(REPEAT_BURST, REPEAT_INTERVAL_NANOS));
        return repeat.take(nowNanos) && total.take(nowNanos);
    }
}
