// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.cluster.gossip.Gossip.Outbox;
import warren.cluster.node.ClusterId;
import warren.cluster.node.DroppedMember;
import warren.cluster.node.KnownNode;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.RecordJudge;
import warren.cluster.policy.WorkerPolicy;

/// The states of all other members, and the only place that changes them. Claims about this node go
/// to [OwnState]. Confined to the gossip loop.
///
/// A claim about a member names the sequence number of its record and an incarnation. The node
/// signs the record, and the node raises the incarnation; together they order claims.
/// The table shows the effect of a claim that is not older than what is known (`=`: of the same
/// incarnation, `>`: of a later one, or with a newer record):
///
/// | known     | ALIVE   | SUSPECT     | DEAD        | FORGOTTEN       | record that leaves |
/// |-----------|---------|-------------|-------------|-----------------|--------------------|
/// | ALIVE     | > later | = > SUSPECT | = > SUSPECT | = > SUSPECT     | LEFT               |
/// | SUSPECT   | > ALIVE | confirms    | confirms    | confirms        | LEFT               |
/// | DEAD      | > ALIVE | > SUSPECT   | > later     | = > FORGOTTEN   | LEFT               |
/// | FORGOTTEN | > ALIVE | > SUSPECT   | > SUSPECT   | > later         | LEFT               |
/// | LEFT      |         |             |             |                 |                    |
///
/// Each node declares others dead only for itself, when its own suspicion has run out. So neither a
/// hostile node nor a partitioned one can make others declare a node dead. A node is forgotten if
/// it was dead and a member removed it from the lists. A FORGOTTEN claim about a node that is not
/// dead here counts as one more suspicion, and the node becomes FORGOTTEN when the suspicion runs
/// out. A node has left if it signed a record that announces its departure; only a newer record of
/// its own brings it back.
///
/// Ephemeral nodes have two more rules. Other members raise the incarnation of a dead one whose
/// tunnel works ([#postponeExpiry]). And the first later SUSPECT or DEAD claim about a forgotten
/// one only starts a dispute ([MemberEntry#isDisputed]), because listing the node again would take
/// its former addresses from the containers that use them now.
final class MemberTable {
    /// How a record has reached this node.
    enum Origin {
        /// An update that other members may still lack, and that is therefore spread.
        RUMOUR,
        /// Another member's whole table, which is not spread.
        FULL_TABLE,
        /// This node's records file.
        DISK
    }

    /// Notified of changes to the table synchronously, during the call that makes the change.
    interface Watcher {
        /// There are rumours to spread.
        void rumourQueued();

        /// Whether an unknown node may be added.
        boolean admits(NodeId id);

        /// A node that was unknown has been added, and other members may lack it.
        void added(MemberEntry entry);

        /// A node is now alive that was unknown, dead or forgotten before, or that had left.
        void appeared(MemberEntry entry);

        /// A suspect is now alive.
        void refuted(MemberEntry entry);

        /// A node's record has replaced `previous`.
        void replaced(MemberEntry entry, NodeRecord previous);

        /// A node has died, or is dead and has a record that is new here.
        void died(MemberEntry entry);

        /// See [MemberEntry#isDisputed].
        void disputed(MemberEntry entry);
    }

    private final ClusterId cluster;
    private final RecordJudge verifier;
    private final Roster roster;
    private final DroppedMembers dropped;
    private final SyncTree tree;
    private final Rumours rumours;
    private final Outbox outbox;
    private final Watcher watcher;
    private final MemberEntry self;
    private final OwnState own;
    private final Suspects suspects;

    private boolean died;
    private long diedNanos;

    MemberTable(GossipContext context, OwnState own, RecordJudge verifier, Watcher watcher) {
        this.cluster = context.cluster();
        this.verifier = verifier;
        this.roster = context.roster();
        this.dropped = context.dropped();
        this.tree = context.tree();
        this.rumours = context.rumours();
        this.outbox = context.outbox();
        this.self = context.self();
        this.watcher = watcher;
        this.own = own;
        this.suspects = new Suspects(context, this::declareDead);
    }

    boolean isLeaving() {
        return self.state == MemberState.LEFT;
    }

    /// All suspects, in no order; the caller must not change the list.
    List<MemberEntry> suspects() {
        return suspects.all();
    }

