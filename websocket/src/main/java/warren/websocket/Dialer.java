// SPDX-License-Identifier: Apache-2.0
package warren.websocket;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;
import warren.net.WebSocketUrl;
import warren.websocket.DialException.Kind;

/// Connects to entry points: TCP, any proxy, TLS and the WebSocket handshake. Its errors name the
/// step that failed. Blocks the calling thread.
///
/// @param authorities see [ServerTrust]
record Dialer(ProxySettings proxies, List<Path> authorities) {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(4);
    private static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(15);

    /// @param watchdog closes the connection after the handshake timeout, so the caller must set a
    ///     new condition
    record Dialed(WebSocketConnection connection, BatchingSocket socket, Watchdog watchdog) {}

    Dialer(ProxySettings proxies) {
        this(proxies, ServerTrust.SYSTEM_BUNDLES);
    }

    Dialed dial(WebSocketUrl url) throws IOException {
        HttpProxy proxy = proxies.select(url);
        BatchingSocket socket;
        try {
            socket =
                    proxy == null ? open(url.host(), url.port()) : open(proxy.host(), proxy.port());
        } catch (IOException e) {
            throw proxy == null
                    ? failure(connectFailure(e), "", e)
                    : failure(
                            Kind.PROXY_UNREACHABLE,
                            "cannot connect to the proxy " + proxy + ": ",
                            e);
        }
        Watchdog watchdog = Watchdog.start(socket, HANDSHAKE_TIMEOUT);
        Kind kind = Kind.PROXY_UPSTREAM;
        String step = "the proxy " + proxy + ": ";
        try {
            if (proxy != null) {
                proxy.connect(socket.getInputStream(), socket.getOutputStream(), url);
            }
            step = proxy == null ? "" : "through the proxy " + proxy + ": ";
            kind = Kind.TLS;
            SSLSocket tls = secure(socket, url);
            kind = Kind.INTERRUPTED;
            return new Dialed(
                    WebSocketConnection.connect(tls.getInputStream(), tls.getOutputStream(), url),
                    socket,
                    watchdog);
        } catch (IOException e) {
            watchdog.close();
            throw failure(kind, step, watchdog.hasTimedOut() ? new IOException("timed out", e) : e);
        }
    }

    private static Kind connectFailure(IOException e) {
        return switch (e) {
            case UnknownHostException _ -> Kind.UNKNOWN_HOST;
            case ConnectException _ -> Kind.REFUSED;
            default -> Kind.NO_RESPONSE;
        };
    }

    /// @param ofStep the kind of failure to report, unless the exception has a more specific kind
    /// @param step names the proxy; empty for a direct connection
    private static DialException failure(Kind ofStep, String step, IOException e) {
        Kind kind = e instanceof DialException known ? known.kind() : ofStep;
        String reason;
        if (e.getCause() instanceof CertificateException untrusted) {
            kind = Kind.CERTIFICATE;
            reason = String.valueOf(untrusted.getMessage());
        } else if (e instanceof UnknownHostException) {
            reason = "unknown host";
        } else {
            reason = (e instanceof SSLException ? "TLS failed: " : "") + e.getMessage();
        }
        return new DialException(kind, step + reason, !step.isEmpty(), e);
    }

    /// Tries each address of the host.
    private static BatchingSocket open(String host, int port) throws IOException {
        @Nullable IOException first = null;
        for (InetAddress address : InetAddress.getAllByName(host)) {
            BatchingSocket socket = new BatchingSocket();
            try {
                socket.setTcpNoDelay(true);
                socket.connect(
                        new InetSocketAddress(address, port), (int) CONNECT_TIMEOUT.toMillis());
                return socket;
            } catch (IOException e) {
                socket.close();
                first = first == null ? e : first;
            }
        }
        throw Objects.requireNonNull(first);
    }

    private SSLSocket secure(Socket socket, WebSocketUrl url) throws IOException {
        SSLContext context;
        try {
            context = SSLContext.getInstance("TLS");
            TrustManager[] trust = {new ServerTrust(url.fingerprint(), authorities)};
            context.init(new KeyManager[0], trust, null);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("the JDK lacks TLS", e);
        }
        SSLSocket tls =
                (SSLSocket)
                        context.getSocketFactory()
                                .createSocket(socket, url.host(), url.port(), true);
        SSLParameters parameters = tls.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        if (url.address() == null) { // by default, the JDK omits SNI for a name without a dot
            parameters.setServerNames(List.of(new SNIHostName(url.host())));
        }
        tls.setSSLParameters(parameters);
        tls.startHandshake();
        return tls;
    }
}
