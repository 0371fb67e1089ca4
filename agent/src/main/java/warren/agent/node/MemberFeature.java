// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import java.io.IOException;
import org.jspecify.annotations.Nullable;
import warren.agent.diagnostics.status.DuplicateNodes;
import warren.agent.diagnostics.status.StatusReport;
import warren.agent.diagnostics.status.VersionReport;
import warren.agent.feature.Check;
import warren.agent.feature.Feature;
import warren.agent.feature.NodeCore;
import warren.agent.feature.Registry;
import warren.agent.member.GossipLoop;
import warren.agent.member.NodeLookup;
import warren.agent.problem.Refusal;
import warren.agent.reconcile.Reconciler;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.store.PendingPeer;
import warren.control.NodeRef;
import warren.control.NodeRequest;
import warren.control.RefusedException;
import warren.control.SecretStatus;
import warren.control.api.Routes;

/// Implements `warren secret`, `evict` and `forget`. Thread-safe.
record MemberFeature(NodeCore core, Reconciler reconciler, StatusReport report) implements Feature {
    @Override
    public void register(Registry registry) {
        GossipLoop gossip = core.gossip();
        registry.addRoute(Routes.SECRET, _ -> report.secret());
        registry.addRoute(Routes.LAGGING_NODES, _ -> report.laggingNodes());
        registry.addRoute(Routes.ROTATE_SECRET, _ -> rotate());
        registry.addRoute(Routes.EVICT, this::evict);
        registry.addRoute(Routes.FORGET, this::forget);
        registry.addFindings(Check.MEMBER, core.rejoiner()::problems);
        registry.addFindings(
                Check.MEMBER,
                () -> DuplicateNodes.sameIdentity(gossip.status().clones(), gossip.view()));
        registry.addFindings(
                Check.MEMBER,
                () -> VersionReport.problems(gossip.status().unreadable(), core.map().get()));
        registry.addFindings(Check.MEMBER, gossip::problems);
    }

    private SecretStatus rotate() throws IOException {
        core.rejoiner().requireMember();
        core.gossip().secrets().rotate();
        return report.secret();
    }

    private NodeRef evict(NodeRequest request) throws IOException {
        core.rejoiner().requireMember();
        PendingPeer pending = pendingPeer(request);
        if (pending != null) {
            core.gossip().secrets().evict(pending.id(), pending.name());
            return new NodeRef(pending.name(), pending.id().toString());
        }
        Member member = named(request.node());
        core.gossip().secrets().evict(member.id(), member.record().name());
        reconciler.passNow();
        return new NodeRef(member.record().name(), member.id().toString());
    }

    private NodeRef forget(NodeRequest request) throws IOException {
        PendingPeer pending = pendingPeer(request);
        if (pending != null && core.gossip().forget(pending.id())) {
            return new NodeRef(pending.name(), pending.id().toString());
        }
        Member member = named(request.node());
        if (!core.gossip().forget(member.id())) {
            throw notDead(member);
        }
        reconciler.passNow();
        return new NodeRef(member.record().name(), member.id().toString());
    }

    /// Only by its full ID, which `status` prints: a current member may have the same name.
    private @Nullable PendingPeer pendingPeer(NodeRequest request) {
        return core.gossip().pendingPeers().stream()
                .filter(peer -> peer.id().toString().equals(request.node()))
                .findFirst()
                .orElse(null);
    }

    private static RefusedException notDead(Member member) {
        String name = member.record().name();
        if (member.state() == MemberState.ALIVE) {
            return Refusal.of(
                    name + " is alive, and only dead nodes can be forgotten",
                    "run `warren leave` on that node, or `warren evict` on this one");
        }
        return member.state() == MemberState.LEFT
                ? Refusal.of(name + " has already left", null)
                : Refusal.of(
                        name + " does not answer, but is not known to be dead yet",
                        "try again in ten seconds");
    }

    /// Repeating the eviction of `Web` must not remove `web`.
    private Member named(String wanted) throws RefusedException {
        boolean evicted =
                core.gossip().keyring().evictions().stream()
                        .anyMatch(it -> it.name().equals(wanted));
        return evicted
                ? NodeLookup.findExactly(wanted, core.gossip().view())
                : NodeLookup.find(wanted, core.gossip().view());
    }
}
