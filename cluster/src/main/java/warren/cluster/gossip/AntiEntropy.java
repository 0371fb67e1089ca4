// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import warren.cluster.gossip.GossipDatagram.Bucket;
import warren.cluster.gossip.GossipDatagram.Entry;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeId;
import warren.cluster.node.WireWriter;

/// Finds and repairs what rumours missed: every ten seconds a node compares what it knows with one
/// other node. Confined to the gossip loop.
///
/// ```
/// A -> B  SYNC_ROOT      the root hash of A's member table
/// A <- B  SYNC_BUCKETS   B's root differs: its 256 bucket hashes
/// A -> B  SYNC_ENTRIES   A's entries in the buckets that differ, summarised
/// A <- B  GOSSIP         records and states that A lacks or has in an older version
/// A <- B  SYNC_WANT      the ids of those that B lacks or has in an older version
/// A -> B  GOSSIP         the requested records
/// ```
final class AntiEntropy {
    /// The result of a comparison.
    ///
    /// @param nodes the nodes whose records the peer needs
    /// @param wanted the nodes whose records this node needs
    /// @param states states that the other node should learn
    record Differences(Deque<NodeId> nodes, List<NodeId> wanted, List<byte[]> states) {
        Differences() {
            this(new ArrayDeque<>(), new ArrayList<>(), new ArrayList<>());
        }
    }

    private final MemberEntry self;
    private final Roster roster;
    private final SyncTree tree;
    private final MemberTable table;
    private final GossipSender sender;
    private final Timers timers;
    private final RandomGenerator random;
    private final RollCalls rollCalls;
    private final Referrals referrals;
    private final MemberTable.Watcher watcher;
    private long nextNanos;

    /// @param watcher decides whether an unknown node may be added
    AntiEntropy(
            GossipContext context,
            MemberTable table,
            RollCalls rollCalls,
            Referrals referrals,
            MemberTable.Watcher watcher) {
        this.self = context.self();
        this.roster = context.roster();
        this.tree = context.tree();
        this.table = table;
        this.sender = context.sender();
        this.timers = context.timers();
        this.random = context.random();
        this.rollCalls = rollCalls;
        this.referrals = referrals;
        this.watcher = watcher;
    }

    void start(long nowNanos) {
        schedule(nowNanos + random.nextLong(GossipLayout.SYNC_INTERVAL));
    }

    /// Starts an anti-entropy exchange with `entry` now.
    void syncWith(MemberEntry entry, long nowNanos) {
        sendRoots(entry, tree.nameRoot(), nowNanos);
    }

    /// Starts an anti-entropy exchange that makes the peer send its name bucket hashes even if they
    /// equal ours. A peer does not answer a root hash that equals its own, so this method sends our
    /// name root inverted.
    void requestNameBuckets(MemberEntry entry, long nowNanos) {
        sendRoots(entry, ~tree.nameRoot(), nowNanos);
    }

    private void sendRoots(MemberEntry entry, long nameRoot, long nowNanos) {
        WireWriter body = new WireWriter(16).u64(tree.root()).u64(nameRoot);
        sender.sendSync(entry, GossipLayout.SYNC_ROOT, body, nowNanos);
    }

    void onRoot(MemberEntry from, long root, long nowNanos) {
        if (root != tree.root()) {
            WireWriter body = GossipDatagram.digest(tree.buckets());
            sender.sendSync(from, GossipLayout.SYNC_BUCKETS, body, nowNanos);
        }
    }

    void onBuckets(MemberEntry from, int[] theirs, long nowNanos) {
        WireWriter body = new WireWriter();
        int sent = 0;
        for (int number : SyncTree.differing(tree.buckets(), theirs, random)) {
            WireWriter one = new WireWriter();
            GossipDatagram.write(one, tree.bucket(number));
            if (body.length() + one.length() > GossipSender.ROOM) {
                sender.sendSync(from, GossipLayout.SYNC_ENTRIES, body, nowNanos);
                sent++;
                body = new WireWriter();
            }
            body.put(one);
            if (sent == GossipLayout.SYNC_DATAGRAMS) {
                break;
            }
        }
        if (body.length() > 0) {
            sender.sendSync(from, GossipLayout.SYNC_ENTRIES, body, nowNanos);
            resyncSoon(nowNanos);
        }
    }

