// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import warren.cluster.join.JoinAction;
import warren.cluster.network.NetworkEntry;
import warren.cluster.network.NetworkTable;
import warren.cluster.node.ClusterId;
import warren.cluster.node.ClusterNames;
import warren.cluster.node.DroppedMember;
import warren.cluster.node.Identity;
import warren.cluster.node.IdentityKey;
import warren.cluster.node.KnownNode;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NamePage;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.RecordJudge;
import warren.cluster.node.WireWriter;
import warren.cluster.policy.WorkerPolicy;
import warren.cluster.secret.Epoch;
import warren.cluster.secret.EpochSecret;
import warren.cluster.secret.Eviction;
import warren.net.IpAddress;

/// The membership of a cluster as one node sees it: failure detection, dissemination and
/// anti-entropy, see `docs/internals/protocols.md`. This class is the interface to the *owner*, the
/// code that drives gossip (the agent or a simulation); [GossipParts] creates the parts that do the
/// work. Confined to the gossip loop. It sends and reports everything through the [Outbox], during
/// a call.
public final class Gossip {
    /// The UDP port on node addresses, inside the tunnel. Below 1024, so that only root can send as
    /// the node, or bind the port while the agent is down.
    public static final int PORT = 821;

    /// The longest datagram sent or accepted: with 80 bytes of WireGuard and 48 of inner headers
    /// it fits an underlay of 1280 bytes.
    public static final int MAX_DATAGRAM = 1100;

    /// After this long without a datagram, a node reports [GossipEvent.RecoveryDue], although its
    /// peers do not count as dead yet.
    public static final long SILENCE_NANOS = GossipLayout.SILENCE;

    /// Receives outgoing datagrams and events. [Gossip]'s methods call it on their own thread; it
    /// must not call methods of [Gossip] that change anything.
    public interface Outbox {
        /// Sends `payload` by UDP from our node address to `address`, port [#PORT]. The receiver
        /// owns the array. Best effort: a failed send is a lost datagram.
        void send(NodeId to, IpAddress address, byte[] payload);

        void on(GossipEvent event);
    }

    private final ClusterId cluster;
    private final Identity identity;
    private final MemberEntry self;
    private final Roster roster;
    private final Timers timers;
    private final GossipParts parts;

    /// @param own our record, signed; publish newer ones with [#publish]
    /// @param secrets the epochs held, newest first; copied, not destroyed
    /// @param random for jitter and peer selection; need not be cryptographically strong
    /// @param verifier may be shared by simulated nodes
    public Gossip(
            ClusterId cluster,
            Identity identity,
            NodeRecord own,
            List<? extends EpochSecret> secrets,
            Outbox outbox,
            RandomGenerator random,
            long nowNanos,
            RecordJudge verifier) {
        this(
                cluster,
                identity,
                own,
                secrets,
                outbox,
                random,
                nowNanos,
                verifier,
                new GossipSeal(identity, secrets));
    }

    /// @param verifier may be shared by simulated nodes, and `seal` may leave MACs out
    Gossip(
            ClusterId cluster,
            Identity identity,
            NodeRecord own,
            List<? extends EpochSecret> secrets,
            Outbox outbox,
            RandomGenerator random,
            long nowNanos,
            RecordJudge verifier,
            GossipSeal seal) {
        this.cluster = cluster;
        this.identity = identity;
        this.self = new MemberEntry(own, MemberState.ALIVE, 1, nowNanos);
        GossipContext context = GossipContext.of(cluster, self, seal, outbox, random);
        this.roster = context.roster();
        this.timers = context.timers();
        timers.begin(nowNanos);
        this.parts = new GossipParts(context, identity, verifier, secrets, nowNanos);
        parts.start(nowNanos);
    }

    /// Adds nodes known from disk or from a join exchange. Emits an event for each.
    public void learn(List<KnownNode> nodes, long nowNanos) {
        timers.begin(nowNanos);
        parts.memberImport.learn(nodes, nowNanos);
    }

    /// Adds a node that a join exchange accepted. An exchange can take seconds, so access is
    /// checked again: the node is ignored if it was evicted, or if it is not a member yet and the
    /// secret that it proved (`tag`) is no longer the newest.
    public void admit(KnownNode joiner, int tag, long nowNanos) {
        NodeId id = joiner.record().id();
        if (!isEvicted(id) && (isMember(joiner.record()) || parts.secrets.isNewest(tag))) {
            learn(List.of(joiner), nowNanos);
        }
    }

