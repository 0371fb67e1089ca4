// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeId;

/// All other nodes, and the ring among those present. Sorted by id, with a hash table of four bytes
/// a slot for lookups, so that thousands of rosters fit into one simulation. Confined to the gossip
/// loop.
final class Roster {
    private static final int TRIES = 16;

    private final NodeId self;

    /// Sorted by id.
    private final List<MemberEntry> entries = new ArrayList<>();

    /// The alive and suspect nodes, sorted by id: the circle from which ring peers are chosen.
    private final List<MemberEntry> present = new ArrayList<>();

    /// The entries by id, as a hash table with linear probing. The length is a power of two, and at
    /// most two thirds of the slots are in use.
    private @Nullable MemberEntry[] table = new @Nullable MemberEntry[16];

    /// The number of nodes in each state, by its code.
    private final int[] counts = new int[MemberState.values().length + 1];

    private @Nullable List<MemberEntry> ring;
    private @Nullable List<MemberEntry> adminRing;
    private @Nullable List<MemberEntry> admins;

    /// A node's role never changes.
    private int workers;

    Roster(NodeId self) {
        this.self = self;
    }

    @Nullable MemberEntry get(NodeId id) {
        return table[slot(id)];
    }

    void add(MemberEntry entry) {
        if (3 * (entries.size() + 1) > 2 * table.length) {
            grow();
        }
        table[slot(entry.id)] = entry;
        insert(entries, entry);
        if (entry.isPresent()) {
            insert(present, entry);
        }
        counts[entry.state.code()]++;
        workers += entry.record.isWorker() ? 1 : 0;
        admins = null;
        forgetRings();
    }

    void remove(MemberEntry entry) {
        entries.remove(firstFrom(entries, entry.id));
        if (entry.isPresent()) {
            present.remove(firstFrom(present, entry.id));
        }
        counts[entry.state.code()]--;
        Arrays.fill(table, null);
        for (MemberEntry left : entries) { // once per departed node
            table[slot(left.id)] = left;
        }
        workers -= entry.record.isWorker() ? 1 : 0;
        admins = null;
        forgetRings();
    }

    /// Sets the state of an entry; no other method may.
    void setState(MemberEntry entry, MemberState next) {
        boolean wasPresent = entry.isPresent();
        counts[entry.state.code()]--;
        entry.state = next;
        counts[next.code()]++;
        if (entry.isPresent() != wasPresent) {
            forgetRings();
            if (wasPresent) {
                present.remove(firstFrom(present, entry.id));
            } else {
                insert(present, entry);
            }
        }
    }

    /// Sorted by id.
    List<MemberEntry> all() {
        return entries;
    }

    int size() {
        return entries.size();
    }

    /// The nodes whose id starts with this byte.
    List<MemberEntry> bucket(int first) {
        int from = firstFrom(entries, new NodeId(first << 8, 0));
        int to =
                first == 0xff
                        ? entries.size()
                        : firstFrom(entries, new NodeId((first + 1) << 8, 0));
        return entries.subList(from, to);
    }

    /// The number of nodes that may be alive, this one included.
    int present() {
        return 1 + present.size();
    }

    /// The other nodes that may be alive; the caller must not change the list.
    List<MemberEntry> presentPeers() {
        return present;
    }

    int count(MemberState state) {
        return counts[state.code()];
    }

    List<MemberEntry> ring() {
        List<MemberEntry> peers = ring;
        if (peers == null) {
            peers = computeRing(present);
            ring = peers;
        }
        return peers;
    }

    boolean hasWorkers() {
        return workers > 0;
    }

    int adminCount() {
        return entries.size() - workers;
    }

    /// The other admins, in any state.
    List<MemberEntry> admins() {
        List<MemberEntry> all = admins;
        if (all == null) {
            all = entries.stream().filter(it -> !it.record.isWorker()).toList();
            admins = all;
        }
        return all;
    }

    /// For an admin: its peers on a ring of admins alone. Empty in a cluster without workers, where
    /// [#ring] is that ring.
    List<MemberEntry> adminRing() {
        if (!hasWorkers()) {
            return List.of();
        }
        List<MemberEntry> peers = adminRing;
        if (peers == null) {
            peers = computeRing(admins().stream().filter(MemberEntry::isPresent).toList());
            adminRing = peers;
        }
        return peers;
    }

