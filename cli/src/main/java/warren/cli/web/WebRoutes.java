// SPDX-License-Identifier: Apache-2.0
package warren.cli.web;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.net.URLDecoder;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import warren.control.AgentClient;
import warren.control.ConnectionsRequest;
import warren.control.MatrixRequest;
import warren.control.Message;
import warren.control.NodeStatus;
import warren.control.Routes;
import warren.control.WhyRequest;

/// The page's files, and the read-only agent calls that it may make. Thread-safe.
record WebRoutes(AgentClient agent, NodeStatus node) {
    private static final Pattern FILE = Pattern.compile("[a-z]+\\.[a-z]+");
    private static final Map<String, String> TYPES =
            Map.of(
                    "html",
                    "text/html",
                    "css",
                    "text/css",
                    "js",
                    "text/javascript",
                    "svg",
                    "image/svg+xml");

    Response get(String path, @Nullable String rawQuery) {
        try {
            return switch (path) {
                case "" -> file("index.html");
                // Lets the page paint without `status`, which waits for tests of silent peers.
                case "api/node" -> Response.json(node.jsonText());
                case "api/status" -> Response.json(agent.call(Routes.STATUS).jsonText());
                case "api/peers" -> Response.json(Message.jsonText(agent.call(Routes.PEERS)));
                case "api/containers" ->
                        Response.json(Message.jsonText(agent.call(Routes.CONTAINERS)));
                case "api/devices" -> Response.json(Message.jsonText(agent.call(Routes.DEVICES)));
                case "api/rules" -> Response.json(Message.jsonText(agent.call(Routes.RULES)));
                case "api/connections" -> connections();
                case "api/matrix" -> matrix(values(rawQuery, "row"), values(rawQuery, "column"));
                case "api/why" -> why(values(rawQuery, "from"), values(rawQuery, "to"));
                default -> file(path);
            };
        } catch (IOException e) {
            return Response.error(
                    502, Objects.requireNonNullElse(e.getMessage(), "the agent does not answer"));
        }
    }

    private Response connections() throws IOException {
        return Response.json(
                agent.call(Routes.CONNECTIONS, new ConnectionsRequest(null)).jsonText());
    }

    private Response matrix(List<String> rows, List<String> columns) throws IOException {
        return Response.json(
                Message.jsonText(agent.call(Routes.MATRIX, new MatrixRequest(rows, columns))));
    }

    private Response why(List<String> from, List<String> to) throws IOException {
        return from.size() == 1 && to.size() == 1
                ? Response.json(
                        agent.call(Routes.WHY, new WhyRequest(from.getFirst(), to.getFirst()))
                                .jsonText())
                : Response.error(400, "specify `from` and `to` once each");
    }

    private static List<String> values(@Nullable String rawQuery, String name) {
        return Pattern.compile("&")
                .splitAsStream(Objects.requireNonNullElse(rawQuery, ""))
                .filter(pair -> pair.startsWith(name + "="))
                .map(pair -> URLDecoder.decode(pair.substring(name.length() + 1), UTF_8))
                .toList();
    }

    private static Response file(String name) throws IOException {
        String type = TYPES.get(name.substring(name.indexOf('.') + 1));
        if (type == null || !FILE.matcher(name).matches()) {
            return Response.NOT_FOUND;
        }
        try (InputStream in = WebRoutes.class.getResourceAsStream(name)) {
            return in == null
                    ? Response.NOT_FOUND
                    : new Response(200, type, new String(in.readAllBytes(), UTF_8));
        }
    }
}
