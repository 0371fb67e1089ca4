// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import java.util.Locale;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.Ports;
import warren.net.IpAddress;

/// The traffic from one address to one port of another address, whatever its source ports.
///
/// @param port 0 for [Ports.Protocol#OTHER]
public record FlowGroup(IpAddress client, IpAddress server, Ports.Protocol protocol, int port) {
    private static final int TCP = 6;
    private static final int UDP = 17;

    /// @param protocol the number in the IP header
    public static FlowGroup of(IpAddress client, IpAddress server, int protocol, int port) {
        Ports.Protocol kind = protocolOf(protocol);
        return new FlowGroup(client, server, kind, kind == Ports.Protocol.OTHER ? 0 : port);
    }

    /// @param number that in the IP header
    public static Ports.Protocol protocolOf(int number) {
        return switch (number) {
            case TCP -> Ports.Protocol.TCP;
            case UDP -> Ports.Protocol.UDP;
            default -> Ports.Protocol.OTHER;
        };
    }

    public FlowGroup between(IpAddress nextClient, IpAddress nextServer) {
        return new FlowGroup(nextClient, nextServer, protocol, port);
    }

    /// `tcp`, `udp` or `other`.
    public String protocolName() {
        return protocol.name().toLowerCase(Locale.ROOT);
    }

    // Written out because the agent runs without C2, where a record's generated methods are slow.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof FlowGroup it
                && port == it.port
                && protocol == it.protocol
                && client.equals(it.client)
                && server.equals(it.server);
    }

    /// Addresses are consecutive, so a small factor would make many pairs collide.
    @Override
    public int hashCode() {
        return 0x9e3779b1 * (0x9e3779b1 * client.hashCode() + server.hashCode()) + port;
    }
}