    /// Brings the next exchange forward, because the current exchange found differences.
    void resyncSoon(long nowNanos) {
        schedule(nowNanos + GossipLayout.RESYNC_DELAY + random.nextLong(GossipLayout.RESYNC_DELAY));
    }

    void onEntries(MemberEntry from, List<Bucket> buckets, long nowNanos) {
        Differences found = new Differences();
        compare(from, buckets, found, nowNanos);
        List<byte[]> updates = new ArrayList<>(found.states);
        updates.addAll(records(found.nodes));
        sender.sendUpdates(from, updates, nowNanos);
        want(from, found.wanted, nowNanos);
    }

    /// Compares another node's buckets with ours, applies its states and notes the differences.
    void compare(MemberEntry from, List<Bucket> buckets, Differences found, long nowNanos) {
        List<Entry> conflicting = new ArrayList<>();
        for (Bucket bucket : buckets) {
            Set<NodeId> listed = new HashSet<>();
            for (Entry theirs : bucket.entries()) {
                listed.add(theirs.id());
                if (!compare(from, theirs, found, nowNanos)) {
                    conflicting.add(theirs);
                }
            }
            for (Entry mine : tree.bucket(bucket.number()).entries()) {
                if (!listed.contains(mine.id())) {
                    found.nodes.add(mine.id());
                }
            }
        }
        if (conflicting.size() >= GossipLayout.ROLL_CALL_AT
                && conflicting.size() > table.suspects().size()
                && table.hasNoRecentDeath(nowNanos) // a partition that has just begun looks similar
                && rollCalls.call(nowNanos)) {
            return; // a partition has healed: every node refutes for itself
        }
        for (Entry theirs : conflicting) {
            mergeState(from, theirs, found, nowNanos);
        }
    }

    void onWant(MemberEntry from, List<NodeId> ids, long nowNanos) {
        sender.sendUpdates(from, records(ids), nowNanos);
    }

    /// Asks `from` for the records of nodes it mentioned.
    void want(MemberEntry from, List<NodeId> ids, long nowNanos) {
        List<byte[]> wanted = ids.stream().map(NodeId::toBytes).toList();
        sender.sendUpdates(from, GossipLayout.SYNC_WANT, wanted, nowNanos);
    }

    /// The state and record of each known node. A record may say that the node leaves.
    private List<byte[]> records(Collection<NodeId> ids) {
        return ids.stream()
                .map(this::entry)
                .filter(Objects::nonNull)
                .map(GossipUpdate::node)
                .toList();
    }

    /// The entry of any node in any state, this one included.
    private @Nullable MemberEntry entry(NodeId id) {
        return id.equals(self.id) ? self : roster.get(id);
    }

    /// @return false if one side sees the node dead and the other alive
    private boolean compare(MemberEntry from, Entry theirs, Differences found, long nowNanos) {
        NodeId id = theirs.id();
        MemberEntry known = roster.get(id);
        if (known != null && known.state == MemberState.FORGOTTEN) {
            return compareForgotten(from, known, theirs, found, nowNanos);
        }
        if (known != null && known.state == MemberState.LEFT) {
            if (theirs.sequence() <= known.record.sequence()) {
                found.nodes.add(id);
            } else {
                found.wanted.add(id);
            }
            return true;
        }
        MemberEntry mine = tree.get(id);
        if (mine == null) {
            if (watcher.admits(id)) {
                found.wanted.add(id);
            }
            return true;
        }
        int bySequence = Long.compareUnsigned(mine.record.sequence(), theirs.sequence());
        if (bySequence == 0 && mine.record.tag() == theirs.tag()) {
            if (mine.incarnation == theirs.incarnation()) {
                if (isOneOfEach(mine, theirs, MemberState.DEAD, MemberState.ALIVE)) {
                    return false;
                }
                if (isOneOfEach(mine, theirs, MemberState.DEAD, MemberState.SUSPECT)) {
                    return true; // the suspecting side's own timeout will settle this
                }
            }
            mergeState(from, theirs, found, nowNanos);
            return true;
        }
        if (bySequence >= 0) {
            found.nodes.add(id);
        }
        if (bySequence <= 0) {
            found.wanted.add(id);
        }
        return true;
    }

