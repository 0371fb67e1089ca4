// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.net.SocketException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.json.JsonMapper;
import warren.agent.naming.discovery.ShareLabel;
import warren.control.Diagnosis;
import warren.control.RefusedException;
import warren.control.http.UnixHttp;

/// Docker's API on its Unix socket. Thread-safe.
final class DockerClient implements DockerApi {
    private static final Path DEFAULT_SOCKET = Path.of("/run/docker.sock");
    private static final String UNIX = "unix://";

    /// Shorter than the CLI's timeout, so that the user learns whether Docker or the agent is
    /// stuck.
    private static final Duration TIMEOUT = Duration.ofSeconds(45);

    private final @Nullable Path configured;
    private final String dockerHost;
    private final InstantSource clock;

    /// The result of [#versionPrefix] while an event stream is open; otherwise null.
    private volatile @Nullable String streamVersion;

    private final ShareConsent consent = new ShareConsent(this::inspect);

    /// @param configured the `docker-socket` setting, which takes precedence
    /// @param dockerHost the value of `DOCKER_HOST`
    DockerClient(@Nullable Path configured, @Nullable String dockerHost, InstantSource clock) {
        this.configured = configured;
        this.dockerHost = dockerHost == null ? "" : dockerHost.strip();
        this.clock = clock;
    }

    Path socket() throws RefusedException {
        if (configured != null) {
            return configured;
        }
        if (dockerHost.isEmpty() || dockerHost.equals(UNIX)) {
            return DEFAULT_SOCKET;
        }
        if (!dockerHost.startsWith(UNIX + "/")) {
            throw RefusedException.of(
                    "the agent's DOCKER_HOST is not a unix:///PATH address",
                    "Warren needs the local daemon: set docker-socket and restart the agent");
        }
        return Path.of(dockerHost.substring(UNIX.length()));
    }

    /// Every daemon listens on `EXEC_ROOT/libnetwork/RANDOM_ID.sock`. The kernel's socket table
    /// covers only this network namespace, which excludes rootless and nested daemons.
    @Override
    public Set<String> daemons() throws IOException {
        try (Stream<String> sockets =
                Files.lines(Path.of("/proc/net/unix"), StandardCharsets.ISO_8859_1)) {
            return sockets.filter(line -> line.contains("/libnetwork/"))
                    .map(line -> line.substring(line.indexOf('/')))
                    .collect(Collectors.toSet());
        }
    }

    @Override
    public Response request(String method, String path, String body) throws IOException {
        return exchange(
                method,
                path,
                body,
                response ->
                        new Response(response.status(), DockerFields.read(path, response.body())));
    }

    @Override
    public DescriptionState describe(String id, ShareLabel share) throws IOException {
        ShareConsent.Result result = consent.check(id, share);
        if (result != ShareConsent.Result.GIVEN) {
            return DescriptionState.withoutConsent(result);
        }
        return exchange(
                "GET",
                "/containers/" + id + "/json",
                "",
                response -> DescriptionReader.read(successful(response), share));
    }

    private @Nullable Map<String, String> inspect(String path, Set<String> pointers)
            throws IOException {
        ResponseReader<Optional<Map<String, String>>> reader =
                response ->
                        response.status() == 404
                                ? Optional.empty()
                                : Optional.of(ShareConsent.strings(successful(response), pointers));
        return exchange("GET", path, "", reader).orElse(null);
    }

    private static InputStream successful(UnixHttp.Response response) throws IOException {
        if (response.status() != 200) {
            throw new IOException("HTTP status " + response.status());
        }
        return response.body();
    }

    private interface ResponseReader<T> {
        T read(UnixHttp.Response response) throws IOException;
    }

    private <T> T exchange(String method, String path, String body, ResponseReader<T> reader)
            throws IOException {
        String known = streamVersion;
        String target = (known == null ? versionPrefix() : known) + path;
        UnixHttp http = connect();
        try (http) {
            return reader.read(http.send(method, target, body.getBytes(StandardCharsets.UTF_8)));
        } catch (IOException | JacksonException e) {
            throw failure(method + " " + path, e);
        }
    }

    @Override
    public Events events() throws IOException {
        // Docker sends the headers before it subscribes; `since` replays the events in that gap.
        String version = versionPrefix();
        String path =
                version
                        + "/events?since="
                        + clock.instant().getEpochSecond()
                        + "&filters="
                        + URLEncoder.encode(DockerEvent.FILTER, StandardCharsets.UTF_8);
        UnixHttp http = connect();
        try {
            InputStream events = successful(http.send("GET", path, new byte[0]));
            http.clearTimeout();
            // Given bytes, the parser would block here to detect their encoding.
            Reader text = new InputStreamReader(events, StandardCharsets.UTF_8);
            JsonParser json = JsonMapper.shared().createParser(text);
            streamVersion = version;
            return new EventStream(http, json, () -> streamVersion = null);
        } catch (IOException e) {
            http.close();
            throw failure("GET /events", e);
        }
    }

    /// The daemon's own API version, such as `/v1.41`. No fixed version would do: Docker 20.10
    /// supports at most 1.41, and 29.0 requires at least 1.44. The version is cached only while
    /// the event stream is open, because Docker can be replaced while the agent runs. Empty if a
    /// proxy in front of the socket hides the version.
    private String versionPrefix() throws IOException {
        UnixHttp http = connect();
        try (http) {
            String version =
                    http.send("GET", "/_ping", new byte[0])
                            .headers()
                            .getOrDefault("api-version", "");
            return version.matches("[0-9]+[.][0-9]+") ? "/v" + version : "";
        } catch (IOException e) {
            throw failure("GET /_ping", e);
        }
    }

    private record EventStream(UnixHttp http, JsonParser json, Runnable onClose) implements Events {
        @Override
        public DockerEvent next() throws IOException {
            try {
                return DockerEvent.read(json);
            } catch (JacksonException e) {
                throw failure("GET /events", e);
            }
        }

        @Override
        public void close() throws IOException {
            onClose.run();
            http.close();
        }
    }

    private static IOException failure(String request, Exception cause) {
        String reason =
                cause instanceof JacksonException json
                        ? json.getOriginalMessage()
                        : cause.getMessage();
        String summary = "Docker request " + request + " failed: " + reason;
        return cause instanceof EOFException || cause instanceof SocketException
                ? new DockerUnreachableException(Diagnosis.of(summary), cause)
                : new IOException(summary, cause);
    }

    private UnixHttp connect() throws IOException {
        Path socket = socket();
        try {
            return new UnixHttp(socket, TIMEOUT);
        } catch (IOException e) {
            throw new DockerUnreachableException(
                    Diagnosis.of("cannot connect to Docker at " + socket)
                            .fix(
                                    "start Docker, or set docker-socket and restart the agent, which does not see your shell's DOCKER_HOST"),
                    e);
        }
    }
}
