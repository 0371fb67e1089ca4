// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import warren.cluster.node.NodeId;

/// The constants of the gossip protocol. [GossipDatagram] shows the datagram layouts. The type
/// codes of messages and updates are part of the protocol: append only.
final class GossipLayout {
    // Specification

    static final int VERSION = 1;

    static final int PING = 1;
    static final int ACK = 2;
    static final int PING_REQUEST = 3;
    static final int GOSSIP = 4;
    static final int SYNC_ROOT = 5;
    static final int SYNC_BUCKETS = 6;
    static final int SYNC_ENTRIES = 7;
    static final int SYNC_WANT = 8;
    static final int NAME_BUCKETS = 9;
    static final int NAME_OFFERS = 10;
    static final int NAME_WANT = 11;
    static final int NAME_PUSH = 12;
    static final int NETWORK_DIGEST = 13;
    static final int NETWORK_ENTRIES = 14;

    static final int UPDATE_STATE = 1;
    static final int UPDATE_NODE = 2;
    static final int UPDATE_ROLL_CALL = 3;
    static final int UPDATE_OFFER = 4;
    static final int UPDATE_PAGE = 5;

    /// Version, type, two secret tags, the sender's record sequence number and incarnation (two
    /// bytes each), and the ping number.
    static final int HEADER_LENGTH = 1 + 1 + 4 + 4 + 4 + 4;

    static final int MAC_LENGTH = 16;

    /// Kind and length before each update.
    static final int UPDATE_HEADER_LENGTH = 1 + 2;

    /// The most bytes that precede the record in a node update: node id, state and incarnation.
    static final int NODE_OVERHEAD = NodeId.LENGTH + 1 + 3;

    /// 16 bits, the size of the header's field.
    static final int MAX_INCARNATION = 0xffff;

    static final int BUCKETS = 256;
    static final int NETWORK_BUCKETS = 16;

    /// The bytes per bucket hash: few enough for the hashes of all buckets to fit one datagram.
    static final int BUCKET_LENGTH = 4;

    /// Node id, sequence number, record tag, state, incarnation.
    static final int ENTRY_LENGTH = NodeId.LENGTH + 8 + 4 + 1 + 2;

    /// The most entries sent for one bucket: as many as fit a datagram along with the header, the
    /// MAC, and two bytes for the bucket number and entry count.
    static final int BUCKET_ENTRIES =
            (Gossip.MAX_DATAGRAM - HEADER_LENGTH - MAC_LENGTH - 2) / ENTRY_LENGTH;

    // Implementation constants

    static final long MILLISECOND = 1_000_000L;
    static final long SECOND = 1000 * MILLISECOND;

    static final long PROBE_INTERVAL = SECOND;

    /// Allows several round trips on a poor WAN.
    static final long DIRECT_TIMEOUT = 500 * MILLISECOND;

    /// A ring peer pings us once per round of its probes. If its ping is this much overdue, we
    /// probe the peer out of turn.
    static final long OVERDUE = SECOND;

    static final long PROBE_TIMEOUT = SECOND;

    /// An ACK that takes longer than this is ignored for the peer's allowance, which bounds how
    /// late the crash of a slow peer is noticed: by up to 32 s.
    static final long MAX_ROUND_TRIP = 8 * SECOND;

    /// How many pings are remembered so that their ACKs can be timed, even after the timeout.
    static final int TIMED_PINGS = 32;

    /// At 5% loss, all three fail 0.6% of the time.
    static final int INDIRECT_PROBES = 3;

    /// Few enough that every WireGuard session of the ring is used well before it expires.
    static final int RING_PEERS = 12;

    /// The probe interval and timeout are multiplied by one plus the local health, so a struggling
    /// node suspects others more slowly.
    static final int MAX_HEALTH = 8;

    /// The timeout of a fully confirmed suspicion, in a cluster of up to ten nodes. Each tenfold
    /// increase in cluster size adds [#SUSPICION_STEP]. It allows a refutation and a second
    /// handshake.
    static final long SUSPICION_MIN = 4 * SECOND;

    static final long SUSPICION_STEP = SECOND;

    /// The factor by which a suspicion lasts longer while only one node suspects.
    static final double UNCONFIRMED_FACTOR = 1.5;

    static final int CONFIRMATIONS = 3;
    static final long EXPIRY_INTERVAL = 100 * MILLISECOND;

    static final long GOSSIP_INTERVAL = 200 * MILLISECOND;
    static final long GOSSIP_DELAY = 20 * MILLISECOND;
    static final int GOSSIP_FANOUT = 3;

    /// A rumour is sent this many times for each power of ten in the size of the cluster.
    static final int RETRANSMIT = 4;

    /// With only four transmissions, one join in ten was missed.
    static final int RETRANSMIT_MIN = 8;

    /// The threshold for a rumour storm: more rumours than fit into a datagram.
    static final int STORM = 64;

    static final int STORM_RETRANSMIT = 6;

    /// Caps the traffic of a storm at 44 KB/s. Anti-entropy repairs what a node then misses.
    static final int STORM_FANOUT = 8;