    /// Restores the member list from disk after a restart. Nodes that were dead, had left or were
    /// forgotten keep that state. The others start as unheard (suspect, with incarnation 0).
    ///
    /// @param absentFor how long the nodes that keep their state had been in it
    public void restore(List<KnownNode> nodes, Map<NodeId, Duration> absentFor, long nowNanos) {
        timers.begin(nowNanos);
        for (KnownNode node : nodes) {
            parts.table.restore(node, absentFor.get(node.record().id()), nowNanos);
        }
        parts.names.restored(nowNanos);
    }

    /// The departed nodes whose tombstones are gone, the earliest first, for saving.
    public List<DroppedMember> droppedMembers() {
        return parts.context.dropped().all();
    }

    /// Restores what [#droppedMembers] returned before a restart. Call it right after [#restore].
    public void restoreDroppedMembers(List<DroppedMember> saved) {
        saved.stream()
                .filter(it -> roster.get(it.id()) == null)
                .forEach(parts.context.dropped()::add);
    }

    /// Restores what [#namePages] returned before a restart, without verifying it again. Call it
    /// right after [#restore].
    public void restoreNames(List<NamePage> saved) {
        parts.names.restore(saved);
    }

    /// The name pages of all nodes, for saving.
    public List<NamePage> namePages() {
        return parts.names.pages();
    }

    /// False after [#restore] until the names are in sync with a peer, for at most eight seconds.
    public boolean areNamesCurrent() {
        return parts.names.isCurrent();
    }

    /// Like [#areNamesCurrent], but without the time limit.
    public boolean areNamesConfirmed() {
        return parts.names.isConfirmed();
    }

    /// Loads the saved epochs (newest first) and evictions. Call it before anything else.
    public void resume(List<Epoch> savedEpochs, List<Eviction> savedEvictions) {
        parts.secrets.resume(savedEpochs, savedEvictions);
    }

    /// Applies a member's answer to our join exchange.
    public void welcomed(JoinAction.Joined joined, long nowNanos) {
        timers.begin(nowNanos);
        List<MemberEntry> admins = self.record.isWorker() ? roster.admins() : List.of();
        parts.secrets.onJoined(joined, nowNanos);
        if (admins.stream().anyMatch(it -> roster.get(it.id) == null)) {
            parts.networks.mirror.start(nowNanos);
        }
    }

    /// Generates the next epoch from `fresh`, 32 bytes of a cryptographically strong generator,
    /// which the caller wipes. [GossipEvent.EpochsChanged] follows at once.
    public void rotate(byte[] fresh, long nowNanos) {
        timers.begin(nowNanos);
        parts.secrets.rotate(fresh, identity, List.of());
    }

    /// Evicts a node permanently, and generates the next epoch, which that node will not know.
    ///
    /// @param name the node's name, for display
    public void evict(NodeId id, String name, byte[] fresh, long nowNanos) {
        timers.begin(nowNanos);
        if (id.equals(self.id)) {
            throw new IllegalArgumentException("a node does not evict itself");
        }
        parts.secrets.rotate(fresh, identity, List.of(Eviction.sign(id, name, identity, cluster)));
    }

    /// Removes a dead node from every node's member list. The node is listed again if it
    /// resumes sending.
    ///
    /// @return false if it is not dead, or not known
    public boolean forget(NodeId id, long nowNanos) {
        timers.begin(nowNanos);
        MemberEntry entry = roster.get(id);
        return entry != null && parts.table.markForgotten(entry, nowNanos);
    }

    /// Notes that the owner can now send and receive datagrams. The time that its tunnel took to
    /// start then does not count against the nodes from [#restore].
    public void listening(long nowNanos) {
        timers.begin(nowNanos);
        parts.table.extendCatchUp(nowNanos);
    }

    /// Makes the tunnel to a node come up. Does nothing for a ring peer, which gets regular pings.
    public void connect(NodeId id, long nowNanos) {
        timers.begin(nowNanos);
        MemberEntry entry = roster.get(id);
        if (entry != null && !roster.ring().contains(entry)) {
            parts.detector.ping(entry);
        }
    }

