// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.agent.diagnostics.remote.DiagnosticClient;
import warren.agent.diagnostics.status.PeerSummary;
import warren.agent.diagnostics.status.StatusReport;
import warren.agent.diagnostics.why.TargetResolver;
import warren.agent.host.Host;
import warren.agent.map.LiveMap;
import warren.agent.map.NetworkMap;
import warren.agent.problem.Refusal;
import warren.cluster.node.Member;
import warren.cluster.node.NodeId;
import warren.control.MemberQuestion;
import warren.control.MemberQuestion.Ask;
import warren.control.Message;
import warren.control.PingReport;
import warren.control.api.PathInfo;
import warren.control.api.PingDetail;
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

    /// Measures the path to a node, or to a container there.
    PingDetail ping(String wanted) throws IOException {
        TargetResolver.Target target = targets.resolve(wanted);
        if (target.node() == null) {
            throw Refusal.of("that is on the local node", null);
        }
        return ping(target.node(), target.address());
    }

    /// @param container an address on the peer; null for the peer itself
    PingDetail ping(Member peer, @Nullable IpAddress container) throws IOException {
        PeerSummary summary = report.peer(peer);
        NetworkMap now = map.get();
        String own = now.own().name();
        String name = peer.record().name();
        List<PingReport.Hop> hops = new ArrayList<>();
        IpAddress address = container == null ? peer.address() : container;
        hops.add(hop(own, container == null ? name : container.toString(), address));
        NodeId by = summary.path() == null ? null : summary.path().by();
        Member relay = by == null ? null : now.member(by);
        if (relay != null) {
            hops.add(hop(own, relay.record().name(), relay.address()));
            hops.addAll(behind(relay, peer));
        }
        PathInfo path = summary.pathInfo(now);
        int mtu = now.mtu(peer.id());
        return new PingDetail(
                new PingReport(name, path.text(), summary.endpoint(), mtu, hops), path);
    }

    private List<PingReport.Hop> behind(Member relay, Member peer) throws IOException {
        MemberQuestion request = MemberQuestion.about(Ask.PING, peer.id().toString(), null);
        byte[] response = client.request(relay, request, DiagnosticClient.REQUEST_TIMEOUT);
        return response == null ? List.of() : Message.read(PingReport.class, response).hops();
    }

    private PingReport.Hop hop(String from, String to, IpAddress address) {
        List<Long> micros = new ArrayList<>();
        int sent = 0;
        while (sent < PINGS && sent - micros.size() < LOST) {
            long beforeNanos = host.nanoTime();
            sent++;
            if (host.isAnswering(address, DiagnosticClient.PING_TIMEOUT)) {
                micros.add((host.nanoTime() - beforeNanos) / 1000);
            }
        }
        return new PingReport.Hop(from, to, sent, micros);
    }
}
