// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import warren.agent.diagnostics.remote.DiagnosticClient;
import warren.agent.diagnostics.remote.Request;
import warren.agent.diagnostics.status.HealthAssessor;
import warren.agent.diagnostics.status.PeerSummary;
import warren.agent.diagnostics.status.StatusReport;
import warren.agent.membership.map.LiveMap;
import warren.agent.membership.member.GossipLoop;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeId;
import warren.control.Diagnosis;
import warren.control.MatrixRequest;
import warren.control.MatrixRow;
import warren.control.PathInfo;
import warren.control.RefusedException;

/// Collects rows of the connectivity matrix on demand. Nodes report what they already know, and
/// probe nothing. Thread-safe.
record PathMatrix(
        LiveMap map,
        GossipLoop gossip,
        StatusReport report,
        DiagnosticClient client,
        HealthAssessor health) {
    private static final Duration TIMEOUT = Duration.ofMillis(1500);

    List<MatrixRow> collect(MatrixRequest request) throws IOException {
        if (Math.max(request.rows().size(), request.columns().size()) > MatrixRequest.MAX_NODES) {
            throw RefusedException.of(
                    "a matrix has at most " + MatrixRequest.MAX_NODES + " rows and columns",
                    "request it in parts");
        }
        List<Member> members =
                map.get().peers().stream()
                        .filter(each -> each.state() != MemberState.DEAD)
                        .filter(each -> request.rows().contains(each.id().toString()))
                        .toList();
        List<MatrixRow> rows = new ArrayList<>();
        if (request.rows().contains(localId())) {
            rows.add(localRow(request.columns()));
        }
        for (var response :
                client.requestAll(members, new Request.Paths(request.columns()), TIMEOUT)) {
            // Label the row with its sender, so that no member can report for another node.
            String sender = response.sender().id().toString();
            rows.add(new MatrixRow(sender, response.body().cells(), response.body().findings()));
        }
        return rows;
    }

    MatrixRow localRow(List<String> columns) throws IOException {
        Set<NodeId> silent = Set.copyOf(health.silentPeers());
        Map<NodeId, Long> latencies = gossip.latencies();
        List<MatrixRow.Cell> cells = new ArrayList<>();
        for (PeerSummary peer : report.recentPeers()) {
            NodeId id = peer.member().id();
            if (columns.contains(id.toString())) {
                Long nanos = latencies.get(id);
                Long micros = nanos == null ? null : (Long) (nanos / 1000);
                PathInfo path = peer.pathInfo(map.get());
                cells.add(new MatrixRow.Cell(id.toString(), silent.contains(id), micros, path));
            }
        }
        return new MatrixRow(
                localId(), cells, Diagnosis.findings(health.assessWith(null).findings()));
    }

    private String localId() {
        return map.get().own().id().toString();
    }
}
