// SPDX-License-Identifier: Apache-2.0
package warren.agent.config;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import warren.agent.setting.Setting;
import warren.agent.setting.SettingValues;
import warren.agent.setting.Settings;
import warren.net.Endpoint;
import warren.net.WebSocketUrl;

/// Settings for the services around the tunnel, such as DNS, Docker and key rotation. Immutable.
///
/// Not a record, so that adding a setting changes no public constructor.
public final class ServiceSettings {
    public static final ServiceSettings DEFAULTS = new ServiceSettings(SettingValues.DEFAULTS);

    private final SettingValues values;

    ServiceSettings(SettingValues values) {
        this.values = values;
    }

    /// Reads any setting that is not a component of [AgentConfig], so that a new setting needs no
    /// exported accessor.
    @SuppressWarnings("exports") // only the agent is meant to call it
    public <T> T get(Setting<T> setting) {
        return values.get(setting);
    }

    public Ipv6Answers dnsIpv6() {
        return Ipv6Answers.valueOf(get(Settings.DNS_IPV6).toUpperCase(Locale.ROOT));
    }

    public List<Integer> servedToNodes() {
        return get(Settings.SERVE_NODES);
    }

    /// The UDP port of the WireGuard interface for devices.
    public int devicePort() {
        return get(Settings.DEVICE_PORT);
    }

    public FastPathMode fastPath() {
        return FastPathMode.valueOf(get(Settings.FAST_PATH).toUpperCase(Locale.ROOT));
    }

    /// Docker's API socket; null if the configuration does not name one.
    public @Nullable Path dockerSocket() {
        return get(Settings.DOCKER_SOCKET).orElse(null);
    }

    /// How often this node replaces its WireGuard key; empty if only on request.
    public Optional<Duration> keyRotation() {
        return get(Settings.KEY_ROTATION);
    }

    /// The age at which this node replaces the cluster secret; empty if only on request.
    public Optional<Duration> secretRotation() {
        return get(Settings.SECRET_ROTATION);
    }

    /// Whether routes of this host may overlap the overlay network.
    public boolean allowOverlap() {
        return get(Settings.ALLOW_OVERLAP);
    }

    /// Where to serve metrics over TCP; null if only on the agent's socket.
    public @Nullable Endpoint metrics() {
        return get(Settings.METRICS).orElse(null);
    }

    public boolean metricsPerPeer() {
        return get(Settings.METRICS_PER_PEER);
    }

    /// Whether this node reaches other nodes only through entry points.
    public boolean forcesWebSocket() {
        return get(Settings.TRANSPORT).equals("websocket");
    }

    /// Where to accept WebSocket connections; null unless this node is an entry point.
    public @Nullable Endpoint webSocket() {
        return get(Settings.WEBSOCKET).orElse(null);
    }

    /// The entry point's public address; null to derive it from the node's endpoints.
    public @Nullable WebSocketUrl webSocketUrl() {
        return get(Settings.WEBSOCKET_URL).orElse(null);
    }

    /// The entry point's certificate chain in PEM; null to generate one.
    public @Nullable Path webSocketCertificate() {
        return get(Settings.WEBSOCKET_CERTIFICATE).orElse(null);
    }

    /// The certificate's key in PEM; null if it is in the same file.
    public @Nullable Path webSocketKey() {
        return get(Settings.WEBSOCKET_KEY).orElse(null);
    }

    /// The HTTP proxy for entry points, with any password; empty for none, and null to use the
    /// environment.
    public @Nullable String proxy() {
        return get(Settings.PROXY).orElse(null);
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
        return values.toString();
    }
}
