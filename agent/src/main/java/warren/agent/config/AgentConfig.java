// SPDX-License-Identifier: Apache-2.0
package warren.agent.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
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
/// @param trusted subnets on which nodes that trust each other do without encryption (`trust`, one
///     a line)
/// @param tunnel the only kind of tunnel to use (`tunnel`); null for the kernel's if it has one,
///     else userspace
/// @param relayMbit the most this node forwards for others, in 10⁶ bits a second; 0 to refuse
///     (`relay`)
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
    /// @throws IOException naming every line of the file that is wrong
    public static AgentConfig load(Path file) throws IOException {
        if (!Files.exists(file)) {
            return standard();
        }
        return parse(file.toString(), Files.readAllLines(file));
    }

    static AgentConfig parse(String file, List<String> lines) throws IOException {
        AgentConfig config = standard();
        List<String> problems = new ArrayList<>();
        int number = 0;
        for (String line : lines) {
            number++;
            String text = line.replaceFirst("(^|\\s)#.*", "").strip();
            if (text.isEmpty()) {
                continue;
            }
            try {
                AgentConfig changed = config.with(text);
                if (changed == null) {
                    problems.add("line " + number + ": " + text);
                } else {
                    config = changed;
                }
            } catch (IllegalArgumentException e) {
                problems.add("line " + number + ": " + text + " (" + e.getMessage() + ")");
            }
        }
        if (!problems.isEmpty()) {
            throw new IOException(file + ": invalid settings: " + String.join(", ", problems));
        }
        return config;
    }

    /// Null where the line is not understood.
    ///
    /// @throws IllegalArgumentException saying what is wrong with its value
    private @Nullable AgentConfig with(String line) {
        int equals = line.indexOf('=');
        if (equals < 0) {
            return null;
        }
        String value = line.substring(equals + 1).strip();
        String key = line.substring(0, equals).strip();
        if (key.equals("gossip-port")) {
            return this; // obsolete, but older files may set it
        }
        return switch (key) {
            case "interface" -> isInterfaceName(value) ? withInterface(value) : null;
            case "port" -> port(value) > 0 ? withTunnelPort(port(value)) : null;
            case "join-port" -> port(value) > 0 ? withJoinPort(port(value)) : null;
            case "trust" -> withTrusted(value);
            case "tunnel" ->
                    switch (value) {
                        case "kernel" -> withTunnel(TunnelKind.KERNEL);
                        case "userspace" -> withTunnel(TunnelKind.USERSPACE);
                        default -> null;
                    };
            case "relay" ->
                    switch (value) {
                        case "on" -> withRelay(RelayOptions.MBIT);
                        case "off" -> withRelay(0);
                        default ->
                                value.matches("[1-9][0-9]{0,5}")
                                        ? withRelay(Integer.parseInt(value))
                                        : null;
                    };
            case "serve" -> withServed(value);
            case "dns-ipv6" -> withServices(services.withDnsIpv6(value));
            case "docker-socket" -> withServices(services.withDockerSocket(value));
            case "key-rotation" -> withServices(services.withKeyRotation(value));
            case "secret-rotation" -> withServices(services.withSecretRotation(value));
            default ->
                    throw new IllegalArgumentException(
                            "valid settings are interface, port, join-port, trust, tunnel, relay,"
                                    + " serve, dns-ipv6, docker-socket, key-rotation and"
                                    + " secret-rotation");
        };
    }

    /// The same with all files in one directory.
    public AgentConfig under(Path directory) {
        return new AgentConfig(
                directory.resolve("state"),
                directory.resolve("run"),
                directory.resolve("tunnel"),
                interfaceName,
                tunnelPort,
                joinPort,
                trusted,
                tunnel,
                relayMbit,
                served,
                services);
    }

    private AgentConfig withServices(ServiceSettings changed) {
        return new AgentConfig(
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

    private AgentConfig withTrusted(String subnet) {
        List<IpPrefix> all = new ArrayList<>(trusted);
        all.add(TrustedSubnet.parse(subnet));
        return with(interfaceName, tunnelPort, joinPort, all, tunnel, relayMbit, served);
    }

    public AgentConfig withTunnel(TunnelKind kind) {
        return with(interfaceName, tunnelPort, joinPort, trusted, kind, relayMbit, served);
    }

    private AgentConfig withRelay(int mbit) {
        return with(interfaceName, tunnelPort, joinPort, trusted, tunnel, mbit, served);
    }

    private AgentConfig withServed(String value) {
        List<Integer> ports =
                Arrays.stream(value.split(",")).map(each -> port(each.strip())).toList();
        if (ports.contains(0)) {
            throw new IllegalArgumentException("expected ports, such as 9100, 5432");
        }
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

    /// Whether the kernel accepts the name for an interface, and no character needs quoting.
    private static boolean isInterfaceName(String text) {
        return text.matches("[A-Za-z][A-Za-z0-9_.-]{0,14}");
    }

    /// The port, 1 to 65535; 0 if the text is not a port.
    private static int port(String text) {
        if (!text.matches("[0-9]{1,5}")) {
            return 0;
        }
        int port = Integer.parseInt(text);
        return port <= 65535 ? port : 0;
    }
}