    /// A random admin, an alive one if possible; null if every other admin has left.
    @Nullable MemberEntry anyAdmin(RandomGenerator random) {
        MemberEntry alive = anyAdmin(it -> it == MemberState.ALIVE, random);
        return alive != null ? alive : anyAdmin(it -> it != MemberState.LEFT, random);
    }

    @Nullable MemberEntry anyAdmin(Predicate<MemberState> states, RandomGenerator random) {
        List<MemberEntry> matching = admins().stream().filter(it -> states.test(it.state)).toList();
        return matching.isEmpty() ? null : matching.get(random.nextInt(matching.size()));
    }

    /// The ring peers to which this node forwards a broadcast from `origin`. If all nodes agree on
    /// who is present, each receives it exactly once.
    List<MemberEntry> children(NodeId origin) {
        int n = present();
        List<Integer> offsets = Ring.offsets(n);
        int root = position(origin);
        int own = Math.floorMod(position(self) - root, n);
        return ring().stream()
                .filter(
                        peer ->
                                Ring.parent(Math.floorMod(position(peer.id) - root, n), n, offsets)
                                        == own)
                .toList();
    }

    /// The position on the circle, which includes this node.
    private int position(NodeId id) {
        return firstFrom(present, id) + (self.compareTo(id) < 0 ? 1 : 0);
    }

    /// Up to `count` different random entries of `from`, without `excluded`.
    static List<MemberEntry> sample(
            int count,
            Collection<MemberEntry> from,
            @Nullable MemberEntry excluded,
            RandomGenerator random) {
        List<MemberEntry> left = new ArrayList<>(from);
        left.remove(excluded);
        List<MemberEntry> chosen = new ArrayList<>(count);
        while (chosen.size() < count && !left.isEmpty()) {
            int at = random.nextInt(left.size());
            chosen.add(left.get(at));
            left.set(at, left.getLast());
            left.removeLast();
        }
        return chosen;
    }

    /// A random node in `state`; null if there is none.
    @Nullable MemberEntry any(MemberState state, RandomGenerator random) {
        if (count(state) == 0) {
            return null;
        }
        for (int i = 0; i < TRIES; i++) {
            MemberEntry entry = entries.get(random.nextInt(entries.size()));
            if (entry.state == state) {
                return entry;
            }
        }
        List<MemberEntry> matching = entries.stream().filter(it -> it.state == state).toList();
        return matching.get(random.nextInt(matching.size()));
    }

    private void forgetRings() {
        ring = null;
        adminRing = null;
    }

    private List<MemberEntry> computeRing(List<MemberEntry> circle) {
        int at = firstFrom(circle, self);
        List<MemberEntry> peers = new ArrayList<>();
        for (int offset : Ring.offsets(circle.size() + 1)) {
            // `circle` omits this node, so each later node has the index `position - 1`.
            int position = Math.floorMod(at + offset, circle.size() + 1);
            peers.add(circle.get(position < at ? position : position - 1));
        }
        return Collections.unmodifiableList(peers);
    }

    private static void insert(List<MemberEntry> into, MemberEntry entry) {
        boolean last = into.isEmpty() || into.getLast().id.compareTo(entry.id) < 0;
        into.add(last ? into.size() : firstFrom(into, entry.id), entry);
    }

    /// The index of the first entry whose id is not before `id`.
    private static int firstFrom(List<MemberEntry> sorted, NodeId id) {
        int low = 0;
        int high = sorted.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (sorted.get(middle).id.compareTo(id) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /// The slot of `id`, or the free one where it belongs.
    private int slot(NodeId id) {
        int mask = table.length - 1;
        int at = (int) (id.low() ^ (id.low() >>> 32)) & mask;
        for (MemberEntry entry = table[at]; entry != null; entry = table[at]) {
            if (entry.id.equals(id)) {
                return at;
            }
            at = (at + 1) & mask;
        }
        return at;
    }

    private void grow() {
        @Nullable MemberEntry[] old = table;
        table = new @Nullable MemberEntry[2 * old.length];
        for (MemberEntry entry : old) {
            if (entry != null) {
                table[slot(entry.id)] = entry;
            }
        }
    }
}
