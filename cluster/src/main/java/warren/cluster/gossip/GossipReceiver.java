// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import warren.cluster.gossip.GossipDatagram.Header;
import warren.cluster.network.NetworkEntry;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeId;
import warren.cluster.node.WireReader;
import warren.cluster.policy.WorkerPolicy;
import warren.net.IpAddress;

/// Checks a datagram that came through the tunnel: length, source address, version, MAC. Applies
/// what the header says of the sender, then hands the body to the part that handles it. Counts what
/// it drops. Confined to the gossip loop.
final class GossipReceiver {
    private final GossipContext context;
    private final Secrets secrets;
    private final MemberTable table;
    private final FailureDetector detector;
    private final Recovery recovery;
    private final AntiEntropy antiEntropy;
    private final NameExchange names;
    private final UnreadableLog unreadable;
    private final NetworkExchange networks;
    private final UpdateHandler updates;
    private final Map<GossipDrop, Long> drops = new EnumMap<>(GossipDrop.class);

    GossipReceiver(GossipParts parts, UpdateHandler updates) {
        this.context = parts.context;
        this.secrets = parts.secrets;
        this.table = parts.table;
        this.detector = parts.detector;
        this.recovery = parts.recovery;
        this.antiEntropy = parts.antiEntropy;
        this.names = parts.names;
        this.unreadable = parts.unreadable;
        this.networks = parts.networks;
        this.updates = updates;
    }

    void onDatagram(IpAddress from, byte[] payload, long nowNanos) {
        GossipDrop drop = receive(from, payload, nowNanos);
        if (drop != null) {
            drops.merge(drop, 1L, Long::sum);
        }
    }

    long dropped(GossipDrop reason) {
        return drops.getOrDefault(reason, 0L);
    }

    /// The member that has this node address; null if there is none.
    @Nullable MemberEntry sender(IpAddress from) {
        MemberEntry entry = from.isV4() ? null : context.roster().get(NodeId.of(from));
        return entry == null || !NodeAddress.of(context.cluster(), entry.id).equals(from)
                ? null
                : entry;
    }

    private @Nullable GossipDrop receive(IpAddress from, byte[] payload, long nowNanos) {
        if (payload.length < GossipLayout.HEADER_LENGTH + GossipLayout.MAC_LENGTH) {
            return GossipDrop.TOO_SHORT;
        }
        if (payload.length > Gossip.MAX_DATAGRAM) {
            return GossipDrop.TOO_LONG;
        }
        MemberEntry entry = sender(from);
        if (entry == null) {
            boolean evicted = !from.isV4() && secrets.isEvicted(NodeId.of(from));
            return evicted ? GossipDrop.EVICTED_SENDER : GossipDrop.UNKNOWN_SENDER;
        }
        WireReader in = new WireReader(payload, 0, payload.length - GossipLayout.MAC_LENGTH);
        Header header = Header.read(in);
        if (header.version() != GossipLayout.VERSION) {
            // The MAC of another version cannot be checked; the tunnel authenticates the source.
            unreadable.add(entry.id, Unreadable.Kind.DATAGRAM, entry.id, nowNanos);
            return GossipDrop.UNKNOWN_VERSION;
        }
        GossipDrop drop = context.seal().check(entry, header, payload);
        return drop == null ? onAuthenticated(entry, header, in, nowNanos) : drop;
    }

    private @Nullable GossipDrop onAuthenticated(
            MemberEntry from, Header header, WireReader in, long nowNanos) {
        recovery.heard(nowNanos);
        secrets.heard(from, header.under(), header.newest(), nowNanos);
        if (!secrets.isNewest(header.under())) {
            return onOutdated(from, header, nowNanos);
        }
        boolean stateDiffers = heard(from, header, nowNanos);
        names.heard(from, nowNanos);
        networks.heard(from, nowNanos);
        GossipDatagram datagram = GossipDatagram.parse(header.type(), in, from.id);
        GossipDrop drop = dispatch(from, header.number(), datagram, nowNanos);
        if (drop != null) {
            return drop;
        }
        if (stateDiffers) {
            detector.notifyState(from, nowNanos);
        }
        return null;
    }

    /// Handles a datagram sealed with an older secret than our newest. The datagram proves that its
    /// sender is alive, but its body is ignored.
    private @Nullable GossipDrop onOutdated(MemberEntry from, Header header, long nowNanos) {
        if ((short) from.record.sequence() == (short) header.sequence()) {
            table.heard(from, header.incarnation(), nowNanos);
        }
        switch (header.type()) {
            case GossipLayout.PING -> detector.onPing(from, header.number(), nowNanos);
            case GossipLayout.ACK -> detector.onAck(from, header.number(), nowNanos);
            default -> {
                return GossipDrop.OUTDATED_SECRET;
            }
        }
        return null;
    }

