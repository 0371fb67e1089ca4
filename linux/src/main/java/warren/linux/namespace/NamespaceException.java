// SPDX-License-Identifier: Apache-2.0
package warren.linux.namespace;

import java.io.IOException;

/// A namespace that cannot be used, with the reason. Immutable.
public final class NamespaceException extends IOException {
    private static final long serialVersionUID = 1;

    public enum Reason {
        /// There is nothing at the path: the container has exited.
        GONE,
        /// The file at the path is not a network namespace, or no longer one.
        NOT_A_NAMESPACE,
        /// It exists, but we may not open or enter it.
        PERMISSION,
        /// The call failed for another reason; the message has its errno.
        FAILED
    }

    private final Reason reason;

    NamespaceException(Reason reason, String message) {
        super(message);
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }
}