    /// Notes that a node's agent has answered a path probe, outside the tunnel. That does not prove
    /// the tunnel, so a dead node is only pinged.
    public void probeAnswered(NodeId id, long nowNanos) {
        timers.begin(nowNanos);
        MemberEntry entry = roster.get(id);
        if (entry != null) {
            parts.deadProbes.probeAnswered(entry, nowNanos);
        }
    }

    /// Notes that the tunnel has received packets from a node, which then does not expire even if
    /// its agent is stopped. Call it every few seconds for each dead ephemeral node that sends.
    public void tunnelReceived(NodeId id, long nowNanos) {
        timers.begin(nowNanos);
        MemberEntry entry = roster.get(id);
        if (entry != null) {
            parts.expiry.tunnelReceived(entry, nowNanos);
        }
    }

    /// The secrets held, newest first, with the signed rotations that introduced them.
    public List<Epoch> epochs() {
        return parts.secrets.held();
    }

    public List<Eviction> evictions() {
        return parts.secrets.evictions();
    }

    public boolean isEvicted(NodeId id) {
        return parts.secrets.isEvicted(id);
    }

    /// Whether a node that proves only an older secret may get the newest, in the role that its
    /// record states.
    public boolean isMember(NodeRecord record) {
        MemberEntry entry = roster.get(record.id());
        if (entry != null) {
            return entry.state != MemberState.LEFT
                    && WorkerPolicy.acceptsRecord(record, entry.record);
        }
        // Expiry does not revoke access. An eviction does, because it replaces the member list: the
        // evicted node may have made up identities that have expired since.
        return isVouchedFor(record.id())
                || (parts.context.dropped().hasExpired(record) && !parts.secrets.holdsEviction());
    }

    /// See [#vouchFor].
    public boolean isVouchedFor(NodeId id) {
        return parts.secrets.vouched.containsKey(id);
    }

    /// Sets the nodes that count as members in join exchanges although they have no record. Like
    /// other members, they are dropped when this node adopts a secret from a peer that does not
    /// list them.
    public void vouchFor(Collection<IdentityKey> nodes) {
        parts.secrets.vouched.clear();
        nodes.forEach(node -> parts.secrets.vouched.put(node.id(), node));
    }

    /// The nodes that still use another secret although they had time to switch to this node's.
    public Set<NodeRecord> apart() {
        return parts.secrets.apart();
    }

    /// Spreads a newer record of our own.
    ///
    /// @throws IllegalArgumentException if it is not ours, or not newer
    public void publish(NodeRecord own, long nowNanos) {
        timers.begin(nowNanos);
        if (!own.id().equals(self.id) || !own.replaces(self.record)) {
            throw new IllegalArgumentException("not a newer record of this node: " + own);
        }
        parts.own.publish(own);
        parts.announcer.start(nowNanos);
    }

    /// Spreads the names of this node's containers, replacing the previous ones. If they do not all
    /// fit, the first ones are kept.
    ///
    /// @return the number of names that did not fit
    public int publishNames(Collection<NamedAddress> own, long nowNanos) {
        timers.begin(nowNanos);
        return parts.names.publish(own, nowNanos);
    }

    public ClusterNames names() {
        return parts.names.all();
    }

    /// The named networks. [#onDatagram] may replace the table, and emits no event for that.
    public NetworkTable networks() {
        return parts.networks.table();
    }

    /// Sets the wall clock that limits the versions of networks. Call it before [#restoreNetworks].
    public void useClock(InstantSource wallClock) {
        parts.networks.useClock(wallClock);
    }

    public void restoreNetworks(List<NetworkEntry> saved, long nowNanos) {
        timers.begin(nowNanos);
        parts.networks.restore(saved, nowNanos);
    }

    /// Compares [#networks] with peers until [#areNetworksCurrent]. Call it at most once.
    ///
    /// @param preferred the member to ask first; null for any
    public void catchUpOnNetworks(@Nullable NodeId preferred, long nowNanos) {
        timers.begin(nowNanos);
        parts.networks.catchUp(
                preferred == null ? null : roster.get(preferred),
                GossipLayout.CATCH_UP_PAUSE,
                nowNanos);
    }

    /// Whether [#networks] has matched a peer's table since the start, or there was no peer to ask.
    public boolean areNetworksCurrent() {
        return parts.networks.isCurrent();
    }

