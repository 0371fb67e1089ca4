// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import warren.cluster.network.NetworkCodec;
import warren.cluster.network.NetworkEntry;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeId;
import warren.cluster.node.WireReader;
import warren.cluster.node.WireWriter;

/// A parsed gossip datagram. Parsing checks only the form; [GossipSeal] checks the MAC.
///
/// ```
///  0                   1                   2                   3
///  0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1
/// +---------------+---------------+-------------------------------+
/// |  version = 1  |     type      |   secret it is sealed under … |
/// +---------------+---------------+-------------------------------+
/// |            … secret           |   sender's newest secret …    |
/// +-------------------------------+-------------------------------+
/// |            … newest           |  record of the sender, low 16 |
/// +-------------------------------+-------------------------------+
/// |   incarnation of the sender   |     number of the ping …      |
/// +-------------------------------+-------------------------------+
/// |       … number                |     body …                    |
/// +-------------------------------+-------------------------------+
/// |                       MAC (16 bytes) …                        |
/// +---------------------------------------------------------------+
/// ```
///
/// The bodies, by type:
///
/// ```
/// 1  PING             updates
/// 2  ACK              updates; echoes the ping number
/// 3  PING_REQUEST     node ID (10), updates
/// 4  GOSSIP           updates
/// 5  SYNC_ROOT        member hash (8), name hash (8)
/// 6  SYNC_BUCKETS     256 hashes (4 each)
/// 7  SYNC_ENTRIES     repeated: bucket (1), count (1), entries
/// 8  SYNC_WANT        node IDs
/// 9  NAME_BUCKETS     256 hashes (4 each)
/// 10 NAME_OFFERS      updates of kind 4
/// 11 NAME_WANT        repeated: node ID, page (1)
/// 12 NAME_PUSH        updates of kinds 2 and 5
/// 13 NETWORK_DIGEST   reply (1), 16 hashes (4 each)
/// 14 NETWORK_ENTRIES  network entries, see NetworkCodec
///
/// entry: node ID, sequence (8), record hash (4), state (1), incarnation (2)
/// ```
sealed interface GossipDatagram {
    /// The fields common to all datagrams are in the [Header].
    record Ping(List<GossipUpdate> updates) implements GossipDatagram {}

    record Ack(List<GossipUpdate> updates) implements GossipDatagram {}

    record PingRequest(NodeId target, List<GossipUpdate> updates) implements GossipDatagram {}

    record Updates(List<GossipUpdate> updates) implements GossipDatagram {}

    /// @param names the hash of all names
    record SyncRoot(long root, long names) implements GossipDatagram {}

    @SuppressWarnings("ArrayRecordComponent") // compared bucket by bucket, never as a record
    record SyncBuckets(int[] buckets) implements GossipDatagram {}

    record SyncEntries(List<Bucket> buckets) implements GossipDatagram {}

    record SyncWant(List<NodeId> ids) implements GossipDatagram {}

    @SuppressWarnings("ArrayRecordComponent") // compared bucket by bucket, never as a record
    record NameBuckets(int[] buckets) implements GossipDatagram {}

    /// The sender's page versions for every node in some buckets, including nodes without names.
    record NameOffers(List<GossipUpdate> offers) implements GossipDatagram {}

    record NameWant(List<PageId> pages) implements GossipDatagram {}

    /// New name pages for the receiver to forward. Their node's record may precede them, because
    /// that record may claim the addresses of the new names.
    record NamePush(List<GossipUpdate> updates) implements GossipDatagram {}

    @SuppressWarnings("ArrayRecordComponent") // compared bucket by bucket, never as a record
    record NetworkDigest(boolean reply, int[] buckets) implements GossipDatagram {}

    record NetworkEntries(List<NetworkEntry> entries) implements GossipDatagram {}

    /// A page of a node's names.
    record PageId(NodeId node, int page) {
        byte[] toBytes() {
            return new WireWriter(NodeId.LENGTH + 1).put(node).u8(page).toBytes();
        }
    }

    /// Why a body could not be parsed. Returned as a value and counted, never thrown.
    enum Malformed implements GossipDatagram {
        UNKNOWN_TYPE,
        BAD_BODY
    }

    /// The summaries of the nodes that the sender has in one bucket of its [SyncTree].
    record Bucket(int number, List<Entry> entries) {}

    /// The summary of one node in a bucket.
    ///
    /// @param tag a hash of the record, which distinguishes two records with the same
    ///     sequence number
    record Entry(NodeId id, long sequence, int tag, MemberState state, int incarnation) {}

