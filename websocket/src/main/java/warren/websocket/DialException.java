// SPDX-License-Identifier: Apache-2.0
package warren.websocket;

import java.io.IOException;

/// A connection to an entry point has failed.
public final class DialException extends IOException {
    private static final long serialVersionUID = 1;

    /// The kinds of failure that need different remedies.
    public enum Kind {
        UNKNOWN_HOST,
        REFUSED,
        /// A timeout, or a missing route.
        NO_RESPONSE,
        PROXY_UNREACHABLE,
        PROXY_CREDENTIALS,
        /// The proxy does not offer Basic authentication.
        PROXY_SCHEME,
        PROXY_DENIED,
        /// The proxy cannot reach the entry point.
        PROXY_UPSTREAM,
        CERTIFICATE,
        TLS,
        REDIRECT,
        /// The web server refuses this client, but may accept others.
        FORBIDDEN,
        NOT_FOUND,
        /// A reverse proxy cannot reach the listener.
        BAD_GATEWAY,
        NO_UPGRADE,
        /// The connection was closed or timed out after the TLS handshake.
        INTERRUPTED;

        /// @param status the HTTP status that arrived instead of a WebSocket upgrade
        static Kind ofStatus(int status) {
            if (status / 100 == 3) {
                return REDIRECT;
            }
            return switch (status) {
                case 401, 403, 429 -> FORBIDDEN;
                case 404 -> NOT_FOUND;
                default -> status >= 500 ? BAD_GATEWAY : NO_UPGRADE;
            };
        }
    }

    private final Kind kind;
    private final boolean viaProxy;

    public DialException(Kind kind, String message) {
        super(message);
        this.viaProxy = false;
        this.kind = kind;
    }

    DialException(Kind kind, String message, boolean viaProxy, IOException cause) {
        super(message, cause);
        this.viaProxy = viaProxy;
        this.kind = kind;
    }

    public Kind kind() {
        return kind;
    }

    /// Whether the connection went through an HTTP proxy.
    public boolean viaProxy() {
        return viaProxy;
    }
}
