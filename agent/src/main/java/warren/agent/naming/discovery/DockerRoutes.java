// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.discovery;

import io.helidon.http.HeaderNames;
import io.helidon.http.Method;
import io.helidon.webserver.CloseConnectionException;
import io.helidon.webserver.http.Handler;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;
import java.io.UncheckedIOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.json.JsonMapper;
import warren.agent.base.api.JsonServer;
import warren.agent.machine.container.Share;
import warren.control.text.NameList;

/// The read-only part of Docker's API that reverse proxies and Prometheus use. Every response comes
/// from memory. Thread-safe.
record DockerRoutes(Supplier<Listing> listing, Subscribers subscribers, InstantSource clock)
        implements Handler {
    private static final Pattern VERSION = Pattern.compile("^/v1[.][0-9]+(?=/)");
    private static final Pattern CONTAINER = Pattern.compile("/containers/([^/]+)/json");
    private static final Pattern NETWORK = Pattern.compile("/networks/([^/]+)");
    private static final int MATCHES_SHOWN = 5;

    @Override
    public void handle(ServerRequest request, ServerResponse response) {
        String path = VERSION.matcher(request.path().path()).replaceFirst("");
        Method method = request.prologue().method();
        response.header("Api-Version", DockerJson.API_VERSION).header("Ostype", "linux");
        if (method.equals(Method.HEAD)) {
            response.status(path.equals("/_ping") ? 200 : 404).send();
        } else if (!method.equals(Method.GET)) {
            refuse(response.header("Allow", "GET"), 405, "Warren's discovery API is read-only");
        } else if (request.content().hasEntity()) {
            refuse(response, 400, "a GET request cannot have a body");
        } else {
            try {
                get(path, request, response);
            } catch (BadRequestException e) {
                send(response, 400, json -> json.error(String.valueOf(e.getMessage())));
            }
        }
    }

    /// Closes the connection instead of reading the request's body.
    static void refuse(ServerResponse response, int status, String message) {
        JsonServer.send(
                response,
                status,
                JsonMapper.shared().writeValueAsBytes(Map.of("message", message)));
    }

    private void get(String path, ServerRequest request, ServerResponse response) {
        Listing now = listing.get();
        switch (path) {
            case "/_ping" -> response.send("OK");
            case "/version" -> send(response, 200, DockerJson::version);
            case "/info" -> send(response, 200, json -> json.info(now.containers().size()));
            case "/events" -> streamEvents(request, response);
            case "/containers/json" -> {
                List<ListedContainer> selected =
                        now.containers().values().stream()
                                .filter(filters(request).containers())
                                .limit(limit(request))
                                .toList();
                send(response, 200, json -> json.array(selected, json::summary));
            }
            case "/networks", "/networks/" -> {
                List<String> selected =
                        now.networks().existing().stream()
                                .filter(filters(request).networks())
                                .toList();
                send(
                        response,
                        200,
                        json ->
                                json.array(
                                        selected,
                                        it -> json.network(it, now.networks().isInternal(it))));
            }
            default -> inspect(path, now, response);
        }
    }

    private static void inspect(String path, Listing now, ServerResponse response) {
        Matcher container = CONTAINER.matcher(path);
        Matcher network = NETWORK.matcher(path);
        if (container.matches()) {
            sendOne(
                    response,
                    "container: " + container.group(1),
                    now.find(container.group(1)),
                    it ->
                            it.qualifiedName()
                                    + " (ID "
                                    + it.id().substring(0, Share.ID_LENGTH)
                                    + ")",
                    DockerJson::inspection);
        } else if (network.matches()) {
            List<String> found =
                    now.networks().existing().stream()
                            .filter(it -> QueryFilters.isNetwork(it, List.of(network.group(1))))
                            .toList();
            sendOne(
                    response,
                    "network: " + network.group(1),
                    found,
                    ServedNetworks::id,
                    (json, it) -> json.network(it, now.networks().isInternal(it)));
        } else {
            send(response, 404, json -> json.error("Warren's discovery API has no such route"));
        }
    }

    /// @param reference how to select one of several matches
    private static <T> void sendOne(
            ServerResponse response,
            String what,
            List<T> found,
            Function<T, String> reference,
            BiConsumer<DockerJson, T> writer) {
        switch (found.size()) {
            case 0 -> send(response, 404, json -> json.error("No such " + what));
            case 1 -> send(response, 200, json -> writer.accept(json, found.getFirst()));
            default -> {
                String matches = NameList.of(found.stream().map(reference).toList(), MATCHES_SHOWN);
                throw new BadRequestException("ambiguous " + what + ". Use one of " + matches);
            }
        }
    }

    private static String parameter(ServerRequest request, String name) {
        try {
            return request.query().all(name, List::of).stream().findFirst().orElse("");
        } catch (IllegalArgumentException | IndexOutOfBoundsException _) {
            throw new BadRequestException("invalid percent-encoding in the query");
        }
    }

    private static QueryFilters filters(ServerRequest request) {
        return QueryFilters.parse(parameter(request, "filters"));
    }

    /// Clients send 0 or -1 for no limit.
    private static long limit(ServerRequest request) {
        String limit = parameter(request, "limit");
        if (!limit.matches("(-?[0-9]{1,9})?")) {
            throw new BadRequestException("invalid limit: expected a number");
        }
        return limit.isEmpty() || Long.parseLong(limit) <= 0
                ? Long.MAX_VALUE
                : Long.parseLong(limit);
    }

    private void streamEvents(ServerRequest request, ServerResponse response) {
        Predicate<Listing.Event> wanted = filters(request).events();
        if (!parameter(request, "until").isEmpty()) {
            throw new BadRequestException(
                    "`until` is not supported, because Warren keeps no past events");
        }
        try (Subscribers.Subscription subscription = subscribers.subscribe()) {
            if (subscription == null) {
                refuse(
                        response,
                        503,
                        "at most "
                                + Subscribers.MAX_SUBSCRIBERS
                                + " clients can subscribe to events");
                return;
            }
            JsonGenerator out = open(response, 200);
            // Traefik lists before it subscribes. This event makes it list again, so it misses
            // nothing.
            String anyId =
                    listing.get().containers().keySet().stream().findFirst().orElse("0".repeat(64));
            write(out, Stream.of(new Listing.Event("start", anyId)).filter(wanted).toList());
            long limit = eventsPerChange(request);
            while (true) {
                List<Listing.Event> events = subscription.next();
                List<Listing.Event> selected = events.stream().filter(wanted).limit(limit).toList();
                if (events.isEmpty() || !selected.isEmpty()) {
                    write(out, selected);
                }
            }
        } catch (InterruptedException | JacksonException | UncheckedIOException e) {
            throw new CloseConnectionException("the subscription has ended", e);
        }
    }

    /// Traefik inspects every container again for each event, whatever the event says. If a node
    /// with 100 of 5,000 containers failed, one event for each would cause half a million requests.
    private static long eventsPerChange(ServerRequest request) {
        return request.headers().first(HeaderNames.USER_AGENT).orElse("").startsWith("Traefik")
                ? 1
                : Long.MAX_VALUE;
    }

    /// Without events, it writes a space, which sends the headers or tests the connection.
    private void write(JsonGenerator out, List<Listing.Event> events) {
        DockerJson json = new DockerJson(out);
        events.forEach(it -> json.event(it, clock.instant()));
        if (events.isEmpty()) {
            out.writeRaw(' ');
        }
        out.flush();
    }

    /// Streams the body, so that a long list is never in memory as a whole.
    private static void send(ServerResponse response, int status, Consumer<DockerJson> body) {
        try (JsonGenerator out = open(response, status)) {
            body.accept(new DockerJson(out));
        } catch (JacksonException | UncheckedIOException e) {
            throw new CloseConnectionException("the client has left", e);
        }
    }

    private static JsonGenerator open(ServerResponse response, int status) {
        response.status(status).header(HeaderNames.CONTENT_TYPE, "application/json");
        return JsonMapper.shared()
                .writer()
                .withRootValueSeparator("")
                .createGenerator(response.outputStream());
    }
}
