// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.cni;

import org.jspecify.annotations.Nullable;
import warren.control.Diagnosis;

/// An error to return to the container runtime.
final class CniException extends Exception {
    private static final long serialVersionUID = 1;

    /// The codes of the specification, and one of our own.
    enum Code {
        VERSION(1),
        UNSUPPORTED_FIELD(2),
        UNKNOWN_CONTAINER(3),
        VARIABLES(4),
        INPUT_OUTPUT(5),
        MALFORMED(6),
        CONFIGURATION(7),
        TRY_LATER(11),
        UNAVAILABLE(50),
        UNAVAILABLE_AND_LIMITED(51),
        /// The first plugin-specific code: the container's network is in an unexpected state.
        CONTAINER(100);

        final int number;

        Code(int number) {
            this.number = number;
        }
    }

    private final Code code;
    private final @Nullable String details;

    /// @param message what is wrong, and with which object
    /// @param details what to do; null if there is no better advice
    CniException(Code code, String message, @Nullable String details) {
        super(message);
        this.code = code;
        this.details = details;
    }

    CniException(Code code, Diagnosis problem) {
        this(code, problem.cause(), problem.remedies().isEmpty() ? null : problem.remedy());
    }

    Code code() {
        return code;
    }

    String message() {
        return String.valueOf(getMessage());
    }

    @Nullable String details() {
        return details;
    }
}