    /// The header of every datagram.
    ///
    /// @param under the tag of the secret with which the datagram is sealed
    /// @param newest the tag of the sender's newest secret
    /// @param sequence the low 16 bits of the sequence number of the sender's record
    /// @param incarnation the sender's incarnation for that record
    record Header(
            int version,
            int type,
            int under,
            int newest,
            int sequence,
            int incarnation,
            int number) {
        static Header read(WireReader in) {
            return new Header(in.u8(), in.u8(), in.u32(), in.u32(), in.u16(), in.u16(), in.u32());
        }

        void write(WireWriter out) {
            out.u8(version)
                    .u8(type)
                    .u32(under)
                    .u32(newest)
                    .u16(sequence)
                    .u16(incarnation)
                    .u32(number);
        }
    }

    /// @param in the body, from its start to its end
    static GossipDatagram parse(int type, WireReader in, NodeId from) {
        GossipDatagram datagram =
                switch (type) {
                    case GossipLayout.PING -> new Ping(GossipUpdate.read(in, from));
                    case GossipLayout.ACK -> new Ack(GossipUpdate.read(in, from));
                    case GossipLayout.PING_REQUEST ->
                            new PingRequest(in.id(), GossipUpdate.read(in, from));
                    case GossipLayout.GOSSIP -> new Updates(GossipUpdate.read(in, from));
                    case GossipLayout.SYNC_ROOT -> new SyncRoot(in.u64(), in.u64());
                    case GossipLayout.SYNC_BUCKETS ->
                            new SyncBuckets(buckets(in, GossipLayout.BUCKETS));
                    case GossipLayout.SYNC_ENTRIES -> new SyncEntries(entries(in));
                    case GossipLayout.SYNC_WANT -> new SyncWant(ids(in));
                    case GossipLayout.NAME_BUCKETS ->
                            new NameBuckets(buckets(in, GossipLayout.BUCKETS));
                    case GossipLayout.NAME_OFFERS -> new NameOffers(GossipUpdate.read(in, from));
                    case GossipLayout.NAME_WANT -> new NameWant(pages(in));
                    case GossipLayout.NAME_PUSH -> new NamePush(GossipUpdate.read(in, from));
                    case GossipLayout.NETWORK_DIGEST ->
                            new NetworkDigest(
                                    in.u8() != 0, buckets(in, GossipLayout.NETWORK_BUCKETS));
                    case GossipLayout.NETWORK_ENTRIES -> new NetworkEntries(NetworkCodec.read(in));
                    default -> Malformed.UNKNOWN_TYPE;
                };
        return in.failed() ? Malformed.BAD_BODY : datagram;
    }

    /// Encodes a digest: one hash per bucket.
    static WireWriter digest(int[] buckets) {
        WireWriter out = new WireWriter(buckets.length * GossipLayout.BUCKET_LENGTH);
        Arrays.stream(buckets).forEach(out::u32);
        return out;
    }

    static void write(WireWriter out, Bucket bucket) {
        out.u8(bucket.number()).u8(bucket.entries().size());
        for (Entry entry : bucket.entries()) {
            out.put(entry.id()).u64(entry.sequence()).u32(entry.tag());
            out.u8(entry.state().code()).u16(entry.incarnation());
        }
    }

    private static List<PageId> pages(WireReader in) {
        List<PageId> pages = new ArrayList<>();
        while (in.remaining() > 0) {
            pages.add(new PageId(in.id(), in.u8()));
        }
        return pages;
    }

    private static int[] buckets(WireReader in, int count) {
        int[] buckets = new int[count];
        for (int i = 0; i < buckets.length; i++) {
            buckets[i] = in.u32();
        }
        return buckets;
    }

    private static List<Bucket> entries(WireReader in) {
        List<Bucket> buckets = new ArrayList<>();
        while (in.remaining() > 0) {
            int number = in.u8();
            int count = in.u8();
            List<Entry> entries = new ArrayList<>();
            for (int i = 0; i < count && !in.failed(); i++) {
                readEntry(in, entries);
            }
            buckets.add(new Bucket(number, entries));
        }
        return buckets;
    }

    private static void readEntry(WireReader in, List<Entry> entries) {
        NodeId id = in.id();
        long sequence = in.u64();
        int tag = in.u32();
        MemberState state = MemberState.of(in.u8());
        int incarnation = in.u16();
        if (!in.failed() && state != null) {
            entries.add(new Entry(id, sequence, tag, state, incarnation));
        }
    }

    private static List<NodeId> ids(WireReader in) {
        List<NodeId> ids = new ArrayList<>();
        while (in.remaining() > 0) {
            ids.add(in.id());
        }
        return ids;
    }
}