    /// When its incarnation exceeds this value, a node signs a new record, which resets the
    /// incarnation to 1.
    static final int HIGH_INCARNATION = MAX_INCARNATION / 2;

    /// The least time between two such records, because peers can drive the incarnation up.
    static final long REPUBLISH_INTERVAL = SECOND;

    /// If another node sees this many nodes alive that are dead here, this node starts a roll call.
    static final int ROLL_CALL_AT = 4;

    /// For this long after a death, we do not conclude that a partition has ended. When half of the
    /// cluster is cut off, each node declares the unreachable nodes dead at different times, so
    /// views differ just as they do after a partition.
    static final long DEATH_HOLD_DOWN = 5 * SECOND;

    /// A roll call costs 16 bytes per member.
    static final long ROLL_CALL_INTERVAL = 60 * SECOND;

    /// The most nodes from one join exchange that are spread as rumours. A longer list is taken to
    /// be a full member table, and is not spread.
    static final int MAX_RUMOURED_NODES = 16;

    /// The delay between a node's new record and our first ping: the owner must install the peer
    /// first.
    static final long INITIAL_SYNC_DELAY = 300 * MILLISECOND;

    static final long SECOND_SYNC_DELAY = 500 * MILLISECOND;

    /// For this long, our own failed probes do not make a new node suspect: WireGuard may be
    /// retrying its handshake.
    static final long GRACE = 6 * SECOND;

    static final long SYNC_INTERVAL = 10 * SECOND;
    static final long RESYNC_DELAY = SECOND;
    static final int SYNC_DATAGRAMS = 16;

    /// The burst size of the token buckets for sync datagrams and for pushes to one peer. They
    /// bound amplification, and the traffic under churn.
    static final int BUDGET = 64;

    static final long BUDGET_INTERVAL = 50 * MILLISECOND;

    /// The burst size of the token bucket that limits signature verifications for one peer's
    /// updates. The bucket gains one token per [#VERIFICATION_INTERVAL].
    static final int VERIFICATIONS = 1024;

    /// One peer can thus use at most 2.5% of a core.
    static final long VERIFICATION_INTERVAL = 20 * MILLISECOND;

    /// How many changes of its own names a node signs without delay.
    static final int NAMES_BURST = 16;

    /// After a burst, a node signs once per interval. The interval grows with the cluster, because
    /// every node verifies every page.
    static final long NAMES_INTERVAL_PER_NODE = 10 * MILLISECOND;

    static final long NAMES_INTERVAL_MIN = 100 * MILLISECOND;
    static final long NAMES_INTERVAL_MAX = SECOND;

    /// The first pause between a starting node's comparisons of names. It doubles each time.
    static final long CATCH_UP_PAUSE = 100 * MILLISECOND;

    /// When a starting node stops waiting for its peers' names. Allows for one lost handshake.
    static final long CATCH_UP_TIMEOUT = 8 * SECOND;

    /// How long we wait for a page before we ask the next node that offers it.
    static final long PAGE_TIMEOUT = 500 * MILLISECOND;

    /// How many pages we wait for at once.
    static final int MAX_PENDING_PAGES = 4096;

    /// The most name pages stored for all nodes together: about 16 MiB.
    static final int MAX_PAGES = 16384;

    /// The mean for up to 12 nodes. It grows with a larger cluster, whose total rate stays
    /// constant.
    static final long DEAD_PROBE_INTERVAL = 5 * SECOND;

    static final long NOTIFY_INTERVAL = 500 * MILLISECOND;
    static final int MAX_RELAYS = 256;

    static final long FIRST_RECOVERY_DELAY = 15 * SECOND;

    /// After this long without a datagram, a node counts as alone. Normally one ACK and about one
    /// ping arrive each second.
    static final long SILENCE = 2 * SECOND;

    static final long RECOVERY_INTERVAL = 10 * SECOND;

    /// If the loop runs this late, it was stalled (a suspended machine), so its timeouts say
    /// nothing about peers.
    static final long STALL_THRESHOLD = 2 * SECOND;

    /// Nodes that left or were forgotten are dropped after three days. A node that was cut off for
    /// longer, and so missed the removal, must rejoin anyway.
    static final long TOMBSTONE = 3 * 24 * 3600 * SECOND;

    /// The same for an ephemeral node. Thousands of those may come and go in three days.
    static final long EPHEMERAL_TOMBSTONE = 3600 * SECOND;

    /// The age of a restored tombstone whose age was not saved. Its node must not seem to have left
    /// just now.
    static final long ASSUMED_TOMBSTONE_AGE = 2 * 3600 * SECOND;

    /// Above this many tombstones, the oldest are dropped early.
    static final int MAX_TOMBSTONES = 1024;

    /// How many nodes are remembered without a tombstone: three days of one departure per minute.
    static final int MAX_DROPPED = 4096;

    /// How long even surplus tombstones are kept. A node that dropped a tombstone before the
    /// removal had spread would learn the dead node again from its peers.
    static final long MIN_TOMBSTONE = 600 * SECOND;

    private GossipLayout() {}
}
