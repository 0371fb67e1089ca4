// SPDX-License-Identifier: Apache-2.0
package warren.control;

import org.jspecify.annotations.Nullable;

/// The agent has refused a request, or no agent is running.
public class RefusedException extends ProblemException {
    private static final long serialVersionUID = 1;

    private final boolean retryable;

    /// @param retryable whether the same request may succeed later
    public RefusedException(Diagnosis problem, boolean retryable) {
        this(problem, retryable, null);
    }

    public RefusedException(Diagnosis problem, boolean retryable, @Nullable Throwable cause) {
        super(problem, cause);
        this.retryable = retryable;
    }

    /// @param hint what the user can do about it
    public static RefusedException of(String error, @Nullable String hint) {
        return (hint == null ? Diagnosis.of(error) : Diagnosis.of(error).fix(hint)).refusal();
    }

    public boolean isRetryable() {
        return retryable;
    }

    /// Puts a prefix such as `cannot join: ` before the summary. This refusal becomes the cause.
    public RefusedException withContext(String prefix) {
        return new RefusedException(
                problem().withSummary(prefix + problem().summary()), retryable, this);
    }
}
