// SPDX-License-Identifier: Apache-2.0
package warren.agent.peer;

import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import warren.agent.map.TunnelHealth;
import warren.cluster.node.BoundedMap;
import warren.net.Endpoint;

/// The endpoints of one peer that have failed a [TunnelCheck], and when to retry them. Such an
/// endpoint still answers probes, and each retry interrupts traffic. Pure: time is a parameter.
final class FailedEndpoints {
    /// Seconds until a retry, by the number of failures; the last value repeats.
    private static final int[] BACKOFF_SECONDS = {15, 60, 240, 600};

    /// An endpoint that fails again within this time continues its backoff, even if it has worked
    /// in between.
    private static final long MEMORY_NANOS = TimeUnit.MINUTES.toNanos(15);

    /// How long a failure is still reported after its retry was due.
    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final class Failure {
        private int count;
        private long failedNanos;
        private boolean repaired;
        private boolean retried;

        /// The result of a retry while another path worked, which rules out the peer as the cause.
        private @Nullable TunnelHealth confirmed;

        long retryNanos() {
            return failedNanos + TimeUnit.SECONDS.toNanos(BACKOFF_SECONDS[count - 1]);
        }
    }

    private final Map<Endpoint, Failure> failures = BoundedMap.byAge(8);

    /// @param trial whether another path worked until this one was tried
    void failed(Endpoint endpoint, TunnelHealth reason, boolean trial, long nowNanos) {

        Failure failure = failures.computeIfAbsent(endpoint, _ -> new Failure());
        boolean interruptedTraffic = trial || failure.repaired || failure.count == 0;
        if (interruptedTraffic) {
            failure.count = Math.min(failure.count + 1, BACKOFF_SECONDS.length);
        }
        failure.confirmed = trial && failure.count > 1 && reason.blamesPath() ? reason : null;
        failure.failedNanos = nowNanos;
        failure.repaired = false;
        failure.retried = false;
    }

    void passed(Endpoint endpoint) {
        Failure failure = failures.get(endpoint);
        if (failure != null) {
            failure.repaired = true;
        }
    }

    boolean contains(@Nullable Endpoint endpoint) {
        Failure failure = failures.get(endpoint);
        return failure != null && !failure.repaired;
    }

    boolean isEmpty() {
        return failures.isEmpty() || failures.values().stream().allMatch(it -> it.repaired);
    }

    /// @param urgent whether no path works. There is no traffic to protect then, so only the
    ///     shortest backoff applies
    boolean mayTry(Endpoint endpoint, boolean urgent, long nowNanos) {
        Failure failure = failures.get(endpoint);
        if (failure == null || failure.repaired) {
            return true;
        }
        return urgent
                ? nowNanos - failure.failedNanos >= TimeUnit.SECONDS.toNanos(BACKOFF_SECONDS[0])
                : failure.retryNanos() - nowNanos <= 0;
    }

    /// Forgets old failures, and returns true once for each backoff that has ended.
    boolean takeRetry(long nowNanos) {
        failures.values().removeIf(it -> nowNanos - it.failedNanos > MEMORY_NANOS);
        for (Failure failure : failures.values()) {
            if (!failure.repaired && !failure.retried && failure.retryNanos() - nowNanos <= 0) {
                failure.retried = true;
                return true;
            }
        }
        return false;
    }

    /// The fault of an endpoint that has also failed its retry; null if there is none.
    @Nullable TunnelHealth confirmed(long nowNanos) {
        for (Failure failure : failures.values()) {
            if (!failure.repaired
                    && failure.confirmed != null
                    && nowNanos - failure.retryNanos() < REPORT_NANOS) {
                return failure.confirmed;
            }
        }
        return null;
    }
}
