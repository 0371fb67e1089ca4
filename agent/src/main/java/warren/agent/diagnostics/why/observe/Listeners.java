// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.why.observe;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.agent.base.problem.ProblemCode;
import warren.agent.diagnostics.why.resolve.Connection;
import warren.agent.machine.container.Ports;
import warren.agent.machine.kernel.SocketTable;
import warren.control.Diagnosis;
import warren.control.text.NameList;
import warren.control.text.ShellText;
import warren.net.IpAddress;

/// Compares the listening sockets of a container or node with one destination. Pure.
///
/// @param otherProtocol the UDP sockets if the port is a TCP port, and the reverse
/// @param client the name of the source
/// @param name the name of the container or node
/// @param ports a single TCP or UDP port
public record Listeners(
        List<SocketTable.Listener> sockets,
        List<SocketTable.Listener> otherProtocol,
        String client,
        String name,
        IpAddress address,
        Ports ports) {
    private static final int SHOWN = 6;

    /// The address of a socket that accepts the connection; null if there is no such socket.
    @Nullable IpAddress accepting() {
        return atPort().stream()
                .filter(this::accepts)
                .map(SocketTable.Listener::address)
                .min(Comparator.naturalOrder())
                .orElse(null);
    }

    private boolean accepts(SocketTable.Listener socket) {
        IpAddress bound = socket.address();
        boolean acceptsFamily = address.isV4() ? !socket.ipv6Only() : !bound.isV4();
        return bound.equals(address)
                || (bound.toInetAddress().isAnyLocalAddress() && acceptsFamily);
    }

    private List<SocketTable.Listener> atPort() {
        return sockets.stream().filter(it -> it.port() == ports.first()).toList();
    }

    /// Why connections time out; null unless a socket that would receive them has a full queue.
    public @Nullable Diagnosis overloaded() {
        List<SocketTable.Listener> matching = atPort().stream().filter(this::accepts).toList();
        int best = matching.stream().mapToInt(this::rank).min().orElse(0);
        List<Boolean> full =
                matching.stream()
                        .filter(it -> rank(it) == best)
                        .map(SocketTable.Listener::queueFull)
                        .toList();
        if (!full.contains(true)) {
            return null;
        }
        return ProblemCode.CONTAINER_FIREWALL
                .of(name + " is not accepting connections on " + Connection.portText(ports))
                .because(
                        full.contains(false)
                                ? "several sockets share the port, and the accept queue of at least one is full, so some connections time out"
                                : "the server listens, but its accept queue is full, so new connections time out")
                .fix(
                        "check in the log of "
                                + name
                                + " whether its server hangs, and restart it if so")
                .fix("if the server is only busy, give it more workers or a larger listen backlog");
    }

    /// The kernel prefers the exact address, then `0.0.0.0`, then `::`. Among sockets with
    /// `SO_REUSEPORT`, it chooses by a hash and ignores their queues.
    private int rank(SocketTable.Listener socket) {
        if (socket.address().equals(address)) {
            return 0;
        }
        return socket.address().isV4() ? 1 : 2;
    }

    /// Why no socket accepts the connection; null if a socket does.
    public @Nullable Diagnosis closed() {
        if (accepting() != null) {
            return null;
        }
        String port = Connection.portText(ports);
        List<IpAddress> bound =
                atPort().stream().map(SocketTable.Listener::address).distinct().toList();
        if (bound.isEmpty()) {
            return unbound();
        }
        if (atPort().stream().anyMatch(SocketTable.Listener::ipv6Only)
                && bound.stream().noneMatch(IpAddress::isV4)) {
            return ProblemCode.NOTHING_LISTENS
                    .of(name + " accepts only IPv6 on " + port)
                    .because("the server is bound to :: with the option IPV6_V6ONLY")
                    .fix("configure the server to listen on 0.0.0.0 too");
        }
        Diagnosis elsewhere =
                bound.stream().allMatch(it -> it.toInetAddress().isLoopbackAddress())
                        ? ProblemCode.LOCALHOST_ONLY.of(
                                name + " listens on " + port + " only on localhost")
                        : ProblemCode.NOTHING_LISTENS.of(
                                name + " listens on " + port + ", but not at " + address);
        String addresses = NameList.of(bound.stream().map(String::valueOf).toList(), SHOWN);
        if (atPort().stream().allMatch(SocketTable.Listener::oneInterface)) {
            return elsewhere
                    .because("the server is bound to the network interface that has " + addresses)
                    .fix("configure the server to listen on all interfaces");
        }
        return elsewhere
                .because("the server is bound to " + addresses)
                .fix(
                        "configure the server to listen on "
                                + (address.isV4() ? "0.0.0.0" : "both :: and 0.0.0.0"));
    }

    private Diagnosis unbound() {
        boolean tcp = ports.protocols().contains(Ports.Protocol.TCP);
        Diagnosis nothing =
                ProblemCode.NOTHING_LISTENS.of(
                        "nothing listens on " + Connection.portText(ports) + " of " + name);
        if (otherProtocol.stream().anyMatch(it -> it.port() == ports.first())) {
            Ports.Protocol protocol = tcp ? Ports.Protocol.UDP : Ports.Protocol.TCP;
            var meant = new Ports(List.of(protocol), ports.first(), ports.first());
            nothing =
                    nothing.because(name + " does listen on " + Connection.portText(meant))
                            .fix(
                                    "if the client uses " + protocol + ", test that protocol",
                                    "warren why %s %s"
                                            .formatted(
                                                    ShellText.quote(client),
                                                    ShellText.quote(
                                                            name + Connection.portSuffix(meant))));
        }
        String others =
                sockets.stream()
                        .filter(this::accepts)
                        .map(SocketTable.Listener::port)
                        .distinct()
                        .sorted()
                        .limit(SHOWN)
                        .map(String::valueOf)
                        .collect(Collectors.joining(", "));
        // The UDP sockets of a client cannot be told from those of a server.
        if (tcp && !others.isEmpty()) {
            nothing =
                    nothing.because(name + " does listen on " + others)
                            .fix(
                                    "connect to the port on which the server listens, because published ports do not apply between containers");
        }
        return nothing.fix("check in the log of " + name + " that its server has started");
    }
}
