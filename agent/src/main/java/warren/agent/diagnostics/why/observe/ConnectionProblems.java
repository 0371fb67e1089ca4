// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.why.observe;

import java.nio.file.Path;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;
import warren.agent.base.problem.FirewallText;
import warren.agent.base.problem.ProblemCode;
import warren.agent.diagnostics.why.resolve.Connection;
import warren.agent.diagnostics.why.resolve.Target;
import warren.agent.machine.firewall.StableRules;
import warren.agent.machine.host.PingBurst;
import warren.agent.naming.names.Names;
import warren.control.Diagnosis;
import warren.control.Remedy;
import warren.control.text.ShellText;
import warren.net.IpAddress;

/// The text of the problems that `warren why` finds between two ends. Pure.
public final class ConnectionProblems {
    private ConnectionProblems() {}

    /// For a refused connection to a destination whose sockets are unknown, such as a device.
    public static Diagnosis refused(Connection connection) {
        String name = connection.to().name();
        return ProblemCode.NOTHING_LISTENS
                .of(name + " refuses connections on " + Connection.portText(connection.ports()))
                .fix(
                        "check that the server of "
                                + name
                                + " runs, and that it listens on 0.0.0.0 and not only on localhost")
                .fix("look for a firewall rule that rejects the port");
    }

    /// For a port of a node that is reached without the setting `serve`, as a published port is.
    public static Diagnosis refusedBehindHost(Connection connection) {
        String node = connection.to().nodeName();
        return ProblemCode.NOTHING_LISTENS
                .of(node + " refuses connections on " + Connection.portText(connection.ports()))
                .because(
                        "the port is probably published by a container whose server does not accept the connection")
                .fix(
                        "find that container on "
                                + node
                                + ", and give `warren why` its name and its own port",
                        "docker ps --filter publish=" + connection.ports().first())
                .fix(
                        "if the server runs on the host itself, add the port to `serve`, and allow it in the host's firewall");
    }

    /// @param listener the address of the listening socket; null if the sockets are unknown
    public static Diagnosis portBlocked(
            Connection connection, @Nullable String listener, Reply.Kind reply) {
        Target to = connection.to();
        Diagnosis blocked =
                ProblemCode.CONTAINER_FIREWALL.of(
                        "something blocks "
                                + Connection.portText(connection.ports())
                                + " between "
                                + connection.from().name()
                                + " and "
                                + to.name());
        if (listener != null) {
            blocked = blocked.because("a server listens on that port, bound to " + listener);
        }
        if (to.isNode() && reply == Reply.Kind.REFUSED) {
            blocked =
                    blocked.fix(
                            "if a container publishes the port, give `warren why` its name and its own port");
        }
        blocked =
                to.isNode()
                        ? withHostFirewallFixes(blocked, connection)
                        : blocked.fix(
                                "allow the port in the firewalls of %s and %s, and of their hosts"
                                        .formatted(to.name(), connection.from().name()));
        if (reply == Reply.Kind.REFUSED && "::".equals(listener) && connection.address().isV4()) {
            blocked =
                    blocked.fix(
                            "if the server accepts only IPv6, configure it to listen on 0.0.0.0 too");
        }
        if (reply != Reply.Kind.TIMED_OUT) {
            return blocked;
        }
        blocked = blocked.because(to.name() + " answers pings");
        return listener != null
                ? blocked
                : blocked.fix(
                        "check whether the server hangs, so that its queue of connections is full");
    }

