// SPDX-License-Identifier: Apache-2.0
package warren.websocket;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URLDecoder;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import warren.net.WebSocketUrl;
import warren.websocket.DialException.Kind;

/// An HTTP proxy that supports `CONNECT`. Its text form and its errors omit the credentials.
///
/// @param credentials `USER:PASSWORD`; null if there are none
public record HttpProxy(String host, int port, @Nullable String credentials) {
    private static final Pattern SYNTAX =
            Pattern.compile(
                    "(?i)(?:http://|(?!\\w+://))(?:(.*)@)?(\\[[0-9a-f:.]+]|[a-z0-9_.-]+)(?::([0-9]{1,5}))?/?");

    /// @param text `[http://][USER:PASSWORD@]HOST[:PORT]`, in which the credentials may be
    ///     percent-encoded
    /// @throws IllegalArgumentException if `text` is invalid. The message never quotes `text`,
    ///     which may contain a password
    public static HttpProxy parse(String text) {
        Matcher parts = SYNTAX.matcher(text);
        int port = 0;
        if (parts.matches()) {
            port = parts.group(3) == null ? 80 : Integer.parseInt(parts.group(3));
        }
        if (port < 1 || port > 65535) {
            throw new IllegalArgumentException(
                    "expected http://HOST:PORT, with optional credentials");
        }
        return new HttpProxy(parts.group(2), port, decode(parts.group(1)));
    }

    /// A `%` that starts no escape stands for itself.
    private static @Nullable String decode(@Nullable String credentials) {
        if (credentials == null) {
            return null;
        }
        String escaped = credentials.replaceAll("%(?!\\p{XDigit}{2})", "%25").replace("+", "%2B");
        return URLDecoder.decode(escaped, UTF_8) + (credentials.contains(":") ? "" : ":");
    }

    /// Asks the proxy at the other end of the streams for a tunnel.
    void connect(InputStream in, OutputStream out, WebSocketUrl to) throws IOException {
        String request = "CONNECT %1$s HTTP/1.1\r\nHost: %1$s\r\n".formatted(to.hostAndPort());
        if (credentials != null) {
            String encoded = Base64.getEncoder().encodeToString(credentials.getBytes(UTF_8));
            request += "Proxy-Authorization: Basic " + encoded + "\r\n";
        }
        out.write((request + "\r\n").getBytes(US_ASCII));
        byte[] response = HttpHead.read(in);
        int status = HttpHead.status(response);
        if (status / 100 != 2) {
            throw refusal(status, HttpHead.values(response, "Proxy-Authenticate"));
        }
    }

    private DialException refusal(int status, List<String> challenges) {
        String suffix = ", HTTP status " + status;
        if (status >= 500) {
            return new DialException(Kind.PROXY_UPSTREAM, "cannot reach the entry point" + suffix);
        }
        if (status != 407) {
            return new DialException(Kind.PROXY_DENIED, "refused the connection" + suffix);
        }
        if (!challenges.isEmpty() && challenges.stream().noneMatch(it -> it.startsWith("basic"))) {
            return new DialException(
                    Kind.PROXY_SCHEME, "does not offer Basic authentication" + suffix);
        }
        String reason =
                credentials == null
                        ? "requires a user name and password"
                        : "rejected the user name and password";
        return new DialException(Kind.PROXY_CREDENTIALS, reason + suffix);
    }

    @Override
    public String toString() {
        return host + ":" + port;
    }
}
