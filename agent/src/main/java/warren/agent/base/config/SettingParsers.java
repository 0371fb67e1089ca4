// SPDX-License-Identifier: Apache-2.0
package warren.agent.base.config;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import warren.cluster.node.HostPort;
import warren.control.Durations;
import warren.control.text.UserText;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.IpPrefix;
import warren.net.WebSocketUrl;
import warren.tunnel.relay.RelayOptions;
import warren.websocket.HttpProxy;

/// Parses the values of settings. Each method throws [IllegalArgumentException] with what it
/// expected.
public final class SettingParsers {
    /// A wider subnet would be a whole range of private addresses rather than a LAN.
    public static final int WIDEST_TRUSTED = 16;

    /// Has room for two nodes.
    private static final int NARROWEST = 31;

    private SettingParsers() {}

    static Function<String, String> oneOf(String... words) {
        List<String> all = List.of(words);
        String others = String.join(", ", all.subList(0, all.size() - 1));
        return value -> {
            String word = UserText.keyword(value);
            if (!all.contains(word)) {
                throw new IllegalArgumentException("expected " + others + " or " + all.getLast());
            }
            return word;
        };
    }

    static boolean onOrOff(String value) {
        return oneOf("on", "off").apply(value).equals("on");
    }

    /// Also accepts `off`, which gives an empty value.
    static <T> Function<String, Optional<T>> orOff(Function<String, T> parser) {
        return value ->
                Optional.of(UserText.keyword(value)).filter(it -> !it.equals("off")).map(parser);
    }

    static String proxy(String value) {
        if (UserText.keyword(value).matches("off|none|direct|")) {
            return "";
        }
        HttpProxy _ = HttpProxy.parse(value);
        return value;
    }

    static int relayMbit(String value) {
        if (value.matches("[1-9][0-9]{0,5}")) {
            return Integer.parseInt(value);
        }
        return switch (UserText.keyword(value)) {
            case "on" -> RelayOptions.MBIT;
            case "off" -> 0;
            default ->
                    throw new IllegalArgumentException(
                            "expected on, off or Mbit/s from 1 to 999999");
        };
    }

    static Path socket(String value) {
        String path = value.replaceFirst("^unix://", "");
        if (!path.startsWith("/")) {
            throw new IllegalArgumentException(
                    "expected the absolute path of a Unix socket, such as /run/docker.sock");
        }
        return Path.of(path);
    }

