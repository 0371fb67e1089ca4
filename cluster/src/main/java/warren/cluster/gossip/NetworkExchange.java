// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import warren.cluster.network.NetworkCodec;
import warren.cluster.network.NetworkEntry;
import warren.cluster.network.NetworkEntry.Definition;
import warren.cluster.network.NetworkTable;
import warren.cluster.node.LabelledHash;
import warren.cluster.node.WireReader;
import warren.cluster.node.WireWriter;
import warren.net.limit.CounterCeiling;
import warren.net.limit.TokenBucket;

/// Replicates the [NetworkTable]. Changes are flooded over the ring, and digests repair losses. A
/// node with an empty table starts no exchange, except to [#catchUp]. Confined to the gossip loop.
///
/// ```
/// A -> B  NETWORK_DIGEST   a hash for each bucket
/// A <- B  NETWORK_ENTRIES  B's entries in the buckets that differ
/// A <- B  NETWORK_DIGEST   marked as a reply, if any differ
/// A -> B  NETWORK_ENTRIES  A's entries in those buckets
/// ```
///
/// The agent catches up once after each start: before the CNI plugin decides that a name is not an
/// isolated network, before a change of the rules, and at the end of a join. If no peer replies
/// within 8 s, the agent uses its saved table. A node that has never saved a table refuses the
/// container.
final class NetworkExchange {
    /// How many peers a node that catches up asks at a time. Some may be down.
    private static final int CATCH_UP_PEERS = 3;

    private static final long MAX_CATCH_UP_PAUSE = 16 * GossipLayout.CATCH_UP_PAUSE;

    final NetworkMirror mirror;
    private final GossipContext context;

    /// The buckets that have matched a peer's reply since the start.
    private final BitSet confirmed = new BitSet();

    /// Limits how often workers can make this node ask an admin.
    private final TokenBucket questions = new TokenBucket(4, GossipLayout.SECOND / 2);

    private NetworkTable table = NetworkTable.EMPTY;
    private int @Nullable [] digest;
    private InstantSource clock = CounterCeiling.NO_CLOCK;

    NetworkExchange(GossipContext context) {
        this.context = context;
        this.mirror = new NetworkMirror(context, this);
    }

    NetworkTable table() {
        return table;
    }

    void useClock(InstantSource wallClock) {
        clock = wallClock;
    }

    /// Earlier releases saved entries with any version. Such a network is kept, with the lowest
    /// version that takes no subnet from another network, so that it undoes no removal elsewhere.
    /// Rules are kept as they are, because the clock may be wrong after a reboot.
    void restore(List<NetworkEntry> saved, long nowNanos) {
        merge(saved.stream().filter(it -> it.concernsRule() || isPlausible(it)).toList(), nowNanos);
        for (NetworkEntry entry : saved) {
            if (entry instanceof Definition it && !isPlausible(it)) {
                Definition owner = table.owner(it.subnet());
                long version = owner == null ? 1 : owner.version() + 1;
                merge(
                        List.of(new Definition(it.name(), version, it.subnet(), it.internal())),
                        nowNanos);
            }
        }
    }

    private boolean isPlausible(NetworkEntry entry) {
        return entry.version() <= CounterCeiling.ofMillis(clock);
    }

    /// Merges entries and forwards those that are new.
    ///
    /// @param from null if this node wrote them
    void onEntries(@Nullable MemberEntry from, List<NetworkEntry> entries, long nowNanos) {
        List<NetworkEntry> plausible =
                entries.stream().filter(entry -> from == null || isPlausible(entry)).toList();
        mirror.onEntries(plausible);
        List<NetworkEntry> newer = plausible.stream().filter(table::isNews).toList();
        if (newer.isEmpty()) {
            return;
        }
        merge(newer, nowNanos);
        List<byte[]> kept =
                newer.stream()
                        .filter(entry -> entry.equals(table.get(entry.key())))
                        .map(NetworkCodec::encode)
                        .toList();
        for (MemberEntry peer : neighbours()) {
            if (peer != from) {
                context.sender().push(peer, GossipLayout.NETWORK_ENTRIES, kept, nowNanos);
            }
        }
    }

    /// Sends our digest to a peer once for each new record of that peer, so that the peer catches
    /// up as soon as it joins or restarts.
    void heard(MemberEntry from, long nowNanos) {
        if (!table.isEmpty() && from.link().networksComparedAt != from.record.sequence()) {
            from.link().networksComparedAt = from.record.sequence();
            sendDigest(from, false, nowNanos);
        }
    }

    /// Repairs a peer's table now, instead of at the next periodic comparison.
    void compareWith(MemberEntry peer, long nowNanos) {
        sendDigest(peer, false, nowNanos);
    }

