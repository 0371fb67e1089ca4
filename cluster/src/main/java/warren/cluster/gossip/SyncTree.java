// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import warren.cluster.gossip.GossipDatagram.Bucket;
import warren.cluster.gossip.GossipDatagram.Entry;
import warren.cluster.node.MemberState;
import warren.cluster.node.NamePage;
import warren.cluster.node.NodeId;

/// A hash tree over the member table, so that two nodes find their differences with little traffic:
/// a root over 256 buckets, and the entries of each bucket. A bucket contains all ids that start
/// with one byte. Nodes that left or were forgotten are not included, because each node drops them
/// at a different time. A suspect node hashes like an alive node, because suspicion is short-lived.
/// A bucket is hashed again only after one of its nodes has changed. Confined to the gossip loop.
///
/// The hash is not cryptographic. A member that makes two sets collide only hides its own updates
/// from some nodes, which it could also do by not sending them.
final class SyncTree {
    private final Roster roster;
    private final MemberEntry self;
    private final long[] hashes = new long[GossipLayout.BUCKETS];
    private final BitSet stale = new BitSet(GossipLayout.BUCKETS);
    private long root;

    /// The bucket hashes of the name pages.
    private final long[] nameHashes = new long[GossipLayout.BUCKETS];

    private long nameRoot;

    SyncTree(Roster roster, MemberEntry self) {
        this.roster = roster;
        this.self = self;
        stale.set(0, GossipLayout.BUCKETS);
    }

    void changed(NodeId id) {
        stale.set(bucketOf(id));
    }

    long root() {
        refresh();
        return root;
    }

    /// The hash over the names of all nodes, by their pages' sequence numbers.
    long nameRoot() {
        refresh();
        return nameRoot;
    }

    /// The first 32 bits of each bucket's hash.
    int[] buckets() {
        refresh();
        return shortened(hashes);
    }

    int[] nameBuckets() {
        refresh();
        return shortened(nameHashes);
    }

    /// The numbers of the buckets whose hashes differ. The list starts at a random bucket, so that
    /// truncated replies do not always omit the same buckets.
    static List<Integer> differing(int[] mine, int[] theirs, RandomGenerator random) {
        int first = random.nextInt(mine.length);
        return IntStream.range(first, first + mine.length)
                .mapToObj(i -> i % mine.length)
                .filter(bucket -> mine[bucket] != theirs[bucket])
                .toList();
    }

    private static int[] shortened(long[] hashes) {
        int[] shortened = new int[hashes.length];
        for (int i = 0; i < shortened.length; i++) {
            shortened[i] = (int) (hashes[i] >>> 32);
        }
        return shortened;
    }

    /// The entries of one bucket, sorted by id, with this node's own at the end; as many as fit a
    /// message.
    Bucket bucket(int number) {
        List<MemberEntry> members = members(number);
        List<Entry> entries = new ArrayList<>(members.size());
        for (MemberEntry member : members) {
            if (entries.size() < GossipLayout.BUCKET_ENTRIES) {
                entries.add(entry(member));
            }
        }
        return new Bucket(number, entries);
    }

    /// The entry of a node, which may be this node; null if the node is unknown, has left or
    /// was forgotten.
    @Nullable MemberEntry get(NodeId id) {
        MemberEntry entry = id.equals(self.id) ? self : roster.get(id);
        return entry == null || !entry.state.isListed() ? null : entry;
    }

    static int bucketOf(NodeId id) {
        return id.high() >>> 8;
    }

    /// The nodes of one bucket, except nodes that left or were forgotten.
    List<MemberEntry> members(int number) {
        List<MemberEntry> members = new ArrayList<>();
        for (MemberEntry entry : roster.bucket(number)) {
            if (entry.state.isListed()) {
                members.add(entry);
            }
        }
        if (bucketOf(self.id) == number && self.state != MemberState.LEFT) {
            members.add(self);
        }
        return members;
    }

    private static Entry entry(MemberEntry member) {
        return new Entry(
                member.id,
                member.record.sequence(),
                member.record.tag(),
                member.state,
                member.incarnation);
    }

    private void refresh() {
        if (stale.isEmpty()) {
            return;
        }
        for (int i = stale.nextSetBit(0); i >= 0; i = stale.nextSetBit(i + 1)) {
            long sum = 0; // a sum, so that the order does not matter
            long names = 0;
            for (MemberEntry entry : members(i)) {
                sum += hash(entry);
                for (NamePage page : entry.names) {
                    names += hash(page);
                }
            }
            hashes[i] = sum;
            nameHashes[i] = names;
        }
        stale.clear();
        root = root(hashes);
        nameRoot = root(nameHashes);
    }

    private static long root(long[] hashes) {
        long hash = 0;
        for (long bucket : hashes) {
            hash = mix(hash, bucket);
        }
        return hash;
    }

    private static long hash(NamePage page) {
        long hash = mix(page.node().high(), page.node().low());
        return mix(mix(hash, page.number()), page.sequence());
    }

    private static long hash(MemberEntry entry) {
        long hash = mix(entry.id.high(), entry.id.low());
        hash = mix(hash, entry.record.sequence());
        hash = mix(hash, entry.record.tag());
        return mix(hash, 2L * entry.incarnation + (entry.state == MemberState.DEAD ? 1 : 0));
    }

    /// Mixes `next` into `hash` with the finaliser of splitmix64 (Steele, Lea and Flood, 2014).
    private static long mix(long hash, long next) {
        long z = hash * 31 + next + 0x9e3779b97f4a7c15L;
        z = (z ^ (z >>> 30)) * 0xbf58476d1ce4e5b9L;
        z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
        return z ^ (z >>> 31);
    }
}
