// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import warren.agent.diagnostics.remote.DiagnosticClient;
import warren.agent.diagnostics.remote.Request;
import warren.agent.reconcile.RuleProgress;
import warren.cluster.network.NetworkEntry;
import warren.cluster.node.Capability;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.control.NodeRef;
import warren.control.RuleConfirmation;

/// Asks all members whether they enforce a change of a network's rules. Thread-safe; blocks.
///
/// @param local this node's progress
public record RuleConfirmations(DiagnosticClient client, RuleProgress local) {
    /// A node with hundreds of containers needs a few seconds for a rule that protects them all.
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(6);

    /// Returns the nodes that have not confirmed in time. A dead node is not asked. Returns early
    /// if another change has replaced this one.
    public List<NodeRef> collect(NetworkEntry change) throws IOException {
        long startNanos = client.host().nanoTime();
        var request = new Request.Confirmation(change);
        List<Member> members = client.map().get().peers();
        List<Member> waiting = new ArrayList<>(members);
        waiting.removeIf(
                it ->
                        it.state() == MemberState.DEAD
                                || !it.record().supports(Capability.NETWORK_RULES));
        Set<NodeId> confirmed = new HashSet<>();
        NodeRecord own = client.map().get().own();
        do {
            for (var response :
                    client.requestAll(waiting, request, DiagnosticClient.REQUEST_TIMEOUT)) {
                if (response.body().enforced()) {
                    confirmed.add(response.sender().id());
                }
            }
            waiting.removeIf(it -> confirmed.contains(it.id()));
            waiting.forEach(it -> client.gossip().networks().repair(it.id()));
            if (confirmed.contains(own.id()) || handle(request).enforced()) {
                confirmed.add(own.id());
            }
        } while ((!waiting.isEmpty() || !confirmed.contains(own.id()))
                && client.gossip().networks().table().hasReached(change)
                && client.host().nanoTime() - startNanos < TIMEOUT_NANOS);
        return Stream.concat(Stream.of(own), members.stream().map(Member::record))
                .filter(it -> !confirmed.contains(it.id()))
                .map(it -> new NodeRef(it.name(), it.id().toString()))
                .sorted(Comparator.comparing(NodeRef::name))
                .toList();
    }

    RuleConfirmation handle(Request.Confirmation request) throws IOException {
        return new RuleConfirmation(local.await(request.change()));
    }
}