    /// Asks peers for their digests until [#isCurrent].
    ///
    /// @param preferred a peer that is known to be reachable and current, and is asked first; null
    ///     if there is none
    void catchUp(@Nullable MemberEntry preferred, long pause, long nowNanos) {
        if (!context.hasOtherAdmin()) {
            confirmed.set(0, GossipLayout.NETWORK_BUCKETS);
        }
        if (isCurrent()) {
            return;
        }

        List<MemberEntry> asked =
                preferred != null && pause < MAX_CATCH_UP_PAUSE
                        ? List.of(preferred)
                        : Roster.sample(CATCH_UP_PEERS, adminsToAsk(), null, context.random());
        for (MemberEntry peer : asked) {
            requestDigest(peer, digest(), nowNanos);
        }
        context.timers()
                .at(
                        nowNanos + pause,
                        (now, _) ->
                                catchUp(preferred, Math.min(2 * pause, MAX_CATCH_UP_PAUSE), now));
    }

    /// Makes a peer send its digest, and its entries in the buckets that differ from `held`.
    void requestDigest(MemberEntry peer, int[] held, long nowNanos) {
        int[] question = held.clone();
        question[0] ^= 1; // a peer does not answer a digest that equals its own
        sendDigest(peer, false, question, nowNanos);
    }

    void replace(NetworkTable copy) {
        table = copy;
        digest = null;
    }

    private Collection<MemberEntry> adminsToAsk() {
        Roster roster = context.roster();
        return roster.hasWorkers()
                ? roster.admins().stream().filter(it -> it.state.isListed()).toList()
                : neighbours();
    }

    /// Compares tables with an admin, if a worker has sent entries that are new here.
    void askAdmin(List<NetworkEntry> reported, long nowNanos) {
        if (reported.stream().anyMatch(table::isNews) && questions.take(nowNanos)) {
            MemberEntry admin = context.roster().anyAdmin(context.random());
            if (admin != null) {
                compareWith(admin, nowNanos);
            }
        }
    }

    boolean isCurrent() {
        return confirmed.cardinality() == GossipLayout.NETWORK_BUCKETS;
    }

    /// @param believed whether equal buckets prove that this node is up to date
    void onDigest(MemberEntry from, boolean reply, int[] theirs, boolean believed, long nowNanos) {
        if (reply && believed) {
            mirror.onDigest(theirs);
        }
        int[] mine = digest();
        for (int bucket = 0; reply && believed && bucket < mine.length; bucket++) {
            if (mine[bucket] == theirs[bucket]) {
                confirmed.set(bucket);
            }
        }
        if (Arrays.equals(mine, theirs)) {
            return;
        }
        if (!reply) {
            sendDigest(from, true, nowNanos);
        }
        List<byte[]> differing = new ArrayList<>();
        for (NetworkEntry entry : table.entries()) {
            if (mine[bucket(entry)] != theirs[bucket(entry)]) {
                differing.add(NetworkCodec.encode(entry));
            }
        }
        Collections.shuffle(differing, context.random()); // the budget may not cover them all
        context.sender().sendUpdates(from, GossipLayout.NETWORK_ENTRIES, differing, nowNanos);
    }

    private void merge(List<NetworkEntry> entries, long nowNanos) {
        if (table.isEmpty() && !entries.isEmpty()) {
            scheduleSync(nowNanos);
        }
        table = table.merge(entries);
        digest = null;
    }

    private void scheduleSync(long nowNanos) {
        context.timers()
                .at(
                        nowNanos + GossipLayout.SYNC_INTERVAL,
                        (now, _) -> {
                            Roster.sample(1, neighbours(), null, context.random())
                                    .forEach(peer -> sendDigest(peer, false, now));
                            scheduleSync(now);
                        });
    }

    /// The peers to send changes to.
    private Set<MemberEntry> neighbours() {
        Set<MemberEntry> peers = context.neighbours();
        // InitialSync decides which side starts the handshake with a peer that has not been heard.
        peers.removeIf(peer -> peer.isNew && peer.link().newest == 0);
        return peers;
    }

    private void sendDigest(MemberEntry to, boolean reply, long nowNanos) {
        sendDigest(to, reply, digest(), nowNanos);
    }

    private void sendDigest(MemberEntry to, boolean reply, int[] sums, long nowNanos) {
        WireWriter body = new WireWriter().u8(reply ? 1 : 0).put(GossipDatagram.digest(sums));
        context.sender().sendSync(to, GossipLayout.NETWORK_DIGEST, body, nowNanos);
    }

    private int[] digest() {
        int[] sums = digest;
        if (sums == null) {
            sums = digest(table);
            digest = sums;
        }
        return sums;
    }

    static int[] digest(NetworkTable table) {
        int[] sums = new int[GossipLayout.NETWORK_BUCKETS];
        for (NetworkEntry entry : table.entries()) {
            byte[] hash = LabelledHash.of(4, "warren network entry", NetworkCodec.encode(entry));
            sums[bucket(entry)] += new WireReader(hash).u32();
        }
        return sums;
    }

    private static int bucket(NetworkEntry entry) {
        return entry.key().chars().sum() % GossipLayout.NETWORK_BUCKETS;
    }
}