    /// Handles a node that the peer still lists but that is FORGOTTEN here. We tell the peer that
    /// the node is forgotten, unless the peer's entry shows that the node has come back.
    ///
    /// @return false if the peer sees the node alive, as after a partition
    private boolean compareForgotten(
            MemberEntry from, MemberEntry known, Entry theirs, Differences found, long nowNanos) {
        int bySequence = Long.compareUnsigned(known.record.sequence(), theirs.sequence());
        if (bySequence == 0 && known.record.tag() == theirs.tag()) {
            if (theirs.state() == MemberState.ALIVE && theirs.incarnation() == known.incarnation) {
                return false;
            }
            mergeState(from, theirs, found, nowNanos);
        } else if (bySequence > 0) {
            found.nodes.add(known.id);
        } else {
            found.wanted.add(known.id);
        }
        return true;
    }

    private static boolean isOneOfEach(
            MemberEntry mine, Entry theirs, MemberState one, MemberState other) {
        return (mine.state == one && theirs.state() == other)
                || (mine.state == other && theirs.state() == one);
    }

    /// Applies the peer's view of a node for which both sides have the same record. If our view is
    /// newer, adds it to the states to send back.
    private void mergeState(MemberEntry from, Entry theirs, Differences found, long nowNanos) {
        applyState(from, theirs, nowNanos);
        MemberEntry mine = entry(theirs.id());
        if (mine != null && isNewer(mine, theirs)) {
            found.states.add(GossipUpdate.state(mine, self.id));
        }
    }

    private void applyState(MemberEntry from, Entry theirs, long nowNanos) {
        var report =
                new GossipUpdate.State(
                        theirs.id(),
                        theirs.state(),
                        theirs.sequence(),
                        theirs.incarnation(),
                        from.id);
        if (referrals.filter(from, report, nowNanos) != null) {
            table.apply(report, nowNanos);
        }
    }

    /// Whether the peer should learn our view of a node: we know a later incarnation, or the
    /// incarnations are equal and only we consider the node dead or forgotten.
    private static boolean isNewer(MemberEntry mine, Entry theirs) {
        return mine.incarnation != theirs.incarnation()
                ? mine.incarnation > theirs.incarnation()
                : mine.state.hasDied() && mine.state != theirs.state();
    }

    private void schedule(long atNanos) {
        nextNanos = atNanos;
        timers.at(atNanos, (now, _) -> tick(now));
    }

    private void tick(long nowNanos) {
        if (nextNanos - nowNanos > 0 || table.isLeaving()) {
            return; // postponed, or leaving
        }
        long jitter = random.nextLong(GossipLayout.SYNC_INTERVAL / 5);
        schedule(nowNanos + GossipLayout.SYNC_INTERVAL - jitter / 2);
        MemberEntry peer = choosePeer();
        if (peer != null) {
            syncWith(peer, nowNanos);
        }
    }

    /// Usually a peer of the ring, which already has a WireGuard session; sometimes any node.
    private @Nullable MemberEntry choosePeer() {
        List<MemberEntry> ring = new ArrayList<>(roster.ring());
        ring.removeIf(entry -> entry.state != MemberState.ALIVE);
        return random.nextInt(4) == 0 || ring.isEmpty()
                ? roster.any(MemberState.ALIVE, random)
                : ring.get(random.nextInt(ring.size()));
    }
}
