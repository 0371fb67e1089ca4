// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.why.observe;

import static warren.agent.diagnostics.remote.DiagnosticClient.TEST_LIMIT;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.base.problem.CheckResult;
import warren.agent.base.problem.ProblemCode;
import warren.agent.diagnostics.remote.AsyncResult;
import warren.agent.diagnostics.remote.DiagnosticClient;
import warren.agent.diagnostics.status.HealthAssessor;
import warren.agent.diagnostics.status.HealthReport;
import warren.agent.diagnostics.status.PathFaults;
import warren.agent.diagnostics.status.PeerEvidence;
import warren.agent.diagnostics.status.PeerTester;
import warren.agent.diagnostics.status.StatusReport;
import warren.agent.diagnostics.why.resolve.Connection;
import warren.agent.diagnostics.why.resolve.Target;
import warren.agent.machine.container.Container;
import warren.agent.machine.host.Host;
import warren.agent.machine.host.PingBurst;
import warren.agent.membership.map.LiveMap;
import warren.agent.membership.map.NetworkMap;
import warren.agent.naming.names.Names;
import warren.cluster.node.Member;
import warren.control.Diagnosis;
import warren.control.PathSide;
import warren.net.IpAddress;
import warren.paths.PathSnapshot;

/// Tries one connection that starts on this node, and gathers an [Observation].
/// Thread-safe; blocks for a few seconds if the connection fails.
public record Observer(
        Host host,
        LiveMap map,
        StatusReport report,
        EndInspector inspector,
        DiagnosticClient client,
        PeerTester peers,
        HealthAssessor health,
        PortChecks ports) {
    /// On a fast path, TCP sends its SYN twice in this time.
    private static final Duration SHORT_TIMEOUT = Duration.ofMillis(1200);

    /// Allows for an unknown round trip, as to a device or to a node that seems to be silent.
    private static final Duration LONG_TIMEOUT = Duration.ofMillis(3200);

    /// A second ping or TCP connection through a silent tunnel times out this long after the start
    /// of the test at the latest, which limits the user's wait.
    private static final Duration SILENT_TUNNEL_LIMIT = Duration.ofSeconds(18);

    /// See [Observation] for the components.
    private record Facts(Reply reply, PortChecks.State port, Inspection path, boolean pings) {
        /// Whether the tunnel works, and the configuration permits the connection.
        boolean isOpen(Connection connection) {
            return path.connected() && !port.forbids(connection);
        }
    }

    /// @param thorough whether to inspect both ends even if the connection works
    public Observation test(Connection connection, boolean thorough) throws IOException {
        Member peer = connection.to().node();
        ConnectionTester tester = testerOf(connection);
        long startNanos = host.nanoTime();
        boolean wasDown = isDown(peer);
        Facts first = firstAttempt(tester, thorough);
        Duration timeLeft =
                wasDown && isDown(peer)
                        ? Duration.ZERO
                        : SILENT_TUNNEL_LIMIT.minusNanos(host.nanoTime() - startNanos);
        Facts facts = followUp(tester, first, timeLeft);
        Reply reply = facts.reply;
        if (reply.is(Reply.Kind.REFUSED) && !connection.hasPort()) {
            reply = reply.withoutPort(facts.port.listener() == null && facts.path.fault() == null);
        }
        TransferTester.Result transfers =
                new TransferTester(map, tester, reply, facts.path)
                        .test(facts.port.admitsPing(), facts.isOpen(connection));
        Diagnosis stall =
                transfers.stall() == null && facts.pings && isDevice(connection.from())
                        ? facts.path.fault(ProblemCode.DEVICE_UNREACHABLE)
                        : transfers.stall();
        return new Observation(
                connection,
                reply,
                facts.port,
                facts.path,
                facts.pings,
                stall,
                peer == null ? null : report.path(peer),
                transfers.size(),
                peer == null ? null : slow(peer, reply));
    }

    /// Repeats a working TCP connection through the source's stable address. Null if that works
    /// too.
    public @Nullable Diagnosis testStableAddress(Connection working, IpAddress stable) {
        if (!working.hasPort() || working.isUdp()) {
            return null;
        }
        Reply reply =
                testerOf(working.through(stable)).attempt(working.ports().first(), LONG_TIMEOUT);
        return reply.is(Reply.Kind.ANSWERED) || reply.is(Reply.Kind.NOT_TRIED)
                ? null
                : ConnectionProblems.stableAddressBlocked(working.from(), stable);
    }

    private ConnectionTester testerOf(Connection connection) {
        return new ConnectionTester(
                host, client, connection, container(connection.from()), TEST_LIMIT);
    }

    /// Tries the connection, and inspects the port and the path unless the outcome is clear.
    private Facts firstAttempt(ConnectionTester tester, boolean thorough) throws IOException {
        Connection connection = tester.connection();
        Member peer = connection.to().node();
        // Without a port, the access rule decides what to send.
        PortChecks.State rule =
                connection.hasPort()
                        ? PortChecks.State.unchecked(ports.hasRule(connection))
                        : ports.check(connection);
        boolean doubtful = peer != null && seemsSilent(peer);
        AsyncResult<Reply> reply =
                client.async(() -> attempt(tester, rule, doubtful ? LONG_TIMEOUT : SHORT_TIMEOUT));
        boolean suspected = thorough || doubtful || !await(reply).is(Reply.Kind.ANSWERED);
        PortChecks.State port = suspected && connection.hasPort() ? ports.check(connection) : rule;
        boolean explained =
                port.forbids(connection)
                        || (port.closed() != null && await(reply).is(Reply.Kind.REFUSED));
        Inspection path = suspected && !explained ? inspect(connection) : Inspection.WORKING;
        if (!path.connected() && await(reply).isFromDestination()) {
            path = inspect(connection); // the reply has disproved the silence
        }
        return new Facts(await(reply), completed(port, connection, path), path, false);
    }

    private boolean seemsSilent(Member peer) {
        return client.isSilent(peer) || map.get().tunnelHealth(peer.id()).isFailure();
    }

    /// Whether the peer is silent, and no slow path explains that. A slow path can pause for
    /// seconds, for example while BBR holds back the TCP connection of a WebSocket.
    private boolean isDown(@Nullable Member peer) {
        return peer != null && seemsSilent(peer) && !PathFaults.isSlow(client.roundTrip(peer));
    }

    /// Gathers more facts about a permitted connection that has failed or could not be tried.
    ///
    /// @param timeLeft how long a second attempt may take if the tunnel seems to be silent
    private Facts followUp(ConnectionTester tester, Facts first, Duration timeLeft)
            throws IOException {
        Connection connection = tester.connection();
        if (!first.isOpen(connection)) {
            // One attempt cannot tell a tunnel that has just failed from a tunnel that is slow.
            boolean maybeSlow =
                    timeLeft.compareTo(LONG_TIMEOUT) >= 0
                            && !first.port.forbids(connection)
                            && first.reply.is(Reply.Kind.TIMED_OUT);
            return maybeSlow ? secondAttempt(tester.limitedTo(timeLeft), first) : first;
        }
        if (first.reply.is(Reply.Kind.TIMED_OUT) || first.reply.is(Reply.Kind.REJECTED)) {
            return secondAttempt(tester, first);
        }
        if (connection.isUdp() && !isDevice(connection.from()) && first.port.admitsPing()) {
            return new Facts(first.reply, first.port, first.path, pings(tester));
        }
        if (isDevice(connection.from()) && onlyLosesSomePackets(connection, first.path)) {
            return new Facts(first.reply, first.port, first.path, true);
        }
        return first.path.fault() == null && gatewayCanStandIn(connection)
                ? attemptForDevice(tester, first)
                : first;
    }

    /// Tries a device's connection from its gateway, which is this node.
    private static Facts attemptForDevice(ConnectionTester tester, Facts first) {
        Connection connection = tester.connection();
        Reply own = tester.attempt(connection.ports().first(), LONG_TIMEOUT);
        if (!own.isFromDestination()) {
            Diagnosis fault =
                    Objects.requireNonNullElse(
                            first.port.overloaded(),
                            ConnectionProblems.gatewayUnanswered(
                                    connection, first.path.unasked() == null));
            return new Facts(first.reply, first.port, first.path.withFault(fault), false);
        }
        boolean portKnown = first.port.listener() != null || first.port.closed() != null;
        PortChecks.State port =
                portKnown ? first.port : PortChecks.State.seenFromOutside(connection, own);
        return new Facts(first.reply, port, first.path, true);
    }

    /// An agent may have just repaired a firewall, and the round trip is now known.
    private Facts secondAttempt(ConnectionTester tester, Facts first) throws IOException {
        Connection connection = tester.connection();
        var ping = client.async(() -> connection.hasPort() && pings(tester));
        Reply reply = attempt(tester, first.port, LONG_TIMEOUT);
        boolean confirmed =
                first.path.connected()
                        ? reply.is(Reply.Kind.ANSWERED) && first.path.fault() == null
                        : !reply.isFromDestination();
        if (confirmed) {
            return new Facts(reply, first.port, first.path, false);
        }
        boolean pings = await(ping);
        // Both nodes have now counted any dropped packets.
        Inspection path = inspect(connection);
        if (!pings && !reply.isFromDestination() && path.isInOrder()) {
            path = path.withFault(tester.blockedAtSource());
        }
        return new Facts(reply, completed(first.port, connection, path), path, pings);
    }

    /// Asks about the port again if the destination's agent has answered a later request.
    private PortChecks.State completed(
            PortChecks.State port, Connection connection, Inspection path) {
        return port.unasked() != null && path.unasked() == null ? ports.check(connection) : port;
    }

    /// Whether the only faults are on the links of devices, which still pass some small packets.
    private boolean onlyLosesSomePackets(Connection connection, Inspection path) {
        return !path.faults().isEmpty()
                && path.faults().stream()
                        .allMatch(
                                it ->
                                        ProblemCode.DEVICE_UNREACHABLE.matches(it)
                                                && it.node() == null)
                && Stream.of(connection.from(), connection.to())
                        .filter(this::isDevice)
                        .map(it -> Objects.requireNonNull(it.address()))
                        .allMatch(it -> host.ping(it, PingBurst.PINGS, 1, 0, SHORT_TIMEOUT) > 0);
    }

    /// Whether this node's own attempt improves the prediction for its device. The destination must
    /// treat both alike.
    private boolean gatewayCanStandIn(Connection connection) {
        boolean toGateway = connection.to().isNode() && connection.to().node() == null;
        return isDevice(connection.from())
                && !toGateway
                && !connection.isUdp()
                && !ports.hasRule(connection)
                && Names.COMMON_NETWORK.equals(connection.network());
    }

    /// Chooses what to send, and sends it.
    ///
    /// @param rule the destination's access rule, if the user has named no port
    private Reply attempt(ConnectionTester tester, PortChecks.State rule, Duration timeout) {
        Connection connection = tester.connection();
        if (connection.to().address() == null && !connection.isToAgent()) {
            return new Reply(Reply.Kind.ANSWERED, "both ends are the same node", Duration.ZERO);
        }
        if (isDevice(connection.from())) {
            return Reply.notTried("no agent runs on a device");
        }
        if (connection.isUdp()) {
            return Reply.notTried("a UDP server replies only to its own protocol");
        }
        if (hasConflict(connection.from()) || hasConflict(connection.to())) {
            return Reply.notTried("two containers have the same address");
        }
        // A rule such as "web:5432" admits no ping, so the port that it does admit is tried.
        int port = Objects.requireNonNullElse(rule.admittedPort(), connection.ports().first());
        Reply reply = tester.attempt(port, timeout);
        return port == 0 && reply.is(Reply.Kind.TIMED_OUT) && rule.admits() && !rule.admitsPing()
                ? Reply.notTried("the access rule may refuse pings, and no TCP port was given")
                : reply;
    }

    private static boolean pings(ConnectionTester tester) {
        return tester.attempt(0, SHORT_TIMEOUT).is(Reply.Kind.ANSWERED);
    }

    private Inspection inspect(Connection connection) throws IOException {
        Target from = connection.from();
        Target to = connection.to();
        Member peer = to.node();
        PeerEvidence evidence =
                peer == null ? null : peers.test(health.silentPeer(peer), to.workload());
        HealthReport found = health.assessWith(evidence);
        List<Diagnosis> local = new ArrayList<>(CheckResult.findingsOf(found.local()));
        local.addAll(found.tolerated());
        PathSide own = inspector.check(peer, from.workload(), to.workload(), local);
        if (evidence == null) {
            return Inspection.local(
                    connection, own, found, exists(to), isDevice(from) || isDevice(to));
        }
        return Inspection.remote(
                connection, own, found, evidence, reasonsForDetour(evidence, found));
    }

    /// Why the traffic to a peer takes a relay or WebSocket: first the drops in either host's own
    /// firewall, and then what path selection has found on the network.
    private List<Diagnosis> reasonsForDetour(PeerEvidence peer, HealthReport found) {
        NetworkMap now = map.get();
        PathSnapshot.Path path = now.paths().paths().get(peer.id());
        if (path == null || !path.selected().isIndirect()) {
            return List.of();
        }
        List<Diagnosis> reasons = new ArrayList<>();
        if (peer.isConnected()) {
            reasons.addAll(found.reasonsForRelay(peer, now.own().name()));
        }
        reasons.addAll(PathFaults.reasonsForPath(now, path));
        return reasons;
    }

    /// A single slow reply may have waited for a handshake or a retransmission, so the round trip
    /// between the nodes must be long too.
    private @Nullable Diagnosis slow(Member peer, Reply reply) {
        return PathFaults.slow(
                peer.record().name(),
                Collections.min(List.of(reply.time(), client.roundTrip(peer))));
    }

    private <T> T await(AsyncResult<T> result) throws IOException {
        return AsyncResult.collect(host, List.of(result), TEST_LIMIT).stream()
                .findFirst()
                .orElseThrow(() -> new IOException("a test did not finish"));
    }

    /// Whether this node has that end.
    public boolean exists(Target end) {
        return end.isNode() || isDevice(end) || container(end) != null;
    }

    /// Null unless the end is a container on this node.
    public @Nullable Container container(Target end) {
        IpAddress address = end.workload();
        return address == null || end.node() != null ? null : map.get().container(address);
    }

    private boolean isDevice(Target end) {
        IpAddress address = end.workload();
        return address != null && map.get().device(address) != null;
    }

    private boolean hasConflict(Target end) {
        Container container = container(end);
        return container != null && map.get().local().addresses().hasConflict(container);
    }
}
