// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import warren.cluster.gossip.Gossip.Outbox;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.RecordJudge;

/// This node's own entry: its record, its refutations of other nodes' claims, and its local health.
/// Confined to the gossip loop.
final class OwnState {
    private final MemberEntry self;
    private final SyncTree tree;
    private final Rumours rumours;
    private final Outbox outbox;
    private final RecordJudge verifier;
    private final Runnable rumourQueued;

    private int health;
    private boolean republished;
    private long republishedNanos;

    OwnState(GossipContext context, RecordJudge verifier, Runnable rumourQueued) {
        this.self = context.self();
        this.tree = context.tree();
        this.rumours = context.rumours();
        this.outbox = context.outbox();
        this.verifier = verifier;
        this.rumourQueued = rumourQueued;
    }

    /// Lifeguard's local health: 0 is healthy. More means that our own probes fail more often than
    /// they should, so our probe intervals and timeouts grow.
    int health() {
        return health;
    }

    void improveHealth() {
        health = Math.max(0, health - 1);
    }

    void degradeHealth() {
        health = Math.min(GossipLayout.MAX_HEALTH, health + 1);
    }

    /// Spreads our own record.
    void publish(NodeRecord newer) {
        self.record = newer;
        self.incarnation = 1;
        self.state = newer.content().leaving() ? MemberState.LEFT : MemberState.ALIVE;
        tree.changed(self.id);
        rumours.spreadRecord(self);
        rumourQueued.run();
    }

    /// Raises our incarnation, to announce that this node is alive.
    void raiseIncarnation(long nowNanos) {
        raiseAbove(self.incarnation, nowNanos);
    }

    /// Handles a record of this node that a peer has sent.
    void learn(NodeRecord record) {
        if (!record.equals(self.record)
                && record.replaces(self.record)
                && verifier.isGenuine(record)) {
            outbox.on(
                    new GossipEvent.OwnRecordOutrun(
                            record.sequence(), record.content().instance()));
        }
    }

    /// Refutes a claim about this node, unless the claim is outdated or correct.
    void apply(long sequence, MemberState state, int claimed, long nowNanos) {
        boolean refuted =
                state == MemberState.ALIVE
                        ? claimed <= self.incarnation
                        : claimed < self.incarnation;
        if (self.state == MemberState.LEFT || refuted || sequence != self.record.sequence()) {
            return;
        }
        if (state == MemberState.SUSPECT) {
            degradeHealth();
        }
        // ALIVE with a later incarnation dates from before this node restarted.
        raiseAbove(state == MemberState.ALIVE ? claimed - 1 : claimed, nowNanos);
    }

    private void raiseAbove(int claimed, long nowNanos) {
        self.incarnation = Math.min(GossipLayout.MAX_INCARNATION, claimed + 1);
        tree.changed(self.id);
        rumours.spreadState(self);
        rumourQueued.run();
        boolean recently =
                republished && nowNanos - republishedNanos < GossipLayout.REPUBLISH_INTERVAL;
        if (self.incarnation > GossipLayout.HIGH_INCARNATION && !recently) {
            republished = true;
            republishedNanos = nowNanos;
            outbox.on(
                    new GossipEvent.OwnRecordOutrun(
                            self.record.sequence(), self.record.content().instance()));
        }
    }
}
