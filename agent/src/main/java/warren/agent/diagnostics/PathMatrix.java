// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeId;
import warren.control.MalformedJsonException;
import warren.control.MatrixRequest;
import warren.control.MatrixRow;
import warren.control.MemberQuestion;
import warren.control.Message;
import warren.control.Problem;
import warren.control.RefusedException;

/// Collects rows of the connectivity matrix on demand. Nodes report what they already know, and
/// probe nothing. Thread-safe.
final class PathMatrix {
    private static final Duration TIMEOUT = Duration.ofMillis(1500);

    private final Diagnostics.Parts parts;
    private final DiagnosticClient client;
    private final Health health;

    PathMatrix(Diagnostics.Parts parts, DiagnosticClient client, Health health) {
        this.parts = parts;
        this.client = client;
        this.health = health;
    }

    List<MatrixRow> collect(MatrixRequest request) throws IOException {
        if (Math.max(request.rows().size(), request.columns().size()) > MatrixRequest.MAX_NODES) {
            throw new RefusedException(
                    new Problem(
                            "a matrix has at most " + MatrixRequest.MAX_NODES + " rows and columns",
                            "request it in parts"));
        }
        List<Member> members =
                parts.gossip().view().members().stream()
                        .filter(each -> each.state().isListed() && each.state() != MemberState.DEAD)
                        .filter(each -> request.rows().contains(each.id().toString()))
                        .toList();
        MemberQuestion message =
                MemberQuestion.about(
                        MemberQuestion.Ask.PATHS, "", String.join(",", request.columns()));
        List<MatrixRow> rows = new ArrayList<>();
        if (request.rows().contains(localId())) {
            rows.add(localRow(request.columns()));
        }
        for (DiagnosticClient.Response response : client.requestAll(members, message, TIMEOUT)) {
            try {
                MatrixRow row = Message.read(MatrixRow.class, response.json());
                // The sender decides whose row it is, so that no member can speak for another.
                rows.add(
                        new MatrixRow(
                                response.sender().id().toString(), row.cells(), row.findings()));
            } catch (MalformedJsonException _) {
                // Counts as no reply: one member must not hide the other rows.
            }
        }
        return rows;
    }

    /// @param columns comma-separated node IDs
    MatrixRow handle(String columns) throws IOException {
        return localRow(List.of(columns.split(",", MatrixRequest.MAX_NODES)));
    }

    private MatrixRow localRow(List<String> columns) throws IOException {
        Set<String> silent =
                health.silentPeers().stream().map(NodeId::toString).collect(Collectors.toSet());
        Map<String, Long> micros = new HashMap<>();
        parts.gossip().latencies().forEach((id, nanos) -> micros.put(id.toString(), nanos / 1000));
        List<MatrixRow.Cell> cells =
                parts.recentPeers().get().stream()
                        .filter(peer -> columns.contains(peer.id()))
                        .map(
                                peer ->
                                        new MatrixRow.Cell(
                                                peer.id(),
                                                peer.path(),
                                                silent.contains(peer.id()),
                                                micros.get(peer.id())))
                        .toList();
        return new MatrixRow(localId(), cells, health.assessWith(null).findings());
    }

    private String localId() {
        return parts.gossip().view().own().id().toString();
    }
}
