// SPDX-License-Identifier: Apache-2.0
package warren.agent.base.config;

import static warren.agent.base.config.SettingParsers.oneOf;
import static warren.agent.base.config.SettingParsers.orOff;

import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import warren.net.Endpoint;
import warren.net.IpPrefix;
import warren.net.WebSocketUrl;
import warren.tunnel.relay.RelayOptions;

/// Every setting, with its type, default and syntax; `docs/reference/configuration.md` describes
/// them. The agent checks the whole file against this list before any feature exists.
public final class Settings {
    /// Which WireGuard implementation encrypts a node's packets.
    public enum TunnelKind {
        /// The kernel's if it has one, and otherwise userspace.
        AUTO,
        KERNEL,
        /// `warren wireguard`, a separate process.
        USERSPACE
    }

    public enum Transport {
        AUTO,
        /// This node reaches other nodes only through entry points.
        WEBSOCKET
    }

    public enum FastPathMode {
        /// Unless the host has firewall or routing rules that may stop traffic between containers.
        AUTO,
        ON,
        OFF
    }

    /// Which container names have an AAAA record.
    public enum Ipv6Answers {
        /// Only names under `warren.internal`, so that short names reach IPv4-only servers.
        AUTO,
        ON,
        OFF
    }

    private static final Map<String, Setting<?>> ALL = new LinkedHashMap<>();

    public static final Setting<String> INTERFACE =
            declare("interface", "wg0", SettingParsers::interfaceName);
    public static final Setting<Integer> PORT = declare("port", 51820, SettingParsers::port);
    public static final Setting<Integer> JOIN_PORT =
            declare("join-port", 51821, SettingParsers::port);
    public static final Setting<Integer> DEVICE_PORT =
            declare("device-port", 51823, SettingParsers::port);
    public static final Setting<List<IpPrefix>> TRUST =
            declare(new Setting<List<IpPrefix>>("trust", List.of(), SettingParsers::moreSubnets));
    public static final Setting<TunnelKind> TUNNEL = choice("tunnel", TunnelKind.AUTO);

    /// The rate limit in Mbit/s; 0 disables relaying.
    public static final Setting<Integer> RELAY =
            declare("relay", RelayOptions.MBIT, SettingParsers::relayMbit);
    public static final Setting<Optional<Endpoint>> WEBSOCKET =
            declare("websocket", Optional.empty(), orOff(SettingParsers::listener));
    public static final Setting<Optional<WebSocketUrl>> WEBSOCKET_URL =
            optional("websocket-url", SettingParsers::url);
    public static final Setting<Optional<Path>> WEBSOCKET_CERTIFICATE =
            optional("websocket-certificate", SettingParsers::file);
    public static final Setting<Optional<Path>> WEBSOCKET_KEY =
            optional("websocket-key", SettingParsers::file);

    /// With any password. An empty text means no proxy, and no value means that of the environment.
    public static final Setting<Optional<String>> PROXY = optional("proxy", SettingParsers::proxy);
    public static final Setting<Transport> TRANSPORT = choice("transport", Transport.AUTO);
    public static final Setting<List<Integer>> SERVE =
            declare("serve", List.of(), SettingParsers::ports);
    public static final Setting<List<Integer>> SERVE_NODES =
            declare("serve-nodes", List.of(), SettingParsers::ports);
    public static final Setting<FastPathMode> FAST_PATH = choice("fast-path", FastPathMode.AUTO);
    public static final Setting<Boolean> ALLOW_OVERLAP =
            declare("allow-overlap", false, SettingParsers::onOrOff);
    public static final Setting<Ipv6Answers> DNS_IPV6 = choice("dns-ipv6", Ipv6Answers.AUTO);
    public static final Setting<Optional<Path>> DOCKER_SOCKET =
            optional("docker-socket", SettingParsers::socket);
    public static final Setting<List<String>> DISCOVERY =
            declare("discovery", List.of(), SettingParsers::networks);
    public static final Setting<Optional<Duration>> KEY_ROTATION =
            declare("key-rotation", Optional.of(Duration.ofDays(30)), SettingParsers::rotation);
    public static final Setting<Optional<Duration>> SECRET_ROTATION =
            declare("secret-rotation", Optional.empty(), SettingParsers::rotation);
    public static final Setting<Optional<Endpoint>> METRICS =
            declare("metrics", Optional.empty(), orOff(SettingParsers::endpoint));
    public static final Setting<Boolean> METRICS_PER_PEER =
            declare("metrics-per-peer", true, SettingParsers::onOrOff);

    private Settings() {}

    public static List<String> names() {
        return List.copyOf(ALL.keySet());
    }

    /// @throws IllegalArgumentException naming the closest setting, if none has this name
    public static Setting<?> named(String name) {
        Setting<?> setting = ALL.get(name);
        if (setting == null) {
            throw new IllegalArgumentException(SettingNames.describeUnknown(name));
        }
        return setting;
    }

    private static <E extends Enum<E>> Setting<E> choice(String name, E unset) {
        Class<E> type = unset.getDeclaringClass();
        String[] words =
                Stream.of(type.getEnumConstants()).map(SettingText::word).toArray(String[]::new);
        return declare(
                name,
                unset,
                oneOf(words).andThen(it -> Enum.valueOf(type, it.toUpperCase(Locale.ROOT))));
    }

    private static <T> Setting<Optional<T>> optional(String name, Function<String, T> parser) {
        return declare(name, Optional.empty(), text -> Optional.of(parser.apply(text)));
    }

    private static <T> Setting<T> declare(String name, T unset, Function<String, T> parser) {
        return declare(new Setting<T>(name, unset, (_, text) -> parser.apply(text)));
    }

    private static <T> Setting<T> declare(Setting<T> setting) {
        ALL.put(setting.name(), setting);
        return setting;
    }
}
