// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import warren.agent.diagnostics.remote.AsyncResult;
import warren.agent.diagnostics.remote.DiagnosticClient;
import warren.agent.diagnostics.remote.Request;
import warren.agent.diagnostics.status.PathFaults;
import warren.agent.diagnostics.status.PeerSummary;
import warren.agent.diagnostics.status.StatusReport;
import warren.agent.diagnostics.why.resolve.Target;
import warren.agent.diagnostics.why.resolve.TargetResolver;
import warren.agent.machine.host.Host;
import warren.agent.machine.kernel.NodeNetwork;
import warren.agent.membership.map.LiveMap;
import warren.agent.membership.map.NetworkMap;
import warren.cluster.node.Member;
import warren.cluster.node.NodeId;
import warren.control.Diagnosis;
import warren.control.PingReport;
import warren.control.RefusedException;
import warren.net.IpAddress;

/// Measures the latency of the path to a node and of both legs of a relayed path. Thread-safe.
record PathPing(
        Host host,
        LiveMap map,
        StatusReport report,
        DiagnosticClient client,
        TargetResolver targets) {
    private static final int PINGS = 5;

    /// Pinging stops after this many losses in total.
    private static final int LOST = 2;

    /// On a slow path that has answered, no further ping is sent after this time.
    private static final Duration HOP_TIME = Duration.ofSeconds(5);

    /// The legs of a relayed path are omitted after this time, because clients wait only 20 s.
    private static final Duration DEADLINE = Duration.ofSeconds(17);

    /// Measures the path to a node, or to a container there.
    PingReport ping(String wanted) throws IOException {
        Target target = targets.resolve(wanted);
        if (target.node() == null) {
            throw RefusedException.of("that is on the local node", null);
        }
        return ping(target.node(), target.address());
    }

    /// @param container an address on the peer; null for the peer itself
    PingReport ping(Member peer, @Nullable IpAddress container) {
        long startNanos = host.nanoTime();
        PeerSummary summary = report.peer(peer);
        NetworkMap now = map.get();
        String name = peer.record().name();
        PingReport.Hop whole = hop(peer, container);
        Duration elapsed = Duration.ofNanos(host.nanoTime() - startNanos);
        List<AsyncResult<PingReport.Hop>> legs = new ArrayList<>();
        NodeId by = summary.path() == null ? null : summary.path().by();
        Member relay = by == null ? null : now.member(by);
        if (relay != null) {
            legs.add(client.async(() -> hop(relay, null)));
            legs.add(client.async(() -> behind(relay, peer, elapsed)));
        }
        int mtu = now.mtu(peer.id());
        Diagnosis advice = null;
        if (!whole.micros().isEmpty()) {
            Duration roundTrip = Duration.ofNanos(Collections.min(whole.micros()) * 1000);
            advice = PathFaults.slow(whole.to(), roundTrip);
            if (container != null) {
                Duration timeout =
                        DiagnosticClient.PING_TIMEOUT.plus(roundTrip.multipliedBy(3).dividedBy(2));
                Integer passing = host.passingSize(container, mtu, timeout);
                mtu = Objects.requireNonNullElse(passing, Math.min(mtu, NodeNetwork.DEVICE_MTU));
                advice = passing == null ? PathFaults.smallOnly(whole.to()) : advice;
            }
        }
        List<PingReport.Hop> hops = new ArrayList<>(List.of(whole));
        hops.addAll(
                AsyncResult.collect(host, legs, DEADLINE.minusNanos(host.nanoTime() - startNanos)));

        return new PingReport(name, summary.endpoint(), mtu, hops, summary.pathInfo(now), advice);
    }

    /// @param expected how long the relay may need for its pings
    private PingReport.@Nullable Hop behind(Member relay, Member peer, Duration expected) {
        PingReport report =
                client.request(
                        relay,
                        new Request.Ping(peer.id()),
                        DiagnosticClient.REQUEST_TIMEOUT.plus(expected));
        return report == null || report.hops().isEmpty() ? null : report.hops().getFirst();
    }

    private PingReport.Hop hop(Member peer, @Nullable IpAddress container) {
        IpAddress address = container == null ? peer.address() : container;
        long endNanos = host.nanoTime() + HOP_TIME.toNanos();
        List<Long> micros = new ArrayList<>();
        int sent = 0;
        while (sent < PINGS
                && sent - micros.size() < LOST
                && (micros.isEmpty() || endNanos - host.nanoTime() > 0)) {
            long beforeNanos = host.nanoTime();
            sent++;
            if (client.answersPing(peer, address, DiagnosticClient.PING_TIMEOUT)) {
                micros.add((host.nanoTime() - beforeNanos) / 1000);
            }
        }
        String to = container == null ? peer.record().name() : container.toString();
        return new PingReport.Hop(map.get().own().name(), to, sent, micros);
    }
}