    /// See [Suspects#extendCatchUp].
    void extendCatchUp(long nowNanos) {
        suspects.extendCatchUp(nowNanos);
    }

    /// Whether no node has been declared dead here lately.
    boolean hasNoRecentDeath(long nowNanos) {
        return !died || nowNanos - diedNanos >= GossipLayout.DEATH_HOLD_DOWN;
    }

    /// Applies a node's state and record.
    ///
    /// @param by the node that reports the state
    void learn(KnownNode node, NodeId by, Origin origin, long nowNanos) {
        NodeRecord record = node.record();
        if (record.id().equals(self.id)) {
            own.learn(record);
            own.apply(record.sequence(), node.state(), node.incarnation(), nowNanos);
            return;
        }
        MemberEntry entry = roster.get(record.id());
        // Tombstones are not learned from peers, or nodes would keep handing them back to each
        // other.
        if (entry == null && !(node.state().isListed() && watcher.admits(record.id()))) {
            return;
        }
        boolean taken = isAcceptable(entry, record);
        if (entry == null) {
            if (taken && !record.content().leaving() && makeRoom()) {
                add(node, by, origin, nowNanos);
            }
            return;
        }
        if (taken) {
            replace(entry, node, by, origin, nowNanos);
        } else {
            apply(entry, record.sequence(), node.state(), node.incarnation(), by, nowNanos);
        }
    }

    /// Restores a node from our own disk. A node that may be alive becomes an unheard suspect. Any
    /// other node keeps its state, so that dead nodes do not crowd live ones out of the ring.
    ///
    /// @param absentFor how long the node had been in its state; null if that is unknown
    void restore(KnownNode node, @Nullable Duration absentFor, long nowNanos) {
        NodeRecord record = node.record();
        if (node.state().isPresent()) {
            learn(KnownNode.unheard(record), self.id, Origin.DISK, nowNanos);
        } else if (!record.id().equals(self.id)
                && roster.get(record.id()) == null
                && watcher.admits(record.id())
                && verifier.isGenuine(record)
                && makeRoom()) {
            long assumedNanos = node.state().isListed() ? 0 : GossipLayout.ASSUMED_TOMBSTONE_AGE;
            long sinceNanos = nowNanos - (absentFor == null ? assumedNanos : absentFor.toNanos());
            MemberEntry entry =
                    new MemberEntry(record, node.state(), node.incarnation(), sinceNanos);
            if (node.state().isListed()) {
                insert(entry);
            } else {
                roster.add(entry);
                outbox.on(new GossipEvent.RecordChanged(record));
            }
        }
    }

    /// Whether the update's record is new here, by its sequence number and bytes. Does not parse or
    /// verify it.
    boolean hasNewRecord(GossipUpdate.Node node) {
        MemberEntry entry = node.about().equals(self.id) ? self : roster.get(node.about());
        if (entry == null) {
            return true;
        }
        int bySequence =
                Long.compareUnsigned(
                        NodeRecord.peekSequence(node.record()), entry.record.sequence());
        return bySequence > 0 || (bySequence == 0 && !entry.record.isMadeOf(node.record()));
    }

    /// Applies what a node says of another.
    ///
    /// @return whether the claim refers to a record that is needed here
    boolean apply(GossipUpdate.State claim, long nowNanos) {
        if (claim.about().equals(self.id)) {
            own.apply(claim.sequence(), claim.state(), claim.incarnation(), nowNanos);
            return claim.sequence() > self.record.sequence();
        }
        MemberEntry entry = roster.get(claim.about());
        if (entry == null) {
            return claim.state().isListed();
        }
        apply(entry, claim.sequence(), claim.state(), claim.incarnation(), claim.by(), nowNanos);
        return claim.sequence() > entry.record.sequence();
    }

    /// Applies an authenticated datagram from `entry` itself, whose record is the one known here.
    ///
    /// @return whether to send the node our view of its state, because its own view differs
    boolean heard(MemberEntry entry, int claimed, long nowNanos) {
        applyAlive(entry, claimed, nowNanos);
        return entry.state != MemberState.ALIVE || claimed < entry.incarnation;
    }

    /// Suspects a node after our own probe failed.
    void suspect(MemberEntry entry, long nowNanos) {
        suspect(entry, entry.incarnation, self.id, nowNanos);
    }

