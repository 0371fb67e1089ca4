// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.BoundedMap;
import warren.net.Endpoint;

/// The endpoints of one peer that have failed a [TunnelCheck], and when the next trial may start.
/// Such an endpoint still answers probes, and each trial that fails interrupts traffic. One filter
/// usually affects all of a peer's endpoints, so they share one backoff. While
/// [FilterWatch] sees the filter on an endpoint, that endpoint gets no trial at all.
///
/// Failures are not saved, so a restarted agent retries each path once.
final class FailedEndpoints {
    private static final class Failure {
        private final FilterEvidence evidence = new FilterEvidence();
        private PathTime failedAt;
        private boolean repaired;

        /// When the endpoint last failed, or last showed its filter.
        private PathTime evidentAt;

        Failure(PathTime failedAt) {
            this.failedAt = failedAt;
            this.evidentAt = failedAt;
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

    private boolean hasNewFailure;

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
        failure.evidentAt = now;
        failure.evidence.checkFailed(reason);
        failure.repaired = false;
        hasNewFailure = true;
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
            failure.evidence.checkPassed();
        }
    }

    boolean contains(@Nullable Endpoint endpoint) {
        Failure failure = failures.get(endpoint);
        return failure != null && !failure.repaired;
    }

    boolean isEmpty() {
        return failures.isEmpty() || failures.values().stream().allMatch(it -> it.repaired);
    }

    /// Whether an endpoint has failed since the last call.
    boolean takeNewFailure() {
        boolean result = hasNewFailure;
        hasNewFailure = false;
        return result;
    }

    private PathTime retryAt() {
        return lastFailureAt.plus(Timings.RETRY_PAUSES.get(shortened ? 0 : count - 1));
    }

    /// @param urgent whether no path works. There is no traffic to protect then, so only the
    ///     endpoint's own failure counts, with the shortest backoff
    boolean mayTry(Endpoint endpoint, boolean urgent, PathTime now) {
        Failure failure = failures.get(endpoint);
        if (urgent) {
            return failure == null
                    || failure.repaired
                    || now.since(failure.failedAt) >= Timings.RETRY_PAUSES.getFirst();
        }
        if (isEmpty()) {
            return true;
        }
        if (failure != null && failure.evidence.filter() != null) {
            return false;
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

    /// The endpoints whose retry a test could bring forward, or could prevent. Requires a failure.
    ///
    /// @param wanted accepts the endpoints that would be retried when the backoff ends
    List<Endpoint> toWatch(Predicate<Endpoint> wanted, PathTime now) {
        boolean waiting = !shortened && now.isBefore(retryAt());
        List<Endpoint> watched = new ArrayList<>();
        failures.forEach(
                (endpoint, failure) -> {
                    boolean mayShorten = waiting && count > 1; // the first backoff is the shortest
                    boolean mayPrevent =
                            wanted.test(endpoint) && (waiting || failure.evidence.filter() != null);
                    if (!failure.repaired && (mayShorten || mayPrevent)) {
                        watched.add(endpoint);
                    }
                });
        return watched;
    }

    /// Changes the evidence about an endpoint, and allows a retry if its filter is no longer seen.
    private void update(Failure failure, Consumer<FilterEvidence> change, PathTime now) {
        if (failure.repaired) {
            return;
        }
        TunnelHealth before = failure.evidence.filter();
        change.accept(failure.evidence);
        if (failure.evidence.filter() != null) {
            failure.evidentAt = now;
        } else if (before != null) {
            retried = false; // the backoff may have ended long ago
        }
    }

    /// Notes that these endpoints are no longer watched for their filters.
    void forgetFilters(Predicate<Endpoint> unwatched, PathTime now) {
        failures.forEach(
                (endpoint, failure) -> {
                    if (unwatched.test(endpoint)) {
                        update(failure, FilterEvidence::forgetFilter, now);
                    }
                });
    }

    /// Notes that not even a plain probe was answered. The endpoint may be a NAT mapping that has
    /// expired, so that its filter can no longer be watched. This shortens one backoff.
    ///
    /// @param mayHaveExpired false if the endpoint is known to be permanent
    void unanswered(Endpoint endpoint, boolean mayHaveExpired, PathTime now) {
        Failure failure = failures.get(endpoint);
        if (failure != null && failure.evidence.unanswered()) {
            update(failure, FilterEvidence::forgetFilter, now);
            shortened |= failure.evidence.useSilence() && mayHaveExpired;
        }
    }

    /// Notes that [DisguisedProbe]s to an endpoint were lost, while another probe passed.
    ///
    /// @param filter the filter that the loss points to; null if only a few probes were lost
    void probesLost(Endpoint endpoint, @Nullable TunnelHealth filter, PathTime now) {
        Failure failure = failures.get(endpoint);
        if (failure != null) {
            update(failure, evidence -> evidence.probesLost(filter), now);
        }
    }

    /// Notes that all probes of a test were answered, which may shorten the backoff.
    void probesAnswered(Endpoint endpoint, PathTime now) {
        Failure failure = failures.get(endpoint);
        if (failure == null) {
            return;
        }
        update(failure, FilterEvidence::forgetFilter, now);
        if (failure.evidence.useReplies()) {
            shortened = true;
            cleared = endpoint;
        }
    }

    /// Allows the next trial now, except at endpoints whose filter is seen.
    void endBackoff(PathTime now) {
        lastFailureAt = now.plus(-Timings.RETRY_PAUSES.getFirst());
        shortened = true;
        cleared = null;
    }

    /// Forgets old failures, and returns true once for each backoff that has ended.
    boolean takeRetry(PathTime now) {
        if (count == 0) {
            return false;
        }
        failures.values().removeIf(it -> now.since(it.evidentAt) > Timings.FAILURE_MEMORY);
        count = failures.isEmpty() ? 0 : count;
        boolean due = !retried && !isEmpty() && now.hasReached(retryAt());
        retried |= due;
        return due;
    }

    /// The fault of a path that has also failed its retry, or whose filter is seen; null if there
    /// is none.
    @Nullable TunnelHealth confirmed(PathTime now) {
        if (isEmpty()) {
            return null;
        }
        for (Failure failure : failures.values()) {
            TunnelHealth filter = failure.evidence.filter();
            if (filter != null) {
                return filter;
            }
        }
        return now.since(retryAt()) < Timings.RETRY_WINDOW ? confirmed : null;
    }
}
