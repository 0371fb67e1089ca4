// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.why.resolve;

import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.Ports;
import warren.control.Diagnosis;
import warren.net.IpAddress;

/// The connection that `warren why` is asked about, to a single destination.
///
/// @param from has its address on the destination's network, if the two ends share that network
/// @param address where packets to the destination are sent
/// @param ipv6 the destination's IPv6 address on the same network; null unless `address` is IPv4
/// @param ports one TCP or UDP port, or [Ports#ALL] if the user has named no port
/// @param network the name of the destination's network; null for an address outside all networks
/// @param isolation null if the two ends share a network
public record Connection(
        Target from,
        Target to,
        IpAddress address,
        @Nullable IpAddress ipv6,
        Ports ports,
        @Nullable String network,
        @Nullable Diagnosis isolation) {
    /// The same connection, to the destination's IPv6 address.
    public Connection overIpv6() {
        return ipv6 == null
                ? this
                : new Connection(from, to.at(ipv6), ipv6, null, ports, network, isolation);
    }

    /// The same connection, to an address that the source translates.
    public Connection through(IpAddress stable) {
        return new Connection(from, to, stable, null, ports, network, isolation);
    }

    public List<IpAddress> addresses() {
        return ipv6 == null ? List.of(address) : List.of(address, ipv6);
    }

    public boolean hasPort() {
        return ports.first() != 0;
    }

    public boolean isUdp() {
        return !ports.protocols().contains(Ports.Protocol.TCP);
    }

    /// Without a port, one node reaches another if their agents can talk.
    public boolean isToAgent() {
        return to.address() == null && to.node() != null;
    }

    /// As in "port 5432/tcp".
    public static String portText(Ports ports) {
        return "port " + ports.rangeText();
    }

    /// As in "10.100.0.3 on host-b (network backend)".
    public String place() {
        return address
                + " on "
                + to.nodeName()
                + (network == null ? "" : " (network " + network + ")");
    }

    /// As the user writes a port after a name: ":80", ":53/udp" or nothing.
    public static String portSuffix(Ports ports) {
        return ports.first() == 0 ? "" : ports.toString().replace("/tcp", "");
    }

    /// The entry of `--reach` for a server on one network. A subnet cannot follow a name.
    ///
    /// @param network null for all of the device's networks
    public static String reachEntry(String server, @Nullable String network, Ports ports) {
        return server
                + (network == null || network.contains("/") ? "" : "." + network)
                + portSuffix(ports);
    }
}