    /// @return whether to send the sender our view of its state
    private boolean heard(MemberEntry from, Header header, long nowNanos) {
        short ahead = (short) (header.sequence() - from.record.sequence());
        if (ahead == 0) {
            return table.heard(from, header.incarnation(), nowNanos);
        }
        if (from.link().mayNotify(nowNanos)) {
            if (ahead > 0) { // the sender has a newer record, which has not arrived here
                antiEntropy.want(from, List.of(from.id), nowNanos);
            } else { // the sender started from old state
                context.sender().sendUpdates(from, List.of(GossipUpdate.node(from)), nowNanos);
            }
        }
        return false;
    }

    private static WorkerPolicy.Input inputOf(GossipDatagram datagram) {
        return switch (datagram) {
            case GossipDatagram.Ping _,
                    GossipDatagram.Ack _,
                    GossipDatagram.PingRequest _,
                    GossipDatagram.Updates _,
                    GossipDatagram.Malformed _ ->
                    WorkerPolicy.Input.PROBE;
            case GossipDatagram.SyncRoot _,
                    GossipDatagram.SyncBuckets _,
                    GossipDatagram.SyncEntries _,
                    GossipDatagram.SyncWant _,
                    GossipDatagram.NameOffers _,
                    GossipDatagram.NameWant _ ->
                    WorkerPolicy.Input.SYNC;
            case GossipDatagram.NamePush _ -> WorkerPolicy.Input.NAME_PAGE;
            case GossipDatagram.NameBuckets _, GossipDatagram.NetworkDigest _ ->
                    WorkerPolicy.Input.DIGEST;
            case GossipDatagram.NetworkEntries _ -> WorkerPolicy.Input.NETWORK_ENTRIES;
        };
    }

    private @Nullable GossipDrop dispatch(
            MemberEntry from, int number, GossipDatagram datagram, long nowNanos) {
        WorkerPolicy.Decision decision = WorkerPolicy.decide(from.record, inputOf(datagram));
        boolean believed = decision == WorkerPolicy.Decision.ACCEPT;
        if (decision == WorkerPolicy.Decision.ASK_ADMIN) {
            if (datagram instanceof GossipDatagram.NetworkEntries(List<NetworkEntry> entries)) {
                networks.askAdmin(entries, nowNanos);
            }
            return null;
        }
        switch (datagram) {
            case GossipDatagram.Ping(List<GossipUpdate> received) -> {
                updates.apply(from, received, nowNanos);
                detector.onPing(from, number, nowNanos);
            }
            case GossipDatagram.Ack(List<GossipUpdate> received) -> {
                updates.apply(from, received, nowNanos);
                detector.onAck(from, number, nowNanos);
            }
            case GossipDatagram.PingRequest(NodeId target, List<GossipUpdate> received) -> {
                updates.apply(from, received, nowNanos);
                detector.onPingRequest(from, context.roster().get(target), number, nowNanos);
            }
            case GossipDatagram.Updates(List<GossipUpdate> received) ->
                    updates.apply(from, received, nowNanos);
            case GossipDatagram.SyncRoot(long root, long nameRoot) -> {
                antiEntropy.onRoot(from, root, nowNanos);
                names.onRoot(from, nameRoot, nowNanos);
            }
            case GossipDatagram.SyncBuckets(int[] buckets) ->
                    antiEntropy.onBuckets(from, buckets, nowNanos);
            case GossipDatagram.SyncEntries(List<GossipDatagram.Bucket> buckets) ->
                    antiEntropy.onEntries(from, buckets, nowNanos);
            case GossipDatagram.SyncWant(List<NodeId> ids) ->
                    antiEntropy.onWant(from, ids, nowNanos);
            case GossipDatagram.NameBuckets(int[] buckets) ->
                    names.onBuckets(from, buckets, believed, nowNanos);
            case GossipDatagram.NameOffers(List<GossipUpdate> offers) ->
                    names.onOffers(from, offers, nowNanos);
            case GossipDatagram.NameWant(List<GossipDatagram.PageId> pages) ->
                    names.onWant(from, pages, nowNanos);
            case GossipDatagram.NamePush(List<GossipUpdate> pushed) ->
                    updates.applyPushed(from, pushed, nowNanos);
            case GossipDatagram.NetworkDigest(boolean reply, int[] buckets) ->
                    networks.onDigest(from, reply, buckets, believed, nowNanos);
            case GossipDatagram.NetworkEntries(List<NetworkEntry> entries) ->
                    networks.onEntries(from, entries, nowNanos);
            case GossipDatagram.Malformed malformed -> {
                unreadable.add(from.id, Unreadable.Kind.DATAGRAM, from.id, nowNanos);
                return switch (malformed) {
                    case UNKNOWN_TYPE -> GossipDrop.UNKNOWN_TYPE;
                    case BAD_BODY -> GossipDrop.BAD_BODY;
                };
            }
        }
        return null;
    }
}
