// SPDX-License-Identifier: Apache-2.0
package warren.agent.config;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.HostPort;
import warren.control.Durations;
import warren.control.text.UserText;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.WebSocketUrl;
import warren.websocket.HttpProxy;

/// Settings for the services around the tunnel, such as DNS, Docker and key rotation. Immutable.
///
/// Not a record, so that adding a setting changes no public constructor.
public final class ServiceSettings {

    private static final String ALLOW_OVERLAP = "allow-overlap";
    private static final String DEVICE_PORT = "device-port";
    private static final String DNS_IPV6 = "dns-ipv6";
    private static final String DOCKER_SOCKET = "docker-socket";
    private static final String FAST_PATH = "fast-path";
    private static final String KEY_ROTATION = "key-rotation";
    private static final String SECRET_ROTATION = "secret-rotation";
    private static final String METRICS = "metrics";
    private static final String METRICS_PER_PEER = "metrics-per-peer";
    private static final String PROXY = "proxy";
    private static final String TRANSPORT = "transport";
    private static final String WEBSOCKET = "websocket";
    private static final String WEBSOCKET_CERTIFICATE = "websocket-certificate";
    private static final String WEBSOCKET_KEY = "websocket-key";
    private static final String WEBSOCKET_URL = "websocket-url";
    private static final String OFF = "off";

    public static final ServiceSettings DEFAULTS =
            new ServiceSettings(
                    Map.ofEntries(
                            Map.entry(METRICS, OFF),
                            Map.entry(WEBSOCKET, OFF),
                            Map.entry(TRANSPORT, "auto"),
                            Map.entry(METRICS_PER_PEER, true),
                            Map.entry(ALLOW_OVERLAP, false),
                            Map.entry(DEVICE_PORT, 51823),
                            Map.entry(DNS_IPV6, Ipv6Answers.AUTO),
                            Map.entry(FAST_PATH, FastPathMode.AUTO),
                            Map.entry(KEY_ROTATION, Duration.ofDays(30)),
                            Map.entry(SECRET_ROTATION, OFF)));

    private final Map<String, Object> values;

    private ServiceSettings(Map<String, Object> values) {
        this.values = values;
    }

    public Ipv6Answers dnsIpv6() {
        return (Ipv6Answers) Objects.requireNonNull(values.get(DNS_IPV6));
    }

    /// The UDP port of the WireGuard interface for devices.
    public int devicePort() {
        return (Integer) Objects.requireNonNull(values.get(DEVICE_PORT));
    }

    public FastPathMode fastPath() {
        return (FastPathMode) Objects.requireNonNull(values.get(FAST_PATH));
    }

    /// Docker's API socket; null if the configuration does not name one.
    public @Nullable Path dockerSocket() {
        return (Path) values.get(DOCKER_SOCKET);
    }

    /// How often this node replaces its WireGuard key; empty if only on request.
    public Optional<Duration> keyRotation() {
        return interval(KEY_ROTATION);
    }

    /// The age at which this node replaces the cluster secret; empty if only on request.
    public Optional<Duration> secretRotation() {
        return interval(SECRET_ROTATION);
    }

    /// Whether routes of this host may overlap the overlay network.
    public boolean allowOverlap() {
        return Objects.equals(values.get(ALLOW_OVERLAP), true);
    }

    /// Where to serve metrics over TCP; null if only on the agent's socket.
    public @Nullable Endpoint metrics() {
        return values.get(METRICS) instanceof Endpoint address ? address : null;
    }

    public boolean metricsPerPeer() {
        return Objects.equals(values.get(METRICS_PER_PEER), true);
    }

    /// Whether this node reaches other nodes only through entry points.
    public boolean forcesWebSocket() {
        return Objects.equals(values.get(TRANSPORT), WEBSOCKET);
    }

    /// Where to accept WebSocket connections; null unless this node is an entry point.
    public @Nullable Endpoint webSocket() {
        return values.get(WEBSOCKET) instanceof Endpoint address ? address : null;
    }

    /// The entry point's public address; null to derive it from the node's endpoints.
    public @Nullable WebSocketUrl webSocketUrl() {
        return (WebSocketUrl) values.get(WEBSOCKET_URL);
    }

    /// The entry point's certificate chain in PEM; null to generate one.
    public @Nullable Path webSocketCertificate() {
        return (Path) values.get(WEBSOCKET_CERTIFICATE);
    }

    /// The certificate's key in PEM; null if it is in the same file.
    public @Nullable Path webSocketKey() {
        return (Path) values.get(WEBSOCKET_KEY);
    }

    /// The HTTP proxy for entry points, with any password; empty for none, and null to use the
    /// environment.
    public @Nullable String proxy() {
        return (String) values.get(PROXY);
    }

