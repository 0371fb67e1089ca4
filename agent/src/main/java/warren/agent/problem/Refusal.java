// SPDX-License-Identifier: Apache-2.0
package warren.agent.problem;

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
}