    /// The rules match only the node's overlay addresses, so that its public addresses stay closed.
    private static Diagnosis withHostFirewallFixes(Diagnosis blocked, Connection connection) {
        String node = connection.to().nodeName();
        int port = connection.ports().first();
        String protocol = connection.isUdp() ? "udp" : "tcp";
        var ufw = new StringJoiner(" && ");
        var firewalld = new StringJoiner(" ");
        for (IpAddress address : connection.addresses()) {
            ufw.add(
                    FirewallText.ufw(
                            "allow to %s port %d proto %s".formatted(address, port, protocol)));
            firewalld.add(
                    "--add-rich-rule='rule family=%s destination address=%s port port=%d protocol=%s accept'"
                            .formatted(address.isV4() ? "ipv4" : "ipv6", address, port, protocol));
        }
        return blocked.because(
                        "the setting `serve` does not open a port in the host's own firewall")
                .fix(
                        "allow the port in the firewall of %s, for example in ufw (the IPv6 rule needs `IPV6=yes` in /etc/default/ufw)"
                                .formatted(node),
                        ufw.toString())
                .fix(
                        "if %s uses firewalld, run this there, and add `--zone=ZONE` if the overlay network is not in the default zone"
                                .formatted(node),
                        FirewallText.firewalld(firewalld.toString()));
    }

    /// @param netns the network namespace of the source
    public static Diagnosis blockedAtSource(Connection connection, String error, Path netns) {
        Target from = connection.from();
        String enter = "nsenter --net=" + ShellText.quote(netns.toString());
        return ProblemCode.CONTAINER_FIREWALL
                .of(
                        "the firewall or the routes inside %s stop packets to %s"
                                .formatted(from.name(), connection.to().name()))
                .because(
                        "sending a UDP test packet to %s fails with \"%s\""
                                .formatted(connection.address(), error))
                .fix(
                        "if %s runs a VPN client, exempt the overlay network from the VPN and its kill switch"
                                .formatted(from.name()))
                .fix(
                        "look for the rule or the route on " + from.nodeName(),
                        enter + " sh -c 'nft list ruleset; ip route show table all'");
    }

    public static Diagnosis blackHole(String peer, int size, boolean agentRuns) {
        Diagnosis lost =
                ProblemCode.MTU_BLACK_HOLE
                        .of("small packets pass, but those of " + size + " bytes are lost")
                        .because(
                                "the path to "
                                        + peer
                                        + " has a smaller MTU than Warren has measured (a path MTU black hole)");
        return agentRuns
                ? lost.fix("try again, because Warren adapts within seconds of traffic")
                        .fix("allow ICMP \"fragmentation needed\" and fragments between the nodes")
                : lost.fix(
                        "start the agent on " + peer + ", so that Warren can adapt the MTU",
                        "systemctl start warren");
    }

    public static Diagnosis losesPings(Connection connection, PingBurst burst) {
        Target to = connection.to();
        return ProblemCode.PACKET_LOSS.of(
                burst.describe(to.name()),
                "look for packet loss between %s and %s"
                        .formatted(connection.from().title(), to.title()));
    }

    public static Diagnosis tooNarrowForIpv6(String peer) {
        return ProblemCode.MTU_BLACK_HOLE
                .of("the MTU of the path to " + peer + " is too small for IPv6")
                .because("IPv6 needs packets of 1280 bytes, and these are lost")
                .fix("let packets of 1360 bytes, or fragments, pass between the nodes")
                .fix("connect over IPv4, for example with the short name");
    }

    public static Diagnosis missing(Target end) {
        return ProblemCode.CONTAINER_MISSING
                .of(end.nodeName() + " has no container with the address " + end.address())
                .fix("list the containers and their addresses", "warren containers");
    }

    public static Diagnosis vxlanBlocked(Connection connection) {
        return vxlanBlocked(connection.from().nodeName(), connection.to().nodeName())
                .because("both ends are in order");
    }

    /// For two nodes that send container traffic through VXLAN. `doctor` reports this too.
    public static Diagnosis vxlanBlocked(String node, String peer) {
        return ProblemCode.VXLAN_BLOCKED
                .of("container traffic uses VXLAN, which appears to be blocked")
                .because(node + " and " + peer + " reach each other through WireGuard")
                .fix("open UDP 4789 and allow VXLAN between " + node + " and " + peer)
                .fix("stop using VXLAN on that subnet", "warren trust SUBNET --remove");
    }

