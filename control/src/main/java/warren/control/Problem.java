// SPDX-License-Identifier: Apache-2.0
package warren.control;

import org.jspecify.annotations.Nullable;
import warren.control.text.Printable;
import warren.control.text.UserText;

/// Why the agent refused: one line that tells the user what to do.
///
/// @param error what failed, on what and why
/// @param hint what to do now; null if there is no better advice
/// @param retryable whether the same request may succeed later
public record Problem(String error, @Nullable String hint, boolean retryable) implements Message {
    public Problem(String error, @Nullable String hint) {
        this(error, hint, false);
    }

    public Problem {
        error = Printable.of(UserText.shorten(error));
        hint = hint == null ? null : Printable.of(UserText.shorten(hint));
    }

    /// The one line that a command prints: the error, and the hint after a semicolon.
    public String line() {
        return hint == null ? error : error + "; " + hint;
    }
}
