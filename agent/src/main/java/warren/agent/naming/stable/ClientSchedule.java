// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.stable;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import warren.control.Diagnosis;

/// When a [StableClient] is next updated, and what has gone wrong for that client. Confined to the
/// loop `stable`.
final class ClientSchedule {
    /// How often to check that nothing in a container has removed its rules or routes.
    private static final long VERIFY_NANOS = TimeUnit.SECONDS.toNanos(30);

    /// How often to check after a DNS query or a failure.
    private static final long RECHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// How often to check whether the client has given up its connections to an unused replica.
    private static final long OPEN_FLOWS_NANOS = TimeUnit.SECONDS.toNanos(3);

    /// A failure is reported only after this time, because updates also fail while an engine adds
    /// or removes the container's link.
    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(3);

    /// How long a refused name is reported.
    private static final long REFUSAL_NANOS = TimeUnit.MINUTES.toNanos(5);

    private record Event(Diagnosis problem, long nanos) {}

    private long attemptedNanos;
    private long intervalNanos = VERIFY_NANOS;

    /// The latest failure, with the time of the first failure since a success.
    private @Nullable Event failure;

    private @Nullable Event refusal;

    ClientSchedule(long nowNanos) {
        this.attemptedNanos = nowNanos;
    }

    /// Whether to configure the namespace even if the agent knows of no change.
    ///
    /// @param queried whether a DNS query of the client is waiting
    boolean isVerificationDue(boolean queried, long nowNanos) {
        return nowNanos - attemptedNanos
                >= (queried || isFailing() ? RECHECK_NANOS : intervalNanos);
    }

    /// Notes a query that has not waited for a check of the namespace.
    void queried() {
        intervalNanos = RECHECK_NANOS;
    }

    boolean isFailing() {
        return failure != null;
    }

    /// Whether an earlier attempt has failed, and none has been made just now.
    boolean awaitsRetry(long nowNanos) {
        return isFailing() && attemptedNanos != nowNanos;
    }

    /// @param flowsMoved false if open connections still lead to a replica that is no longer used
    void succeeded(boolean flowsMoved, long nowNanos) {
        intervalNanos = flowsMoved ? VERIFY_NANOS : OPEN_FLOWS_NANOS;
        attemptedNanos = nowNanos;
        failure = null;
    }

    void failed(Diagnosis problem, long nowNanos) {
        attemptedNanos = nowNanos;
        failure = new Event(problem, failure == null ? nowNanos : failure.nanos);
    }

    void refused(Diagnosis problem, long nowNanos) {
        refusal = new Event(problem, nowNanos);
    }

    @Nullable Diagnosis lastingFailure(long nowNanos) {
        return failure != null && nowNanos - failure.nanos >= REPORT_NANOS ? failure.problem : null;
    }

    @Nullable Diagnosis recentRefusal(long nowNanos) {
        return refusal != null && nowNanos - refusal.nanos < REFUSAL_NANOS ? refusal.problem : null;
    }
}
