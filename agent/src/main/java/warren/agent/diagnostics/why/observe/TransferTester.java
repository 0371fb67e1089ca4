// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.why.observe;

import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import warren.agent.base.problem.ProblemCode;
import warren.agent.diagnostics.remote.DiagnosticClient;
import warren.agent.diagnostics.why.resolve.Connection;
import warren.agent.machine.host.PingBurst;
import warren.agent.membership.map.LiveMap;
import warren.cluster.node.Member;
import warren.control.Diagnosis;
import warren.net.IpAddress;
import warren.paths.TunnelMtu;

/// Tests whether the path of a connection carries more than the small packets of a handshake.
/// Thread-safe; blocks until the replies or a timeout.
///
/// @param reply the result of the attempt to connect
record TransferTester(LiveMap map, ConnectionTester tester, Reply reply, Inspection path) {
    /// The length of the IPv6 and UDP headers.
    private static final int HEADERS = 48;

    /// The size of a packet that fits any path.
    private static final int SMALL = 128;

    /// See [Observation] for the components.
    record Result(@Nullable Integer size, @Nullable Diagnosis stall) {}

    /// @param open whether the tunnel works, and the configuration permits the connection
    Result test(boolean admitsPing, boolean open) {
        boolean mayWork = reply.is(Reply.Kind.ANSWERED) || (open && reply.is(Reply.Kind.NOT_TRIED));
        Member peer = tester.connection().to().node();
        int pathMtu = peer == null ? map.get().mtu() : map.get().mtu(peer.id());
        int mtu = tester.connection().address().isV4() ? pathMtu : Math.max(pathMtu, TunnelMtu.MIN);
        Integer size =
                reply.is(Reply.Kind.ANSWERED) && admitsPing ? tester.passingSize(mtu, reply) : null;
        Diagnosis stall = reportedStall(size);
        if (stall == null && reply.is(Reply.Kind.ANSWERED) && admitsPing) {
            stall = unreportedLoss(peer);
        }
        if (stall == null && mayWork && peer != null && !Objects.equals(size, mtu)) {
            stall = blackHole(peer, mtu, mtu > pathMtu);
        }
        return new Result(size, stall);
    }

    /// A report that the path loses most packets, or all large packets. If the destination has
    /// answered, its own replies must confirm the report.
    private @Nullable Diagnosis reportedStall(@Nullable Integer size) {
        Member peer = tester.connection().to().node();
        Diagnosis tunnel =
                peer != null && map.get().tunnelHealth(peer.id()).losesSome()
                        ? path.silence()
                        : null;
        Diagnosis suspected = tunnel != null ? tunnel : path.fault(ProblemCode.DEVICE_UNREACHABLE);
        if (suspected == null || !reply.is(Reply.Kind.ANSWERED)) {
            return tunnel;
        }
        PingBurst burst = tester.burst(ConnectionTester.timeoutAfter(reply));
        if (burst.replies() == 0 || burst.limited()) {
            return tunnel; // the destination ignores or limits pings, which is no fault
        }
        return size == null || burst.showsLoss() ? suspected : null;
    }

    /// Heavy loss that no node has reported as such. A gateway cannot test a device on an isolated
    /// network, and a check that loses every packet reports only silence.
    ///
    /// Lost pings alone do not blame the path between two nodes, because only the checks of the
    /// tunnel tell heavy loss from a saturated link.
    private @Nullable Diagnosis unreportedLoss(@Nullable Member peer) {
        Connection connection = tester.connection();
        boolean checkFailed = peer != null && map.get().tunnelHealth(peer.id()).isFailure();
        IpAddress workload = connection.to().workload();
        boolean mayBeDevice =
                workload != null && (peer != null || map.get().device(workload) != null);
        Duration timeout = ConnectionTester.timeoutAfter(reply);
        if (!(checkFailed || mayBeDevice) || !tester.burst(timeout).showsLoss()) {
            return null;
        }
        boolean located =
                peer == null
                        || checkFailed
                        || PingBurst.send(tester.host(), peer.address(), timeout).passed();
        if (!located) {
            return null;
        }
        // The first burst may have met a short outage, or replies that were only late.
        PingBurst again = tester.burst(timeout.plus(DiagnosticClient.PING_TIMEOUT));
        return again.showsLoss() ? ConnectionProblems.losesPings(connection, again) : null;
    }

    /// Tests large packets between the nodes, because the destination has answered no large ping.
    /// A short outage loses large packets too, so small packets must pass between two failures.
    private @Nullable Diagnosis blackHole(Member peer, int size, boolean exceedsPathMtu) {
        boolean lost =
                path.connected()
                        && !passes(peer, size)
                        && passes(peer, SMALL)
                        && !passes(peer, size);
        if (!lost) {
            return null;
        }
        String name = peer.record().name();
        return exceedsPathMtu
                ? ConnectionProblems.tooNarrowForIpv6(name)
                : ConnectionProblems.blackHole(name, size, path.unasked() == null);
    }

    private boolean passes(Member peer, int size) {
        DiagnosticClient client = tester.client();
        return (path.unasked() == null
                        && client.echoes(peer, size - HEADERS, DiagnosticClient.REQUEST_TIMEOUT))
                || tester.host()
                        .answersLargePings(
                                peer.address(),
                                size,
                                client.timeout(peer, DiagnosticClient.PING_TIMEOUT));
    }
}
