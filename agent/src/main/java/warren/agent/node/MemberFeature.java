// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import java.io.IOException;
import java.util.List;
import warren.agent.base.problem.ProblemCode;
import warren.agent.diagnostics.events.EventFeature;
import warren.agent.diagnostics.status.DuplicateNodes;
import warren.agent.diagnostics.status.StatusReport;
import warren.agent.diagnostics.status.VersionReport;
import warren.agent.membership.feature.Check;
import warren.agent.membership.feature.Feature;
import warren.agent.membership.feature.NodeCore;
import warren.agent.membership.feature.Registry;
import warren.agent.membership.member.GossipLoop;
import warren.agent.membership.member.NodeLookup;
import warren.agent.reconcile.Reconciler;
import warren.cluster.node.Member;
import warren.cluster.node.NodeId;
import warren.cluster.store.PendingPeer;
import warren.control.Diagnosis;
import warren.control.NodeRef;
import warren.control.NodeRequest;
import warren.control.Routes;
import warren.control.SecretStatus;

/// Implements `warren secret` and `evict`. Thread-safe.
record MemberFeature(NodeCore core, Reconciler reconciler, StatusReport report, EventFeature events)
        implements Feature {
    @Override
    public void register(Registry registry) {
        GossipLoop gossip = core.gossip();
        registry.addRoute(Routes.SECRET, _ -> report.secret());
        registry.addRoute(Routes.LAGGING_NODES, _ -> report.laggingNodes());
        registry.addRoute(Routes.ROTATE_SECRET, _ -> rotate());
        registry.addRoute(Routes.EVICT, this::evictAsMember);
        registry.addRoute(Routes.FIND_TO_EVICT, request -> find(request).ref());
        registry.addRoute(Routes.FORCE_EVICT, this::evict);
        registry.addFindings(
                Check.MEMBER,
                () -> core.rejoiner().problems().stream().map(this::withTime).toList());
        registry.addFindings(
                Check.MEMBER,
                () -> DuplicateNodes.sameIdentity(gossip.status().clones(), gossip.view()));
        registry.addFindings(
                Check.MEMBER,
                () -> VersionReport.problems(gossip.status().unreadable(), core.map().get()));
        registry.addFindings(Check.MEMBER, gossip::problems);
    }

    private Diagnosis withTime(Diagnosis problem) {
        String time = ProblemCode.EVICTED.matches(problem) ? events.evictedAt() : null;
        return time == null
                ? problem
                : problem.because("this node learned of its eviction at " + time);
    }

    private SecretStatus rotate() throws IOException {
        core.rejoiner().requireMember();
        core.gossip().secrets().rotate();
        return report.secret();
    }

    private NodeRef evictAsMember(NodeRequest request) throws IOException {
        Diagnosis excluded = core.rejoiner().exclusion();
        if (excluded != null) {
            throw excluded.withRemedies(List.of())
                    .fix("evict from another node instead")
                    .fix(
                            "if a malicious member has only pretended to exclude this node, run `warren evict NODE --force`")
                    .refusal();
        }
        return evict(request);
    }

    private NodeRef evict(NodeRequest request) throws IOException {
        Evictable node = find(request);
        core.gossip().secrets().evict(node.id, node.name);
        reconciler.passNow();
        return node.ref();
    }

    private record Evictable(NodeId id, String name) {
        NodeRef ref() {
            return new NodeRef(name, id.toString());
        }
    }

    private Evictable find(NodeRequest request) throws IOException {
        PendingPeer pending = NodeLookup.findPending(request.node(), core.gossip());
        if (pending != null) {
            return new Evictable(pending.id(), pending.name());
        }
        NodeId dropped = NodeLookup.findDropped(request.node(), core.gossip());
        if (dropped != null) { // its name is no longer known
            return new Evictable(dropped, dropped.toString());
        }
        Member member = NodeLookup.findToRemove(request.node(), core.gossip());
        return new Evictable(member.id(), member.record().name());
    }
}
