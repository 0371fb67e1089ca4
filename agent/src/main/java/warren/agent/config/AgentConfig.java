// SPDX-License-Identifier: Apache-2.0
package warren.agent.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.control.text.UserText;
import warren.net.IpPrefix;
import warren.tunnel.relay.RelayOptions;

/// Where an agent keeps its files, and which ports it uses. Immutable. The defaults suit a machine
/// with one node. `/etc/warren/agent.conf` overrides them, and options of `warren agent` override
/// the file.
///
/// @param stateDirectory keys, records and allocations; survives reboots
/// @param runDirectory the agent's own socket and lock
/// @param tunnelDirectory where the userspace device has its UAPI socket
/// @param interfaceName the tunnel's interface (`interface`)
/// @param tunnelPort UDP port of WireGuard on the underlay (`port`)
/// @param joinPort TCP port of the join exchange on the underlay (`join-port`); the same on every
///     node of a cluster, unless tokens and endpoints say otherwise
/// @param trusted subnets on which nodes that trust each other skip encryption (`trust`)
/// @param tunnel the only kind of tunnel to use (`tunnel`); null for the kernel's if it has one,
///     else userspace
/// @param relayMbit the rate limit for relaying, in 10⁶ bits per second; 0 disables it (`relay`)
/// @param served ports, TCP and UDP, that containers reach at the node's own address (`serve`)
/// @param services the settings for DNS, Docker and key rotation
public record AgentConfig(
        Path stateDirectory,
        Path runDirectory,
        Path tunnelDirectory,
        String interfaceName,
        int tunnelPort,
        int joinPort,
        List<IpPrefix> trusted,
        @Nullable TunnelKind tunnel,
        int relayMbit,
        List<Integer> served,
        ServiceSettings services) {
    /// The configuration file that the documentation names.
    public static final Path FILE = Path.of("/etc/warren/agent.conf");

    public static final String DEFAULT_INTERFACE = "wg0";
    public static final int DEFAULT_TUNNEL_PORT = 51820;
    public static final int DEFAULT_JOIN_PORT = 51821;

    public AgentConfig {
        trusted = List.copyOf(trusted);
        served = List.copyOf(served);
    }

    /// With the default settings for DNS, Docker and key rotation.
    public AgentConfig(
            Path stateDirectory,
            Path runDirectory,
            Path tunnelDirectory,
            String interfaceName,
            int tunnelPort,
            int joinPort,
            List<IpPrefix> trusted,
            @Nullable TunnelKind tunnel,
            int relayMbit,
            List<Integer> served) {
        this(
                stateDirectory,
                runDirectory,
                tunnelDirectory,
                interfaceName,
                tunnelPort,
                joinPort,
                trusted,
                tunnel,
                relayMbit,
                served,
                ServiceSettings.DEFAULTS);
    }

    public static AgentConfig standard() {
        return new AgentConfig(
                Path.of("/var/lib/warren"),
                Path.of("/run/warren"),
                Path.of("/run/wireguard"),
                DEFAULT_INTERFACE,
                DEFAULT_TUNNEL_PORT,
                DEFAULT_JOIN_PORT,
                List.of(),
                null,
                RelayOptions.MBIT,
                List.of());
    }

    /// The standard configuration with the changes from the file, if it exists.
    ///
    /// @throws IOException naming the invalid lines of the file
    public static AgentConfig load(Path file) throws IOException {
        if (!Files.exists(file)) {
            return standard();
        }
        return ConfigFile.parse(file.toString(), ConfigFile.read(file));
    }

    /// @throws IllegalArgumentException saying what is wrong with the key or the value
    AgentConfig with(String key, String value) {
        if (key.equals("gossip-port")) {
            return this; // obsolete, but older files may set it
        }
        String word = UserText.keyword(value);
        return switch (key) {
            case "interface" -> withInterface(parseInterface(value));
            case "port" -> withTunnelPort(port(value));
            case "join-port" -> withJoinPort(port(value));
            case "trust" -> withTrusted(value);
            case "tunnel" ->
                    switch (word) {
                        case "kernel" -> withTunnel(TunnelKind.KERNEL);
                        case "userspace" -> withTunnel(TunnelKind.USERSPACE);
                        default ->
                                throw new IllegalArgumentException("expected kernel or userspace");
                    };
            case "relay" ->
                    switch (word) {
                        case "on" -> withRelay(RelayOptions.MBIT);
                        case "off" -> withRelay(0);
                        default -> withRelay(relayLimit(value));
                    };
            case "serve" -> withServed(value);
            default ->
                    with(stateDirectory, runDirectory, tunnelDirectory, services.with(key, value));
        };
    }

    /// The same with all files in one directory.
    public AgentConfig under(Path root) {
        return with(root.resolve("state"), root.resolve("run"), root.resolve("tunnel"), services);
    }

    private AgentConfig with(Path state, Path run, Path sockets, ServiceSettings changed) {
        return new AgentConfig(
                state,
                run,
                sockets,
                interfaceName,
                tunnelPort,
                joinPort,
                trusted,
                tunnel,
                relayMbit,
                served,
                changed);
    }

    public AgentConfig withInterface(String name) {
        return with(name, tunnelPort, joinPort, trusted, tunnel, relayMbit, served);
    }

    public AgentConfig withTunnelPort(int port) {
        return with(interfaceName, port, joinPort, trusted, tunnel, relayMbit, served);
    }

    public AgentConfig withJoinPort(int port) {
        return with(interfaceName, tunnelPort, port, trusted, tunnel, relayMbit, served);
    }

    private AgentConfig withTrusted(String value) {
        List<String> subnets = UserText.list(value);
        if (subnets.isEmpty() || subnets.contains("")) {
            throw new IllegalArgumentException(
                    "expected subnets, such as 10.0.0.0/24, 10.0.1.0/24");
        }
        List<IpPrefix> all = new ArrayList<>(trusted);
        subnets.forEach(subnet -> all.add(TrustedSubnet.parse(subnet)));
        return with(interfaceName, tunnelPort, joinPort, all, tunnel, relayMbit, served);
    }

    public AgentConfig withTunnel(TunnelKind kind) {
        return with(interfaceName, tunnelPort, joinPort, trusted, kind, relayMbit, served);
    }

    private AgentConfig withRelay(int mbit) {
        return with(interfaceName, tunnelPort, joinPort, trusted, tunnel, mbit, served);
    }

    private AgentConfig withServed(String value) {
        List<String> items = UserText.list(value);
        if (!items.stream().allMatch(AgentConfig::isPort)) {
            throw new IllegalArgumentException("expected ports, such as 9100, 5432");
        }
        // The space in `9 100` may be a thousands separator, and a wrong guess would open ports.
        String joined = String.join("", items);
        if (value.matches("[0-9]{1,2} [0-9]{3}") && isPort(joined)) {
            throw new IllegalArgumentException(
                    "expected ports; write either " + joined + " or " + String.join(", ", items));
        }
        List<Integer> ports = items.stream().map(Integer::valueOf).toList();
        return with(interfaceName, tunnelPort, joinPort, trusted, tunnel, relayMbit, ports);
    }

    private AgentConfig with(
            String link,
            int port,
            int join,
            List<IpPrefix> subnets,
            @Nullable TunnelKind kind,
            int mbit,
            List<Integer> open) {
        return new AgentConfig(
                stateDirectory,
                runDirectory,
                tunnelDirectory,
                link,
                port,
                join,
                subnets,
                kind,
                mbit,
                open,
                services);
    }

    public Path socket() {
        return runDirectory.resolve("agent.sock");
    }

    /// Accepts the names that the kernel accepts and that need no quoting.
    private static String parseInterface(String text) {
        if (!text.matches("[A-Za-z][A-Za-z0-9_.-]{0,14}")) {
            throw new IllegalArgumentException(
                    "expected a letter, then up to 14 letters, digits, '_', '.' or '-'");
        }
        return text;
    }

    private static int relayLimit(String text) {
        if (!text.matches("[1-9][0-9]{0,5}")) {
            throw new IllegalArgumentException("expected on, off or Mbit/s from 1 to 999999");
        }
        return Integer.parseInt(text);
    }

    static int port(String text) {
        if (!isPort(text)) {
            throw new IllegalArgumentException("expected a number from 1 to 65535");
        }
        return Integer.parseInt(text);
    }

    private static boolean isPort(String text) {
        int port = text.matches("[0-9]{1,5}") ? Integer.parseInt(text) : 0;
        return port >= 1 && port <= 65535;
    }
}
