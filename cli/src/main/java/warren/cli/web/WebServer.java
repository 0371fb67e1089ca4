// SPDX-License-Identifier: Apache-2.0
package warren.cli.web;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import warren.control.AgentClient;
import warren.control.NodeStatus;
import warren.net.IpPrefix;
import warren.net.limit.ConnectionLimit;

/// Serves the page on loopback to clients that know its random key. The key is the first path
/// segment, because a cookie would also be sent to other ports of this host.
public final class WebServer implements AutoCloseable {
    private static final String ADDRESS = "127.0.0.1";

    /// Prevents DNS rebinding. Any port is accepted, since SSH may forward from another.
    private static final Pattern LOOPBACK_HOST =
            Pattern.compile("(?i)(localhost|127\\.0\\.0\\.1|\\[::1])(:[0-9]{1,5})?");

    private static final String POLICY =
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
                    + " connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
                    + " require-trusted-types-for 'script'; trusted-types 'none'";

    /// Any local user can connect, and each unfinished request holds a thread and its buffers.
    static final int MAX_REQUESTS = 64;

    private static final IpPrefix CLIENTS = IpPrefix.parse(ADDRESS + "/32");

    /// Each connection has a thread, and interrupting that thread closes the socket.
    private final ConnectionLimit<Thread> requests =
            new ConnectionLimit<>(MAX_REQUESTS, _ -> false, Thread::interrupt);
    private final HttpServer server;
    private final WebRoutes routes;
    private final String prefix;

    /// @param port 0 for any free port
    public WebServer(AgentClient agent, NodeStatus node, int port) throws IOException {
        byte[] key = new byte[16];
        new SecureRandom().nextBytes(key);
        prefix = "/" + HexFormat.of().formatHex(key) + "/";
        routes = new WebRoutes(agent, node);
        // Otherwise each body waits for the delayed ACK of its headers.
        System.setProperty("sun.net.httpserver.nodelay", "true");
        try {
            server =
                    HttpServer.create(
                            new InetSocketAddress(InetAddress.ofLiteral(ADDRESS), port), 0);
        } catch (BindException e) {
            throw new IOException(
                    "cannot listen on %s:%d: %s; choose another port with --port"
                            .formatted(ADDRESS, port, e.getMessage()),
                    e);
        }
        server.setExecutor(request -> Thread.startVirtualThread(() -> serve(request)));
        server.createContext("/", this::handle);
        server.start();
    }

    /// Contains the key.
    public String url() {
        return "http://" + ADDRESS + ":" + port() + prefix;
    }

    public int port() {
        return server.getAddress().getPort();
    }

    /// Reads and answers a request, which may displace the oldest unfinished request.
    private void serve(Runnable request) {
        requests.serve(Thread.currentThread(), CLIENTS, request::run);
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            Response response = respond(exchange);
            Headers headers = exchange.getResponseHeaders();
            headers.set("Content-Type", response.type() + "; charset=utf-8");
            headers.set("Content-Security-Policy", POLICY);
            headers.set("Cross-Origin-Resource-Policy", "same-origin");
            headers.set("X-Content-Type-Options", "nosniff");
            headers.set("Referrer-Policy", "no-referrer");
            headers.set("Cache-Control", "no-store");
            headers.set("Allow", "GET, HEAD");
            if (exchange.getRequestMethod().equals("HEAD")) {
                exchange.sendResponseHeaders(response.status(), -1);
                return;
            }
            byte[] body = response.body().getBytes(UTF_8);
            exchange.sendResponseHeaders(response.status(), body.length);
            exchange.getResponseBody().write(body);
        }
    }

    private Response respond(HttpExchange exchange) {
        List<String> hosts = exchange.getRequestHeaders().getOrDefault("Host", List.of());
        if (hosts.size() != 1 || !LOOPBACK_HOST.matcher(hosts.getFirst()).matches()) {
            return Response.error(403, "wrong Host header; use localhost or 127.0.0.1");
        }
        String path = exchange.getRequestURI().getRawPath();
        String offered = path.substring(0, Math.min(path.length(), prefix.length()));
        if (!MessageDigest.isEqual(prefix.getBytes(UTF_8), offered.getBytes(UTF_8))) {
            return Response.error(
                    403,
                    "wrong key; open the URL that `warren web` printed, including the final slash");
        }
        if (!Set.of("GET", "HEAD").contains(exchange.getRequestMethod())) {
            return Response.error(405, "this page is read-only");
        }
        return routes.get(path.substring(prefix.length()), exchange.getRequestURI().getRawQuery());
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
