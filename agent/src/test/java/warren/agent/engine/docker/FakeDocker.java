// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SynchronousQueue;
import java.util.function.Consumer;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;
import warren.agent.naming.discovery.ShareLabel;

/// A Docker API with canned responses and an event stream that the test feeds.
final class FakeDocker implements DockerApi {
    private static final String LIST = "/containers/json?all=true";

    /// Response bodies by path. An empty one fails the request.
    final Map<String, String> answers = new HashMap<>();
    final List<String> started = new ArrayList<>();
    Set<String> daemons = Set.of();
    Predicate<String> missing = _ -> false;
    boolean describeFails;

    /// Runs before each request, with its path.
    Consumer<String> onRequest = _ -> {};

    boolean refusesConnections;

    /// Released whenever the reader has handled everything and waits for an event.
    final Semaphore idle = new Semaphore(0);

    /// An empty element ends the stream.
    final SynchronousQueue<Optional<DockerEvent>> stream = new SynchronousQueue<>();

    @Override
    public Set<String> daemons() {
        return daemons;
    }

    @Override
    public Events events() throws IOException {
        if (refusesConnections) {
            throw new IOException("cannot connect");
        }
        return new Events() {
            @Override
            public DockerEvent next() throws IOException {
                idle.release();
                try {
                    return stream.take().orElseThrow(EOFException::new);
                } catch (InterruptedException e) {
                    throw new IOException(e);
                }
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public Response request(String method, String path, String body) throws IOException {
        onRequest.accept(path);
        if (method.equals("POST")) {
            started.add(path);
        }
        if (missing.test(path)) {
            return new Response(404, read(path, "{}"));
        }
        String answer = answers.getOrDefault(path, "{}");
        if (answer.isEmpty()) {
            throw new IOException("timed out");
        }
        return new Response(200, read(path, answer));
    }

    @Override
    public DescriptionState describe(String id, ShareLabel share) throws IOException {
        if (describeFails) {
            throw new IOException("timed out");
        }
        return DescriptionReader.read(
                new ByteArrayInputStream(
                        answers.get("/containers/" + id + "/json")
                                .getBytes(StandardCharsets.UTF_8)),
                share);
    }

    /// Parses JSON that describes networks.
    static JsonNode read(String json) {
        return read("/networks", json);
    }

    private static JsonNode read(String path, String json) {
        return DockerFields.read(
                path, new ByteArrayInputStream(json.getBytes(StandardCharsets.UTF_8)));
    }

    void containers(String... all) {
        answers.put(LIST, "[" + String.join(",", all) + "]");
    }

    JsonNode list() throws IOException {
        return request("GET", LIST, "").body();
    }
}
