// SPDX-License-Identifier: Apache-2.0
package warren.agent.problem;

import java.io.IOException;
import org.jspecify.annotations.Nullable;
import warren.control.Problem;
import warren.control.RefusedException;

/// Creates the exception with which the API refuses a request.
public final class Refusal {
    private Refusal() {}

    /// @param hint what the user can do about it
    public static RefusedException of(String error, @Nullable String hint) {
        return new RefusedException(new Problem(error, hint));
    }

    /// Refuses a join. The bare problem is kept as the cause, for [#reason].
    public static RefusedException ofJoin(Problem problem) {
        String error = "cannot join: " + problem.error();
        var refused = new RefusedException(new Problem(error, problem.hint(), problem.retryable()));
        refused.initCause(new RefusedException(problem));
        return refused;
    }

    /// Why a request has failed.
    public static Problem reason(IOException failure) {
        if (failure instanceof RefusedException refused) {
            return (refused.getCause() instanceof RefusedException bare ? bare : refused).problem();
        }
        return new Problem(String.valueOf(failure.getMessage()), null);
    }
}
