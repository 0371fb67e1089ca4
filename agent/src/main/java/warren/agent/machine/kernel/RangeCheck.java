// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.kernel;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.OverlayNetwork;
import warren.control.Diagnosis;
import warren.linux.route.Route;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// Decides whether a host that is not yet a node can use an overlay range. Immutable.
///
/// @param allowOverlap accepts overlapping routes, but never the loss of an address in use
public record RangeCheck(
        Snapshot snapshot,
        List<SocketTable.Connection> connections,
        List<IpAddress> dnsServers,
        boolean allowOverlap) {
    private static final int SSH_PORT = 22;

    /// Tried after the default. Docker allocates from 172.17.0.0/16 upwards, and Tailscale filters
    /// 100.64.0.0/10. The last one is reserved for benchmarks (RFC 2544).
    private static final List<String> ALTERNATIVES =
            List.of(
                    "10.101.0.0/16",
                    "10.150.0.0/16",
                    "10.200.0.0/16",
                    "10.50.0.0/16",
                    "172.16.0.0/16",
                    "172.30.0.0/16",
                    "172.29.0.0/16",
                    "198.19.0.0/16");

    public RangeCheck {
        connections = List.copyOf(connections);
        dnsServers = List.copyOf(dnsServers);
    }

    public RangeCheck orAllowing(boolean allowed) {
        return new RangeCheck(snapshot, connections, dnsServers, allowed || allowOverlap);
    }

    /// The first usable range, or else the default, for which [#refusal] gives the reason.
    public OverlayNetwork choose() {
        return Stream.concat(
                        Stream.of(OverlayNetwork.DEFAULT),
                        ALTERNATIVES.stream().map(OverlayNetwork::parse))
                .filter(network -> refusal(network.prefix(), "") == null)
                .findFirst()
                .orElse(OverlayNetwork.DEFAULT);
    }

    /// Why the range cannot be used; null if it can.
    ///
    /// @param alternative tells the user how to get another range
    public @Nullable Diagnosis refusal(IpPrefix range, String alternative) {
        String subject = "the overlay network " + range;
        HostNetwork host = new HostNetwork(snapshot);
        String needed = neededAddress(range, host);
        if (needed != null) {
            return Diagnosis.of(
                            subject + " contains " + needed + ", which would become unreachable")
                    .fix(alternative);
        }
        for (SocketTable.Connection each : connections) {
            // A socket can outlive its local address, as after `warren leave`.
            if (range.contains(each.remote()) && host.has(each.local())) {
                String kind =
                        each.localPort() == SSH_PORT
                                ? "SSH connection"
                                : "TCP connection on local port " + each.localPort();
                return Diagnosis.of(
                                "%s contains %s, whose %s would be cut"
                                        .formatted(subject, each.remote(), kind))
                        .fix("close that connection, and use an address outside that range")
                        .fix(alternative);
            }
        }
        Route route = allowOverlap ? null : host.overlap(range);
        return route == null
                ? null
                : Diagnosis.of(subject + " overlaps this host's route " + host.describe(route))
                        .fix("if nothing else uses " + range + ", add `--allow-overlap`")
                        .fix("remove the route")
                        .fix(alternative);
    }

    private @Nullable String neededAddress(IpPrefix range, HostNetwork host) {
        for (Route route : snapshot.routes()) {
            IpAddress gateway = route.gateway();
            if (gateway != null && range.contains(gateway) && !host.isOnOurLink(route)) {
                return "this host's gateway " + gateway;
            }
        }
        for (IpAddress own : host.ownAddresses()) {
            if (range.contains(own)) {
                return "this host's address " + own;
            }
        }
        return dnsServers.stream()
                .filter(range::contains)
                .map(server -> "this host's DNS server " + server)
                .findFirst()
                .orElse(null);
    }
}