    static Endpoint endpoint(String value) {
        try {
            String literal =
                    value.replaceFirst("^localhost:", "127.0.0.1:")
                            .replaceFirst("^:(?=[0-9]+$)", "0.0.0.0:");
            HostPort parsed = HostPort.parse(literal, 0);
            return Endpoint.of(IpAddress.parse(parsed.host()), parsed.port());
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "expected an IP address and port, such as 127.0.0.1:9586 or [::]:9586, or off",
                    e);
        }
    }

    static Endpoint listener(String value) {
        try {
            return endpoint(value.replaceFirst("/tcp$", "").replaceFirst("^(?=[0-9]+$)", ":"));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "expected a TCP port such as 443, an address such as 127.0.0.1:8080, or off",
                    e);
        }
    }

    /// Without a scheme, the host needs a dot or a port, so that a word such as `off` is refused.
    static WebSocketUrl url(String value) {
        String authority = value.split("[/#]", 2)[0];
        boolean bare =
                !value.contains("://") && (authority.contains(".") || authority.contains(":"));
        return WebSocketUrl.parse(bare ? "wss://" + value : value);
    }

    static Path file(String value) {
        if (!value.startsWith("/")) {
            throw new IllegalArgumentException("expected the absolute path of a PEM file");
        }
        return Path.of(value);
    }

    /// Reads `3M` as months, because a rotation every three minutes would lock nodes out. The limit
    /// of a year keeps keys rotating if a large number, as in `720M`, was meant as minutes.
    static Optional<Duration> rotation(String value) {
        Optional<Duration> interval = orOff(SettingParsers::interval).apply(value);
        return isMinutesOrMonths(value)
                ? interval.map(it -> Duration.ofDays(Math.min(30 * it.toMinutes(), 365)))
                : interval;
    }

    public static boolean isMinutesOrMonths(String value) {
        return UserText.value(value).matches("[0-9]+ *M");
    }

    public static boolean isEmptyList(String value) {
        return UserText.keyword(value).matches("off|none|\\[ *]|");
    }

    private static Duration interval(String value) {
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

    /// Accepts the names that the kernel accepts and that need no quoting.
    static String interfaceName(String text) {
        if (!text.matches("[A-Za-z][A-Za-z0-9_.-]{0,14}")) {
            throw new IllegalArgumentException(
                    "expected a letter, then up to 14 letters, digits, '_', '.' or '-'");
        }
        return text;
    }

    /// The names of networks, or none for `off`.
    static List<String> networks(String value) {
        if (isEmptyList(value)) {
            return List.of();
        }
        List<String> names = UserText.list(value);
        if (UserText.keyword(value).equals("on")
                || names.isEmpty()
                || !names.stream().allMatch(it -> it.matches("[A-Za-z0-9][A-Za-z0-9_.-]{0,62}"))) {
            throw new IllegalArgumentException(
                    "expected off or a list of networks, such as `warren, front`");
        }
        return names.stream().distinct().toList();
    }

    static int port(String text) {
        if (!isPort(text)) {
            throw new IllegalArgumentException("expected a number from 1 to 65535");
        }
        return Integer.parseInt(text);
    }

    static List<Integer> ports(String value) {
        if (isEmptyList(value)) {
            return List.of();
        }
        List<String> items = UserText.list(value);
        if (!items.stream().allMatch(SettingParsers::isPort)) {
            throw new IllegalArgumentException("expected ports, such as 9100, 5432");
        }
        // The space in `9 100` may be a thousands separator, and a wrong guess would open ports.
        String joined = String.join("", items);
        if (value.matches("[0-9]{1,2} [0-9]{3}") && isPort(joined)) {
            throw new IllegalArgumentException(
                    "expected ports; write either " + joined + " or " + String.join(", ", items));
        }
        return items.stream().map(Integer::valueOf).toList();
    }

    private static boolean isPort(String text) {
        int port = text.matches("[0-9]{1,5}") ? Integer.parseInt(text) : 0;
        return port >= 1 && port <= 65535;
    }

    /// Each `trust` line adds to the earlier lines.
    static List<IpPrefix> moreSubnets(List<IpPrefix> trusted, String value) {
        if (isEmptyList(value)) {
            return trusted;
        }
        List<String> subnets = UserText.list(value);
        if (subnets.isEmpty() || subnets.contains("")) {
            throw new IllegalArgumentException(
                    "expected subnets, such as 10.0.0.0/24, 10.0.1.0/24");
        }
        List<IpPrefix> all = new ArrayList<>(trusted);
        subnets.forEach(subnet -> all.add(trustedSubnet(subnet)));
        return List.copyOf(all);
    }

    public static IpPrefix trustedSubnet(String text) {
        IpPrefix subnet = IpPrefix.parse(text);
        if (!subnet.address().isV4()) {
            throw new IllegalArgumentException(text + " is not IPv4, which VXLAN needs here");
        }
        if (subnet.length() > NARROWEST) {
            throw new IllegalArgumentException(text + " is one address, not a subnet");
        }
        if (!text.equals(subnet.toString())) {
            throw new IllegalArgumentException(
                    text + " has host bits set; the subnet would be " + subnet);
        }
        if (subnet.length() < WIDEST_TRUSTED) {
            throw new IllegalArgumentException(text + " is wider than a /" + WIDEST_TRUSTED);
        }
        return subnet;
    }
}
