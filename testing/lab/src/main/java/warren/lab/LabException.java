// SPDX-License-Identifier: Apache-2.0
package warren.lab;

import java.io.Serial;

/// A failure of the environment: a program is missing, did not start or failed, or an expected
/// event did not happen. The message is for the person who started the test or the benchmark.
public final class LabException extends RuntimeException {
    @Serial private static final long serialVersionUID = 1;

    public LabException(String message) {
        super(message);
    }

    public LabException(String message, Throwable cause) {
        super(message, cause);
    }
}