    private void apply(
            MemberEntry entry,
            long sequence,
            MemberState state,
            int claimed,
            NodeId by,
            long nowNanos) {
        if (sequence != entry.record.sequence() || entry.state == MemberState.LEFT) {
            return; // refers to an older record or one that has not arrived; LEFT is final
        }
        switch (state) {
            case ALIVE -> applyAlive(entry, claimed, nowNanos);
            case SUSPECT -> suspect(entry, claimed, by, nowNanos);
            case DEAD -> {
                if (entry.state != MemberState.DEAD) {
                    suspect(entry, claimed, by, nowNanos);
                } else if (claimed > entry.incarnation) {
                    diedAgain(entry, claimed, nowNanos);
                }
            }
            case FORGOTTEN -> applyForgotten(entry, claimed, by, nowNanos);
            case LEFT -> {
                // ignored: only the node's own signed record can announce that it left
            }
        }
    }

    /// Applies a later incarnation of a dead node. A permanent node was alive in between. For an
    /// ephemeral node, a member has probably postponed the expiry, which all others must learn.
    private void diedAgain(MemberEntry entry, int claimed, long nowNanos) {
        entry.incarnation = claimed;
        tree.changed(entry.id);
        restartDeadTime(entry, nowNanos);
        if (entry.record.isEphemeral()) {
            entry.keptByTunnel = true;
            spreadUnlessStorm(entry);
        }
    }

    private void restartDeadTime(MemberEntry entry, long nowNanos) {
        entry.sinceNanos = nowNanos;
        outbox.on(new GossipEvent.MemberChanged(entry.snapshot(cluster)));
    }

    /// Ends a dispute about a node whose tunnel has not answered. The node stays forgotten.
    void endDispute(MemberEntry entry) {
        entry.incarnation = entry.disputedIncarnation;
        spread(entry);
    }

    /// Lists an expired node as dead again, because its tunnel works.
    void relist(MemberEntry entry, long nowNanos) {
        entry.incarnation = Math.max(entry.incarnation, entry.disputedIncarnation);
        transition(entry, MemberState.DEAD, nowNanos);
    }

    /// Raises the incarnation of a dead ephemeral node whose tunnel still works. Every member then
    /// restarts the node's timeout. A member that has already forgotten the node starts a dispute,
    /// and that member's FORGOTTEN rumour is outdated. An older release lists the node again.
    void postponeExpiry(MemberEntry entry, long nowNanos) {
        if (entry.incarnation < GossipLayout.MAX_INCARNATION) {
            diedAgain(entry, entry.incarnation + 1, nowNanos);
        }
    }

    private void applyForgotten(MemberEntry entry, int claimed, NodeId by, long nowNanos) {
        if (entry.isPresent()) {
            suspect(entry, claimed, by, nowNanos);
            // An ephemeral node may have expired only on the far side of a partition.
            if (entry.suspicion != null
                    && claimed == entry.incarnation
                    && !entry.record.isEphemeral()) {
                entry.suspicion.forgotten = true;
            }
        } else if (claimed >= entry.incarnation) {
            entry.incarnation = claimed;
            markForgotten(entry, nowNanos);
        }
    }

    /// Removes a dead node from the lists, here and, by rumour, everywhere.
    ///
    /// @return false if it is not dead
    boolean markForgotten(MemberEntry entry, long nowNanos) {
        if (entry.state == MemberState.DEAD) {
            transition(entry, MemberState.FORGOTTEN, nowNanos);
            spread(entry);
        }
        return entry.state == MemberState.FORGOTTEN;
    }

    private void applyAlive(MemberEntry entry, int claimed, long nowNanos) {
        if (claimed > entry.incarnation && entry.state != MemberState.LEFT) {
            if (entry.isUnheard()) {
                suspects.extendCatchUp(nowNanos);
            }
            entry.incarnation = claimed;
            transition(entry, MemberState.ALIVE, nowNanos);
            spread(entry);
        }
    }