    /// Exchanges the entries in which [#networks] differs from a member's table.
    public void compareNetworks(NodeId member, long nowNanos) {
        MemberEntry peer = roster.get(member);
        if (peer != null) {
            parts.networks.compareWith(peer, nowNanos);
        }
    }

    /// Merges an entry into [#networks] and spreads it. Other nodes ignore a worker's entries.
    public void publishNetwork(NetworkEntry entry, long nowNanos) {
        timers.begin(nowNanos);
        parts.networks.onEntries(null, List.of(entry), nowNanos);
    }

    /// @param from the source address: a node address, which the tunnel has authenticated
    /// @param payload not kept
    public void onDatagram(IpAddress from, byte[] payload, long nowNanos) {
        timers.begin(nowNanos);
        parts.receiver.onDatagram(from, payload, nowNanos);
    }

    /// Runs the timers that are due. Call it again at the returned time, or earlier.
    ///
    /// @return the next deadline, on the clock of `nowNanos`
    public long onTimer(long nowNanos) {
        timers.begin(nowNanos);
        timers.run(nowNanos);
        return nextDeadline();
    }

    /// When to call [#onTimer] next. Every other call may change it.
    public long nextDeadline() {
        return timers.next(timers.now() + GossipLayout.PROBE_INTERVAL);
    }

    /// Tells the others that this node leaves. The owner keeps calling [#onTimer] for a second or
    /// two, so that the update spreads, and then stops.
    public void leave(long nowNanos) {
        timers.begin(nowNanos);
        parts.own.publish(
                NodeRecord.signWithOptionalFields(
                        self.record.content().farewell(),
                        null,
                        null,
                        self.record.forgetAfter(),
                        identity,
                        cluster));
        for (MemberEntry entry : roster.ring()) {
            parts.context.sender().sendWithUpdates(entry, GossipLayout.GOSSIP, 0, new WireWriter());
        }
    }

    /// All other nodes, by id.
    public List<Member> members() {
        return roster.all().stream().map(entry -> entry.snapshot(cluster)).toList();
    }

    /// The nodes that are dead, have left or were forgotten, by id.
    public List<Member> absentMembers() {
        return roster.all().stream()
                .filter(entry -> !entry.isPresent())
                .map(entry -> entry.snapshot(cluster))
                .toList();
    }

    public @Nullable Member member(NodeId id) {
        MemberEntry entry = roster.get(id);
        return entry == null ? null : entry.snapshot(cluster);
    }

    public NodeRecord own() {
        return self.record;
    }

    /// Every node known, this one included, for a join answer or the records file.
    public List<KnownNode> known() {
        List<KnownNode> known = new ArrayList<>(1 + roster.size());
        known.add(new KnownNode(self.record, self.state, self.incarnation));
        for (MemberEntry entry : roster.all()) {
            known.add(new KnownNode(entry.record, entry.state, entry.incarnation));
        }
        return known;
    }

    /// What members sent in the last minute that this release cannot parse. Excludes datagrams that
    /// fail authentication or use another secret.
    public List<Unreadable> unreadable(long nowNanos) {
        return parts.unreadable.recent(nowNanos);
    }

    /// For each node that does not answer our pings, the time of the first unanswered ping. Such a
    /// node can still count as alive, because other members reach it or because of a join exchange.
    public Map<NodeId, Long> unanswered(long nowNanos) {
        Map<NodeId, Long> since = new HashMap<>();
        for (MemberEntry entry : roster.all()) {
            OptionalLong nanos = entry.unansweredSince(nowNanos);
            if (nanos.isPresent()) {
                since.put(entry.id, nanos.getAsLong());
            }
        }
        return since;
    }

    /// The last round-trip time in nanoseconds to each ring peer that answers. Other members are
    /// not probed.
    public Map<NodeId, Long> latencies(long nowNanos) {
        Map<NodeId, Long> latencies = new HashMap<>();
        for (MemberEntry entry : roster.ring()) {
            long nanos = entry.link().roundTripNanos;
            if (nanos >= 0 && entry.unansweredSince(nowNanos).isEmpty()) {
                latencies.put(entry.id, nanos);
            }
        }
        return latencies;
    }

    public long dropped(GossipDrop reason) {
        return parts.receiver.dropped(reason);
    }
}
