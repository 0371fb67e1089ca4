// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.io.IOException;
import tools.jackson.core.JacksonException;
import tools.jackson.core.TokenStreamLocation;

/// A request or a response that does not follow the API. The message names the field and what is
/// wrong with it.
public final class MalformedJsonException extends IOException {
    private static final long serialVersionUID = 1;

    public MalformedJsonException(String message) {
        super(message);
    }

    /// Reports the position of the syntax error. Jackson's own message refers to its settings.
    public static MalformedJsonException of(JacksonException e) {
        TokenStreamLocation at = e.getLocation();
        return new MalformedJsonException(
                at == null || at.getLineNr() < 1
                        ? "a value has the wrong type"
                        : "invalid JSON at line %d, column %d"
                                .formatted(at.getLineNr(), at.getColumnNr()));
    }
}
