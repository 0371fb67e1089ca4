// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import warren.agent.membership.feature.Feature;
import warren.agent.membership.feature.NodeCore;
import warren.agent.membership.feature.Registry;
import warren.agent.membership.map.NetworkMap;
import warren.agent.membership.member.NodeLookup;
import warren.agent.reconcile.Reconciler;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeId;
import warren.cluster.store.PendingPeer;
import warren.control.Diagnosis;
import warren.control.ForgetRequest;
import warren.control.NodeList;
import warren.control.NodeRef;
import warren.control.NodeRequest;
import warren.control.Outcome;
import warren.control.RefusedException;
import warren.control.Routes;

/// Implements `warren forget`. Thread-safe.
record ForgetFeature(NodeCore core, Reconciler reconciler) implements Feature {
    @Override
    public void register(Registry registry) {
        registry.addRoute(Routes.FORGET, this::forgetOne);
        registry.addRoute(Routes.FORGET_MANY, request -> forgetMany(request, false));
        registry.addRoute(Routes.FORGET_IF_NEEDED, this::forgetIfNeeded);
        registry.addRoute(Routes.FORGOTTEN_NODES, _ -> forgottenNodes());
    }

    private List<NodeRef> forgottenNodes() {
        return core.gossip().view().members().stream()
                .filter(it -> it.state() == MemberState.FORGOTTEN)
                .map(it -> new NodeRef(it.record().name(), it.id().toString()))
                .toList();
    }

    private Outcome<NodeRef> forgetOne(NodeRequest request) throws IOException {
        List<NodeRef> before = forgottenNodes();
        NodeRef node = forgetNamed(List.of(request.node()), false).getFirst();
        return new Outcome<>(node, !before.contains(node));
    }

    private Outcome<NodeList> forgetIfNeeded(ForgetRequest request) throws IOException {
        List<NodeRef> forgotten = forgetMany(request, true);
        return new Outcome<>(new NodeList(forgotten), !forgotten.isEmpty());
    }

    private List<NodeRef> forgetMany(ForgetRequest request, boolean skipGone) throws IOException {
        Long seconds = request.deadForSeconds();
        if (request.nodes().isEmpty() == (seconds == null)) {
            throw RefusedException.of("give either nodes or deadForSeconds", null);
        }
        if (seconds != null && seconds < 1) {
            throw RefusedException.of("deadForSeconds must be at least 1", null);
        }
        return seconds == null ? forgetNamed(request.nodes(), skipGone) : forget(deadFor(seconds));
    }

    /// Forgets no node unless all the names are those of dead nodes.
    ///
    /// @param skipGone whether to skip the nodes that are unknown, have left or are forgotten
    private List<NodeRef> forgetNamed(List<String> names, boolean skipGone) throws IOException {
        Map<NodeId, String> dead = new LinkedHashMap<>();
        for (String name : names) {
            PendingPeer pending = NodeLookup.findPending(name, core.gossip());
            if (pending != null) {
                dead.put(pending.id(), pending.name());
                continue;
            }
            Member found = NodeLookup.matchToForget(name, core.gossip());
            if (skipGone && (found == null || !found.state().isListed())) {
                continue;
            }
            Member member = NodeLookup.required(name, found);
            if (!member.state().hasDied()) {
                throw notDead(member);
            }
            dead.put(member.id(), member.record().name());
        }
        List<NodeRef> forgotten = forget(dead);
        if (forgotten.isEmpty() && !dead.isEmpty()) {
            throw RefusedException.of(
                    String.join(", ", dead.values())
                            + " answered just now, and only dead nodes can be forgotten",
                    null);
        }
        return forgotten;
    }

    /// The names of the nodes that have been dead this long. A node whose agent is stopped is left
    /// out while its tunnel works, because forgetting it would disconnect its containers.
    private Map<NodeId, String> deadFor(long seconds) {
        NetworkMap map = core.map().get();
        Map<NodeId, String> dead = new LinkedHashMap<>();
        for (Member peer : map.peers()) {
            long deadNanos = core.host().nanoTime() - peer.stateSinceNanos();
            if (peer.state() == MemberState.DEAD
                    && TimeUnit.NANOSECONDS.toSeconds(deadNanos) >= seconds
                    && !map.carriesTraffic(peer.id())) {
                dead.put(peer.id(), peer.record().name());
            }
        }
        return dead;
    }

    /// Returns the nodes that were still dead, and so have been forgotten.
    private List<NodeRef> forget(Map<NodeId, String> names) throws IOException {
        Set<NodeId> forgotten = core.gossip().forget(names.keySet());
        reconciler.passNow();
        return names.entrySet().stream()
                .filter(node -> forgotten.contains(node.getKey()))
                .map(node -> new NodeRef(node.getValue(), node.getKey().toString()))
                .toList();
    }

    private static RefusedException notDead(Member member) {
        String name = member.record().name();
        if (member.state() == MemberState.ALIVE) {
            return Diagnosis.of(name + " is alive, and only dead nodes can be forgotten")
                    .fix("on " + name + ", leave the cluster", "warren leave")
                    .fix(
                            "on this node, evict " + name + " permanently",
                            "warren evict " + member.id())
                    .refusal();
        }
        return member.state() == MemberState.LEFT
                ? RefusedException.of(name + " has already left", null)
                : RefusedException.of(
                        name + " does not answer, but is not known to be dead yet",
                        "try again in ten seconds");
    }
}
