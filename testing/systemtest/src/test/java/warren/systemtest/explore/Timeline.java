// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The attempts to send traffic between one pair during a check, and the verdict on them. Times are
/// seconds since the check began. Pure and thread-safe.
final class Timeline {
    /// How long a missed deadline is observed further, to tell late traffic from none.
    private static final int OVERTIME = 30;

    enum Result {
        PASSED,
        LOOKUP_FAILED,
        TRANSFER_FAILED
    }

    record Attempt(Flow flow, int start, Result result) {}

    private final boolean required;
    private final int limit;
    private final int horizon;
    private final int watch;
    private final List<Attempt> attempts = new ArrayList<>();

    /// @param required whether the pair has a supported path
    /// @param watch how long traffic must pass without a failure
    /// @param horizon 0 unless the fault takes effect at an unknown time. The pair is then watched
    ///     for this long, and may have one later outage of `limit` seconds that ends by then
    Timeline(boolean required, int limit, int watch, int horizon) {
        this.required = required;
        this.limit = limit;
        this.horizon = horizon;
        this.watch = watch;
    }

    synchronized void add(Attempt attempt) {
        attempts.add(attempt);
    }

    synchronized boolean isComplete() {
        if (attempts.size() < 2 || attempts.getLast().start() < horizon) {
            return false;
        }
        int now = attempts.getLast().start();
        if (!required) {
            return now >= watch;
        }
        int streak = lastFailure() + 1;
        return streak < attempts.size()
                ? now - attempts.get(streak).start() >= watch
                : now >= deadline() + OVERTIME;
    }

    /// The latest attempt, if the one before it had the same result.
    synchronized Optional<Attempt> settled() {
        int count = attempts.size();
        return count >= 2 && attempts.get(count - 2).result() == attempts.getLast().result()
                ? Optional.of(attempts.getLast())
                : Optional.empty();
    }

    synchronized Optional<Violation> verdict() {
        int index = lastFailure();
        if (!required || index < 0 || attempts.get(index).start() < deadline()) {
            return Optional.empty();
        }
        Attempt failure = attempts.get(index);
        boolean hadRecovered =
                attempts.subList(0, index).stream()
                        .filter(it -> it.flow().equals(failure.flow()))
                        .anyMatch(it -> it.result() == Result.PASSED);
        Violation.Rule missed =
                index == attempts.size() - 1 ? Violation.Rule.NO_TRAFFIC : Violation.Rule.LATE;
        return Optional.of(
                new Violation(
                        hadRecovered ? Violation.Rule.UNSTABLE : missed,
                        Labels.of(failure.result()),
                        "%s must work after %d s: %s".formatted(failure.flow(), deadline(), this)));
    }

    private int deadline() {
        int outageStart = -1;
        for (Attempt attempt : attempts) {
            if (attempt.result() == Result.PASSED) {
                outageStart = -1;
                continue;
            }
            if (outageStart < 0) {
                outageStart = attempt.start();
            }
            if (attempt.start() >= limit) {
                return Math.max(limit, Math.min(outageStart + limit, horizon));
            }
        }
        return limit;
    }

    private int lastFailure() {
        int index = attempts.size() - 1;
        while (index >= 0 && attempts.get(index).result() == Result.PASSED) {
            index--;
        }
        return index;
    }

    /// For example `transfer-failed at 0 s, passed at 12 s, until 20 s`.
    @Override
    public synchronized String toString() {
        StringBuilder text = new StringBuilder();
        Attempt previous = null;
        for (Attempt attempt : attempts) {
            if (previous == null || previous.result() != attempt.result()) {
                text.append("%s at %d s, ".formatted(Labels.of(attempt.result()), attempt.start()));
            }
            previous = attempt;
        }
        return previous == null ? "not tried" : text + "until " + previous.start() + " s";
    }
}
