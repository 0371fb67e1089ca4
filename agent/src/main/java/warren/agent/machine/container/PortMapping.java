// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.container;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;
import warren.net.IpAddress;

/// Consecutive ports of the host that Warren forwards to a container. Immutable.
///
/// @param hostAddress null for all addresses of the host. `0.0.0.0` and `::` stand for all
///     addresses of their IP version
/// @param hostPort the first port, and likewise `containerPort`
public record PortMapping(
        Protocol protocol,
        @Nullable IpAddress hostAddress,
        int hostPort,
        int containerPort,
        int count) {
    public enum Protocol {
        TCP,
        UDP,
        SCTP;

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }

        private static Protocol parse(String text) {
            return Stream.of(values())
                    .filter(it -> it.label().equals(text))
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException("unknown protocol: " + text));
        }
    }

    /// @throws IllegalArgumentException if a port is out of range
    public PortMapping {
        if (count < 1
                || Math.min(hostPort, containerPort) < 1
                || Math.max(hostPort, containerPort) > Ports.ALL.last() - (count - 1)) {
            throw new IllegalArgumentException("ports go from 1 to 65535");
        }
    }

    /// Reads netavark's `port_mappings`, whose format `containers.json` uses too.
    ///
    /// @throws IllegalArgumentException saying what is wrong
    public static List<PortMapping> parseAll(JsonNode list) {
        return list.valueStream().flatMap(PortMapping::parse).toList();
    }

    private static Stream<PortMapping> parse(JsonNode entry) {
        String address = entry.path("host_ip").stringValue("");
        String protocols = entry.path("protocol").stringValue("");
        return Stream.of((protocols.isEmpty() ? "tcp" : protocols).split(",", -1))
                .map(
                        it ->
                                new PortMapping(
                                        Protocol.parse(it),
                                        address.isEmpty() ? null : IpAddress.parse(address),
                                        entry.path("host_port").intValue(0),
                                        entry.path("container_port").intValue(0),
                                        Math.max(1, entry.path("range").intValue(1))));
    }

    ObjectNode json() {
        return JsonNodeFactory.instance
                .objectNode()
                .put("protocol", protocol.label())
                .put("host_ip", hostAddress == null ? "" : hostAddress.toString())
                .put("host_port", hostPort)
                .put("container_port", containerPort)
                .put("range", count);
    }

    public int lastHostPort() {
        return hostPort + count - 1;
    }

    /// The only address of the host at which the ports are open; null if there are several.
    public @Nullable IpAddress onlyAddress() {
        return hostAddress == null || hostAddress.toInetAddress().isAnyLocalAddress()
                ? null
                : hostAddress;
    }

    /// Whether the ports are open for the IP version of this address.
    public boolean hasVersionOf(IpAddress address) {
        return hostAddress == null || hostAddress.isV4() == address.isV4();
    }
}