    /// For a destination whose node does not answer diagnostic requests.
    static Diagnosis uninspected(Target to) {
        return ProblemCode.CONTAINER_UNREACHABLE
                .of("the agent of " + to.nodeName() + " cannot be asked about " + to.name())
                .fix(checkAgent(to));
    }

    private static Remedy checkAgent(Target end) {
        return Remedy.of(
                "check the agent on " + end.nodeName() + ", and then try again", "warren status");
    }

    /// For a device whose gateway has tried the connection in its place.
    ///
    /// @param inspected whether the destination's node has checked the destination
    public static Diagnosis gatewayUnanswered(Connection connection, boolean inspected) {
        Target to = connection.to();
        Diagnosis unanswered =
                ProblemCode.CONTAINER_UNREACHABLE.of(
                        "%s does not answer %s, the gateway of %s"
                                .formatted(
                                        to.name(),
                                        connection.from().nodeName(),
                                        connection.from().name()));
        return inspected
                ? unanswered.fix(
                        "test the connection from the gateway",
                        "warren why %s %s"
                                .formatted(
                                        ShellText.quote(connection.from().nodeName()),
                                        ShellText.quote(
                                                to.name()
                                                        + Connection.portSuffix(
                                                                connection.ports()))))
                : unanswered
                        .because("the agent of " + to.nodeName() + " does not answer either")
                        .fix(checkAgent(to));
    }

    public static Diagnosis ruleUnknown(Target to) {
        return uninspected(to)
                .because(to.name() + " has an access rule, which may refuse the connection");
    }

    public static Diagnosis unexplained(Connection connection) {
        Target to = connection.to();
        return ProblemCode.CONTAINER_UNREACHABLE
                .of(
                        "%s gets no reply from %s, and the cause is unknown"
                                .formatted(connection.from().name(), to.name()))
                .fix(
                        "check the firewall and the routes of both %s and %s"
                                .formatted(to.name(), connection.from().name()));
    }

    public static Diagnosis unresolved(Target source, String name, String reason) {
        return ProblemCode.DNS_FAILED
                .of("DNS does not work in " + source.name())
                .because("a query for " + name + " has failed: " + reason)
                .fix("look for the cause on " + source.nodeName(), "warren doctor");
    }

    public static Diagnosis noStableAddress(Target source, String service) {
        return ProblemCode.STABLE_ADDRESS_FAILED
                .of(source.name() + " gets no stable address for " + service)
                .because("only the service's plain name resolves there")
                .fix("look for the cause on " + source.nodeName(), "warren status");
    }

    public static Diagnosis stableAddressBlocked(Target source, IpAddress stable) {
        return ProblemCode.STABLE_ADDRESS_FAILED
                .of(source.name() + " reaches the replicas, but not through their stable address")
                .because("a TCP connection to " + stable + " has failed")
                .fix(
                        "if a VPN runs in "
                                + source.name()
                                + ", add a route for the stable addresses there",
                        "ip rule add to " + StableRules.RANGE + " table main priority 1")
                .fix("use the service's plain name instead of NAME.vip.warren.internal");
    }

    public static Diagnosis otherResolver(Target source, IpAddress server) {
        return ProblemCode.DNS_FAILED
                .of(source.name() + " asks a DNS server that knows no containers")
                .because("its /etc/resolv.conf names " + server)
                .fix(
                        "leave that file to the engine, and set the server with `--dns`, or with `dns:` in Compose");
    }

    public static Diagnosis hostResolver(String source, String name) {
        return ProblemCode.DNS_FAILED
                .of(source + " cannot resolve the name " + name)
                .because("a container on the host's network uses the host's DNS servers")
                .fix("recreate " + source + " on a Warren network")
                .fix(
                        "forward the domain %s on the host to Warren, and connect to %s.%1$s"
                                .formatted(Names.DOMAIN, name));
    }

    public static Diagnosis evicted(String node) {
        return ProblemCode.EVICTED
                .of(node + " was evicted from the cluster")
                .fix(
                        "to let it rejoin, run this on "
                                + node
                                + ", and paste a new invitation for the same role",
                        "warren leave --force && warren join -");
    }
}
