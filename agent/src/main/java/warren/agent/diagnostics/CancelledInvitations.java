// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics;

import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import warren.agent.diagnostics.remote.DiagnosticClient;
import warren.agent.diagnostics.remote.Request;
import warren.cluster.join.InvitationId;
import warren.cluster.node.Member;
import warren.cluster.node.NodeId;
import warren.control.CancellationReport;
import warren.control.CancelledInvitation;
import warren.control.RefusedException;

/// Asks all live members which of their invitations an eviction cancels. Thread-safe; blocks.
///
/// @param local this node's answer for an evicted node
record CancelledInvitations(
        DiagnosticClient client, Function<NodeId, List<CancelledInvitation>> local) {
    /// Limits a response to about 10 kB.
    private static final int MAX_PER_NODE = 64;

    CancellationReport collect(String evictedId) throws RefusedException {
        NodeId evicted = nodeId(evictedId);
        List<CancelledInvitation> all = new ArrayList<>(local.apply(evicted));
        var request = new Request.Invitations(evicted);
        List<Member> members = client.gossip().view().alive();
        Set<NodeId> answered = new HashSet<>();
        for (var response : client.requestAll(members, request, DiagnosticClient.REQUEST_TIMEOUT)) {
            all.addAll(parse(response));
            answered.add(response.sender().id());
        }
        return new CancellationReport(
                all,
                client.gossip().view().listed().stream()
                        .filter(it -> !answered.contains(it.id()) && !it.id().equals(evicted))
                        .map(it -> it.record().name())
                        .sorted()
                        .toList());
    }

    /// A member's text reaches the terminal, so it must have the expected form.
    private static List<CancelledInvitation> parse(
            DiagnosticClient.Response<List<CancelledInvitation>> response) {
        try {
            return response.body().stream()
                    .limit(MAX_PER_NODE)
                    .map(
                            it ->
                                    new CancelledInvitation(
                                            InvitationId.parse(it.id()).toString(),
                                            response.sender().record().name(),
                                            Instant.parse(it.expires()).toString(),
                                            it.remainingUses()))
                    .toList();
        } catch (IllegalArgumentException | DateTimeParseException _) {
            return List.of();
        }
    }

    /// See [Request.Invitations].
    List<CancelledInvitation> handle(NodeId evicted) {
        return local.apply(evicted).stream().limit(MAX_PER_NODE).toList();
    }

    private static NodeId nodeId(String text) throws RefusedException {
        try {
            return NodeId.parse(text);
        } catch (IllegalArgumentException _) {
            throw RefusedException.of("node must be the full ID of the evicted node", null);
        }
    }
}