    private void suspect(MemberEntry entry, int claimed, NodeId by, long nowNanos) {
        boolean later = claimed > entry.incarnation;
        if (claimed < entry.incarnation) {
            return;
        }
        switch (entry.state) {
            case ALIVE -> startSuspicion(entry, claimed, by, nowNanos);
            case SUSPECT -> {
                if (later) {
                    startSuspicion(entry, claimed, by, nowNanos);
                } else if (suspects.confirm(entry, by, nowNanos)) {
                    spreadUnlessStorm(entry);
                }
            }
            case DEAD -> {
                if (later) {
                    startSuspicion(entry, claimed, by, nowNanos);
                }
            }
            case FORGOTTEN -> {
                if (later && entry.record.isEphemeral() && !entry.isDisputed()) {
                    entry.incarnation = claimed - 1;
                    entry.disputedIncarnation = claimed;
                    watcher.disputed(entry);
                } else if (later && claimed > entry.disputedIncarnation) {
                    startSuspicion(entry, claimed, by, nowNanos);
                }
            }
            case LEFT -> {
                // the node has left, so no answer is expected
            }
        }
    }

    private void startSuspicion(MemberEntry entry, int claimed, NodeId by, long nowNanos) {
        entry.incarnation = claimed;
        transition(entry, MemberState.SUSPECT, nowNanos);
        entry.sinceNanos = nowNanos;
        suspects.startTimeout(entry, nowNanos).accuse(by);
        spread(entry);
    }

    private void declareDead(MemberEntry entry, Suspicion suspicion, long nowNanos) {
        died = true;
        diedNanos = nowNanos;
        transition(entry, MemberState.DEAD, nowNanos);
        spreadUnlessStorm(entry);
        if (suspicion.forgotten) {
            markForgotten(entry, nowNanos);
        }
    }

    /// Whether the record is genuine, and either the first of its node or newer than the one held.
    /// Refuses another identity with the same node id, and with it the same node address.
    private boolean isAcceptable(@Nullable MemberEntry entry, NodeRecord record) {
        boolean isNew =
                entry == null
                        || (entry.record.identity().equals(record.identity())
                                && record.replaces(entry.record));
        return isNew
                && WorkerPolicy.acceptsRecord(record, entry == null ? null : entry.record)
                && verifier.isGenuine(record);
    }

    /// If the table is full, drops a departed node. So nodes that a hostile member forged, which
    /// never answer, cannot displace real ones.
    private boolean makeRoom() {
        if (roster.size() < verifier.most()) {
            return true;
        }
        MemberEntry departed = Tombstones.firstToDrop(roster.all());
        if (departed != null) {
            drop(departed);
        }
        return departed != null;
    }

    private void insert(MemberEntry entry) {
        dropped.remove(entry.id);
        roster.add(entry);
        tree.changed(entry.id);
        outbox.on(new GossipEvent.RecordChanged(entry.record));
        outbox.on(new GossipEvent.MemberChanged(entry.snapshot(cluster)));
        if (entry.state == MemberState.DEAD) {
            watcher.died(entry);
        }
    }

    private void add(KnownNode node, NodeId by, Origin origin, long nowNanos) {
        KnownNode tombstone = dropped.tombstoneFor(node);
        if (tombstone == null && origin != Origin.DISK && seemsToHaveExpired(node)) {
            tombstone = new KnownNode(node.record(), MemberState.FORGOTTEN, 0);
        }
        if (tombstone != null) {
            addTombstone(tombstone, node, by, nowNanos);
            return;
        }
        MemberState state = node.state();
        MemberEntry entry = new MemberEntry(node.record(), state, node.incarnation(), nowNanos);
        insert(entry);
        if (state == MemberState.ALIVE) {
            watcher.appeared(entry);
        }
        if (state == MemberState.SUSPECT) {
            Suspicion suspicion = suspects.startTimeout(entry, nowNanos);
            if (node.incarnation() > 0) {
                suspicion.accuse(by);
            }
        }
        if (origin == Origin.RUMOUR && node.incarnation() > 0) {
            spreadRecord(entry);
            watcher.added(entry);
        }
    }

    /// Whether an unknown node is ephemeral and not alive, and a running node claims some of its
    /// addresses. The node has then probably expired before this node joined.
    private boolean seemsToHaveExpired(KnownNode node) {
        return node.record().isEphemeral()
                && node.state() != MemberState.ALIVE
                && Stream.concat(Stream.of(self), roster.presentPeers().stream())
                        .filter(it -> WorkerPolicy.speaksForHealth(it.record, node.record()))
                        .anyMatch(it -> it.sharesAddressesWith(node.record()));
    }

