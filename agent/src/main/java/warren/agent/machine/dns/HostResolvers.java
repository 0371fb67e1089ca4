// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.dns;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import warren.agent.machine.firewall.ContainerDnsRules;
import warren.agent.machine.kernel.NodeNetwork;
import warren.net.IpAddress;

/// The name servers in the host's `resolv.conf` files.
public final class HostResolvers {
    /// With systemd-resolved it names 127.0.0.53, which knows which domain each link resolves.
    private static final Path FILE = Path.of("/etc/resolv.conf");

    /// The servers behind systemd-resolved, which engines give to containers.
    private static final Path SYSTEMD_FILE = Path.of("/run/systemd/resolve/resolv.conf");

    /// `MAXNS` in glibc and musl.
    private static final int MAX_SERVERS = 3;

    private static final Pattern SERVER =
            Pattern.compile("(?md)^[ \t]*nameserver[ \t]+([^\\s#;]+)");

    private HostResolvers() {}

    /// The servers that the host uses.
    static List<InetSocketAddress> ofHost() throws IOException {
        return read(FILE).stream()
                .map(server -> new InetSocketAddress(server, ContainerDnsRules.DNS_PORT))
                .toList();
    }

    /// The IPv4 servers that an engine copies into a container's `resolv.conf`.
    public static List<IpAddress> ofContainers() throws IOException {
        return Stream.concat(read(FILE).stream(), read(SYSTEMD_FILE).stream())
                .filter(server -> !server.isLoopbackAddress() && !server.isAnyLocalAddress())
                .map(IpAddress::of)
                .filter(IpAddress::isV4)
                .distinct()
                .toList();
    }

    /// Skips invalid addresses, as libc does, and our own, which would make a forwarding loop.
    static List<InetAddress> read(Path file) throws IOException {
        if (!Files.exists(file)) {
            return List.of();
        }
        // Latin-1 decodes any bytes, so the encoding of comments does not matter.
        return servers(Files.readString(file, ISO_8859_1))
                .filter(server -> !IpAddress.of(server).equals(NodeNetwork.GATEWAY_IPV4))
                .limit(MAX_SERVERS)
                .toList();
    }

    static Stream<InetAddress> servers(String resolvConf) {
        return SERVER.matcher(resolvConf).results().flatMap(line -> parse(line.group(1)));
    }

    static Stream<InetAddress> parse(String address) {
        try {
            return Stream.of(InetAddress.ofLiteral(address));
        } catch (IllegalArgumentException _) {
            return Stream.empty();
        }
    }
}
