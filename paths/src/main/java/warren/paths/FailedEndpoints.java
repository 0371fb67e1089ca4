// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.BoundedMap;
import warren.net.Endpoint;

/// The endpoints of one peer that have failed a [TunnelCheck], and when the next trial may start.
/// Such an endpoint still answers probes, and each trial that fails interrupts traffic. One filter
/// usually affects all of a peer's endpoints, so they share one backoff.
final class FailedEndpoints {

    /// After this many tests without any reply, an endpoint is taken to be gone.
    private static final int SILENT_TESTS = 3;

    private static final class Failure {
        private PathTime failedAt;
        private boolean repaired;

        /// False once a shortened backoff was in vain, until [FilterWatch] detects the filter.
        private boolean detectable = true;

        /// How many of [FilterWatch]'s tests in a row got no reply at all.
        private int silentTests;

        Failure(PathTime failedAt) {
            this.failedAt = failedAt;
        }
    }

    private final Map<Endpoint, Failure> failures = BoundedMap.byAge(8);

    /// How often a failure has interrupted traffic.
    private int count;

    /// Means nothing while `count` is 0.
    private PathTime lastFailureAt = new PathTime(0);

    private boolean retried;

    /// Whether [FilterWatch] has cut the current backoff short.
    private boolean shortened;

    /// The endpoint whose filter is gone, and which is therefore retried first; null if none.
    private @Nullable Endpoint cleared;

    /// The result of a retry while another path worked, which rules out the peer as the cause.
    private @Nullable TunnelHealth confirmed;

    /// @param trial whether another path worked until this one was tried
    void failed(Endpoint endpoint, TunnelHealth reason, boolean trial, PathTime now) {
        // Both ends run a trial. If the peer gives up first, this end sees only silence, which is
        // no sign that the reported fault has ended.
        TunnelHealth earlier = isEmpty() ? null : confirmed;
        TunnelHealth fault = reason.blamesPath() ? reason : earlier;
        confirmed = trial && count > 0 ? fault : null;
        Failure failure = failures.computeIfAbsent(endpoint, _ -> new Failure(now));
        if (trial && count == 0) {
            count = 2; // the short backoff is for failures that the peer may have caused
        } else if (trial || failure.repaired || count == 0) {
            count = Math.min(count + 1, Timings.RETRY_PAUSES.size());
        }
        failure.failedAt = now;
        failure.repaired = false;
        lastFailureAt = now;
        retried = false;
        shortened = false;
        cleared = null;
    }

    /// Notes a switch to an endpoint while no path works. If that endpoint has failed before, the
    /// switch takes the place of the first trial.
    void retriedUrgently(Endpoint endpoint, PathTime now) {
        if (contains(endpoint) && count == 1) {
            count = 2;
            lastFailureAt = now;
        }
    }

    void passed(Endpoint endpoint) {
        Failure failure = failures.get(endpoint);
        if (failure != null) {
            failure.repaired = true;
            failure.detectable = true;
            failure.silentTests = 0;
        }
    }

    boolean contains(@Nullable Endpoint endpoint) {
        Failure failure = failures.get(endpoint);
        return failure != null && !failure.repaired;
    }

    boolean isEmpty() {
        return failures.isEmpty() || failures.values().stream().allMatch(it -> it.repaired);
    }

    private PathTime retryAt() {
        return lastFailureAt.plus(Timings.RETRY_PAUSES.get(shortened ? 0 : count - 1));
    }

    /// @param urgent whether no path works. There is no traffic to protect then, so only the
    ///     endpoint's own failure counts, with the shortest backoff
    boolean mayTry(Endpoint endpoint, boolean urgent, PathTime now) {
        if (urgent) {
            Failure failure = failures.get(endpoint);
            return failure == null
                    || failure.repaired
                    || now.since(failure.failedAt) >= Timings.RETRY_PAUSES.getFirst();
        }
        if (isEmpty()) {
            return true;
        }
        boolean othersTurn = cleared != null && !cleared.equals(endpoint);
        PathTime dueAt = retryAt().plus(othersTurn ? Timings.RETRY_WINDOW : 0);
        return now.hasReached(dueAt);
    }

    /// Whether `one` should be tried before `other`, so that endpoints take turns.
    boolean failedEarlier(Endpoint one, Endpoint other) {
        Failure first = failures.get(one);
        Failure second = failures.get(other);
        return second != null
                && !second.repaired
                && (first == null || first.repaired || first.failedAt.isBefore(second.failedAt));
    }

    /// The endpoints whose retry [#filterGone] could bring forward.
    List<Endpoint> inLongBackoff(PathTime now) {
        return count > 1 && !shortened && now.isBefore(retryAt())
                ? failures.keySet().stream().filter(this::contains).toList()
                : List.of();
    }

    /// Notes that not even a plain probe was answered. The endpoint may be a NAT mapping that has
    /// expired, so that its filter can no longer be watched. This shortens one backoff.
    void unanswered(Endpoint endpoint) {
        Failure failure = failures.get(endpoint);
        if (failure != null && ++failure.silentTests == SILENT_TESTS) {
            shortened = true;
        }
    }

    /// Notes that [DisguisedProbe]s to an endpoint were lost, while a plain probe passed.
    void filterSeen(Endpoint endpoint) {
        Failure failure = failures.get(endpoint);
        if (failure != null) {
            failure.detectable = true;
            failure.silentTests = failure.silentTests < SILENT_TESTS ? 0 : failure.silentTests;
        }
    }

    /// Notes that they were answered. The filter may just not match them, so this shortens only
    /// one backoff until they are lost again.
    void filterGone(Endpoint endpoint) {
        Failure failure = failures.get(endpoint);
        if (failure != null && failure.detectable) {
            failure.detectable = false;
            shortened = true;
            cleared = endpoint;
        }
    }

    /// Forgets old failures, and returns true once for each backoff that has ended.
    boolean takeRetry(PathTime now) {
        if (count == 0) {
            return false;
        }
        failures.values().removeIf(it -> now.since(it.failedAt) > Timings.FAILURE_MEMORY);
        count = failures.isEmpty() ? 0 : count;
        boolean due = !retried && !isEmpty() && now.hasReached(retryAt());
        retried |= due;
        return due;
    }

    /// The fault of a path that has also failed its retry; null if there is none.
    @Nullable TunnelHealth confirmed(PathTime now) {
        return !isEmpty() && now.since(retryAt()) < Timings.RETRY_WINDOW ? confirmed : null;
    }
}