    private Optional<Duration> interval(String name) {
        return values.get(name) instanceof Duration value ? Optional.of(value) : Optional.empty();
    }

    /// @throws IllegalArgumentException if the key is unknown or the value is invalid
    ServiceSettings with(String key, String value) {
        Map<String, Object> changed = new TreeMap<>(values);
        changed.put(key, parse(key, value));
        return new ServiceSettings(changed);
    }

    private static Object parse(String key, String value) {
        String word = UserText.keyword(value);
        return switch (key) {
            case ALLOW_OVERLAP, METRICS_PER_PEER -> parseSwitch(word);
            case DEVICE_PORT -> AgentConfig.port(value);
            case DNS_IPV6 -> parseAutoSwitch(word, Ipv6Answers.class);
            case FAST_PATH -> parseAutoSwitch(word, FastPathMode.class);
            case DOCKER_SOCKET -> parseSocket(value);
            case METRICS -> word.equals(OFF) ? OFF : parseEndpoint(word);
            case KEY_ROTATION, SECRET_ROTATION -> word.equals(OFF) ? OFF : parseInterval(word);
            case PROXY -> word.matches("off|none|direct|") ? "" : parseProxy(value);
            case TRANSPORT -> parseTransport(word);
            case WEBSOCKET -> word.equals(OFF) ? OFF : parseListener(word);
            case WEBSOCKET_CERTIFICATE, WEBSOCKET_KEY -> parseFile(value);
            case WEBSOCKET_URL -> parseUrl(value);
            default -> throw new IllegalArgumentException(SettingNames.describeUnknown(key));
        };
    }

    private static boolean parseSwitch(String value) {
        return switch (value) {
            case "on" -> true;
            case "off" -> false;
            default -> throw new IllegalArgumentException("expected on or off");
        };
    }

    private static <T extends Enum<T>> T parseAutoSwitch(String value, Class<T> type) {
        return switch (value) {
            case "auto", "on", "off" -> Enum.valueOf(type, value.toUpperCase(Locale.ROOT));
            default -> throw new IllegalArgumentException("expected auto, on or off");
        };
    }

    private static String parseTransport(String value) {
        return switch (value) {
            case "auto", WEBSOCKET -> value;
            default -> throw new IllegalArgumentException("expected auto or websocket");
        };
    }

    private static Path parseSocket(String value) {
        String path = value.replaceFirst("^unix://", "");
        if (!path.startsWith("/")) {
            throw new IllegalArgumentException(
                    "expected the absolute path of a Unix socket, such as /run/docker.sock");
        }
        return Path.of(path);
    }

    private static Endpoint parseEndpoint(String value) {
        try {
            HostPort parsed = HostPort.parse(value, 0);
            return Endpoint.of(IpAddress.parse(parsed.host()), parsed.port());
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "expected an IP address and port, such as 127.0.0.1:9586 or [::]:9586, or off",
                    e);
        }
    }

    private static Endpoint parseListener(String value) {
        try {
            return parseEndpoint(
                    value.replaceFirst("/tcp$", "")
                            .replaceFirst("^localhost:", "127.0.0.1:")
                            .replaceFirst("^:?(?=[0-9]+$)", "0.0.0.0:"));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "expected a TCP port such as 443, an address such as 127.0.0.1:8080, or off",
                    e);
        }
    }

    /// Without a scheme, the host needs a dot or a port, so that a word such as `off` is refused.
    private static WebSocketUrl parseUrl(String value) {
        String authority = value.split("[/#]", 2)[0];
        boolean bare =
                !value.contains("://") && (authority.contains(".") || authority.contains(":"));
        return WebSocketUrl.parse(bare ? "wss://" + value : value);
    }

    private static Path parseFile(String value) {
        if (!value.startsWith("/")) {
            throw new IllegalArgumentException("expected the absolute path of a PEM file");
        }
        return Path.of(value);
    }

    private static String parseProxy(String value) {
        HttpProxy _ = HttpProxy.parse(value);
        return value;
    }

    private static Duration parseInterval(String value) {
        Duration interval;
        try {
            interval = Durations.parse(value);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(e.getMessage() + ", or off", e);
        }
        if (interval.toMinutes() < 1) {
            throw new IllegalArgumentException("expected at least 1m, or off");
        }
        return interval;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ServiceSettings settings && values.equals(settings.values);
    }

    @Override
    public int hashCode() {
        return values.hashCode();
    }

    @Override
    public String toString() {
        Map<String, Object> shown = new TreeMap<>(values);
        shown.replace(PROXY, "(hidden)");
        return shown.toString();
    }
}
