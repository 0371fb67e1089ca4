// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.why.resolve;

import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.Ports;
import warren.agent.naming.names.Names;
import warren.control.RefusedException;
import warren.control.text.NameText;

/// A destination as the user has named it, and the port that the user asks about.
public record Service(String name, Ports ports) {
    private static final Pattern WITH_PORT = Pattern.compile("(?:\\[(.+)]|([^:]+))(:[^:/]*)(/.*)?");

    private static final Pattern URL =
            Pattern.compile(
                    "(?<scheme>[A-Za-z][A-Za-z0-9+.:-]{0,63})://(?:[^/]*@)?(?<host>\\[[0-9A-Fa-f:.]+]|[\\w.-]*)(?<port>:[0-9]+)?");

    /// Splits `NAME:PORT[/udp]`, unless all of it is a name. The default protocol is TCP.
    public static Service parse(String wanted, TargetResolver targets) throws RefusedException {
        Matcher url = URL.matcher(wanted);
        if (url.lookingAt() && targets.find(wanted).isEmpty()) {
            // The URL is not repeated, because it may contain a password.
            throw RefusedException.of(
                    "the destination must be a name or an address, not a URL",
                    "write " + withoutUrl(url));
        }
        Matcher parts = WITH_PORT.matcher(wanted);
        if (!parts.matches() || !targets.find(wanted).isEmpty()) {
            return new Service(wanted, Ports.ALL);
        }
        String protocol =
                Objects.requireNonNullElse(parts.group(4), "/tcp").toLowerCase(Locale.ROOT);
        if (!parts.group(3).matches(":[0-9]+")) {
            throw invalidPort(wanted);
        }
        try {
            return new Service(
                    Objects.requireNonNullElse(parts.group(1), parts.group(2)),
                    Ports.parse(parts.group(3) + protocol));
        } catch (IllegalArgumentException _) {
            throw invalidPort(wanted);
        }
    }

    private static RefusedException invalidPort(String wanted) {
        return RefusedException.of(
                "invalid port in " + wanted,
                "write NAME:PORT or NAME:PORT/udp, with one number from 1 to 65535");
    }

    /// Whether the text has the form `NAME:PORT`.
    public static boolean hasPort(String text) {
        Matcher parts = WITH_PORT.matcher(text);
        return parts.matches() && parts.group(3).matches(":[0-9]+");
    }

    private static String withoutUrl(Matcher url) {
        String scheme = url.group("scheme").toLowerCase(Locale.ROOT);
        String defaultPort =
                switch (scheme) {
                    case "http", "ws" -> ":80";
                    case "https", "wss" -> ":443";
                    default -> ":PORT";
                };
        String host = url.group("host");
        return (host.isEmpty() ? "NAME" : host)
                + Objects.requireNonNullElse(url.group("port"), defaultPort)
                + (scheme.equals("udp") ? "/udp" : "");
    }

    boolean isLocalhost() {
        return NameText.spellings(name).stream().anyMatch("localhost"::equalsIgnoreCase);
    }

    public Service named(String other) {
        return new Service(other, ports);
    }

    /// The `NAME` of `NAME.vip.warren.internal`; null for any other destination.
    public @Nullable String stable() {
        return Names.stableService(name);
    }

    /// The name without `.vip` and the domain.
    public String baseName() {
        String stable = stable();
        return stable == null ? NameText.plain(name) : stable;
    }

    /// Whether the name ends with the overlay's domain.
    public boolean isFullName() {
        return name.toLowerCase(Locale.ROOT).contains("." + Names.DOMAIN);
    }

    @Override
    public String toString() {
        String port = Connection.portSuffix(ports);
        return (name.contains(":") && !port.isEmpty() ? "[" + name + "]" : name) + port;
    }
}
