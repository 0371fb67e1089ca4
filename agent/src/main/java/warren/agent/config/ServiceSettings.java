// SPDX-License-Identifier: Apache-2.0
package warren.agent.config;

import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Settings for the services around the tunnel: DNS and Docker. Immutable.
///
/// Not a record, so that adding a setting changes no public constructor.
public final class ServiceSettings {

    private static final String DNS_IPV6 = "dns-ipv6";
    private static final String DOCKER_SOCKET = "docker-socket";

    public static final ServiceSettings DEFAULTS =
            new ServiceSettings(Map.of(DNS_IPV6, Ipv6Answers.AUTO));

    private final Map<String, Object> values;

    private ServiceSettings(Map<String, Object> values) {
        this.values = values;
    }

    public Ipv6Answers dnsIpv6() {
        return (Ipv6Answers) Objects.requireNonNull(values.get(DNS_IPV6));
    }

    /// Docker's API socket; null if the configuration does not name one.
    public @Nullable Path dockerSocket() {
        return (Path) values.get(DOCKER_SOCKET);
    }

    ServiceSettings withDnsIpv6(String value) {
        return with(
                DNS_IPV6,
                switch (value) {
                    case "auto" -> Ipv6Answers.AUTO;
                    case "on" -> Ipv6Answers.ON;
                    case "off" -> Ipv6Answers.OFF;
                    default -> throw new IllegalArgumentException("expected auto, on or off");
                });
    }

    ServiceSettings withDockerSocket(String value) {
        String path = value.replaceFirst("^unix://", "");
        if (!path.startsWith("/")) {
            throw new IllegalArgumentException(
                    "expected the absolute path of a Unix socket, such as /run/docker.sock");
        }
        return with(DOCKER_SOCKET, Path.of(path));
    }

    private ServiceSettings with(String name, Object value) {
        Map<String, Object> changed = new TreeMap<>(values);
        changed.put(name, value);
        return new ServiceSettings(changed);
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
