// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The body of an HTTP error: a [Diagnosis] without its code.
///
/// @param error the summary and the evidence, in one line
/// @param hint the remedies in one line; null if there are none
/// @param retryable whether the same request may succeed later
/// @param summary null in some errors of version 0.3.0

public record ErrorResponse(
        String error,
        @Nullable String hint,
        boolean retryable,
        @Nullable String summary,
        List<String> evidence,
        List<Remedy> remedies)
        implements Message {
    public static ErrorResponse of(IOException failure) {
        Diagnosis problem = Diagnosis.of(failure);
        return new ErrorResponse(
                problem.withSummary(problem.headline()).cause(),
                problem.remedies().isEmpty() ? null : problem.remedy(),
                failure instanceof RefusedException refused && refused.isRetryable(),
                problem.headline(),
                problem.evidence(),
                problem.remedies());
    }

    RefusedException refusal() {
        return summary == null
                ? RefusedException.of(error, hint)
                : new RefusedException(
                        new Diagnosis(Diagnosis.NO_CODE, summary, evidence, remedies, null),
                        retryable);
    }
}