    /// Adds a tombstone in place of the node that a peer has offered. If the peer sees the node
    /// alive, anti-entropy settles who is right.
    private void addTombstone(KnownNode tombstone, KnownNode offered, NodeId by, long nowNanos) {
        MemberEntry entry =
                new MemberEntry(
                        tombstone.record(), tombstone.state(), tombstone.incarnation(), nowNanos);
        insert(entry);
        if (offered.state() != MemberState.ALIVE) {
            suspect(entry, offered.incarnation(), by, nowNanos);
            if (!entry.isDisputed()) {
                spread(entry);
            }
        }
    }

    private void replace(
            MemberEntry entry, KnownNode node, NodeId by, Origin origin, long nowNanos) {
        NodeRecord previous = entry.record;
        entry.record = node.record();
        entry.incarnation = 0;
        entry.disputedIncarnation = 0;
        tree.changed(entry.id);
        outbox.on(new GossipEvent.RecordChanged(entry.record));
        if (entry.record.content().leaving()) {
            transition(entry, MemberState.LEFT, nowNanos);
        } else {
            // An expired node is listed again only once it is seen alive.
            // Any other node may have been forgotten again, after a restart.
            boolean stays = entry.hasExpired() || entry.state == node.state();
            if (!entry.state.isListed() && !stays) { // it has come back
                transition(entry, MemberState.SUSPECT, nowNanos);
                suspects.startTimeout(entry, nowNanos);
            }
            apply(entry, entry.record.sequence(), node.state(), node.incarnation(), by, nowNanos);
            if (entry.state == MemberState.DEAD) { // it was running when it signed the record
                restartDeadTime(entry, nowNanos);
                watcher.died(entry);
            }
        }
        if (origin == Origin.RUMOUR) {
            spreadRecord(entry);
        }
        watcher.replaced(entry, previous);
    }

    private void transition(MemberEntry entry, MemberState next, long nowNanos) {
        tree.changed(entry.id); // the incarnation may have changed even if the state has not
        MemberState last = entry.state;
        if (last == next) {
            return;
        }
        roster.setState(entry, next);
        entry.keptByTunnel &= next != MemberState.ALIVE;
        entry.sinceNanos = nowNanos;
        if (next != MemberState.SUSPECT) {
            suspects.remove(entry);
        }
        outbox.on(new GossipEvent.MemberChanged(entry.snapshot(cluster)));
        if (next == MemberState.ALIVE && last == MemberState.SUSPECT) {
            watcher.refuted(entry);
        } else if (next == MemberState.ALIVE) {
            watcher.appeared(entry);
        }
        if (next == MemberState.DEAD) {
            watcher.died(entry);
        }
    }

    /// Removes a node that is not present from the table.
    void drop(MemberEntry entry) {
        if (!entry.state.isListed()) {
            dropped.add(
                    new DroppedMember(
                            entry.id,
                            entry.record.sequence(),
                            entry.incarnation,
                            entry.hasExpired(),
                            entry.record.workerTerms()));
        }
        roster.remove(entry);
        rumours.drop(entry);
        entry.forgetKeys();
        tree.changed(entry.id);
        outbox.on(new GossipEvent.Forgotten(entry.id));
    }

    /// Removes a node that was evicted.
    void evict(NodeId id) {
        MemberEntry entry = roster.get(id);
        if (entry != null) {
            suspects.remove(entry);
            drop(entry);
        }
    }

    private void spread(MemberEntry entry) {
        rumours.spreadState(entry);
        watcher.rumourQueued();
    }

    /// Spreads a confirmed suspicion or a death, except during a rumour storm. When half of a
    /// cluster is cut off, only the first suspicion of each node is worth spreading, because every
    /// member then times the suspect out on its own.
    private void spreadUnlessStorm(MemberEntry entry) {
        if (Math.max(suspects.all().size(), rumours.size()) <= GossipLayout.STORM) {
            spread(entry);
        }
    }

    private void spreadRecord(MemberEntry entry) {
        rumours.spreadRecord(entry);
        watcher.rumourQueued();
    }
}
