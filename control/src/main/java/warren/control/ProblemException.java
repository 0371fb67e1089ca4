// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// A failure whose cause and remedies are known. The message is the whole problem in one line.

public class ProblemException extends IOException {
    private static final long serialVersionUID = 1;

    private final transient Diagnosis problem;

    public ProblemException(Diagnosis problem, @Nullable Throwable cause) {
        super(problem.line(), cause);
        this.problem = problem;
    }

    public Diagnosis problem() {
        return problem;
    }
}
