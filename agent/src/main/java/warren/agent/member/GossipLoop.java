// SPDX-License-Identifier: Apache-2.0
package warren.agent.member;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.agent.host.GossipSocket;
import warren.agent.host.Host;
import warren.agent.host.Loop;
import warren.agent.store.NodeFiles;
import warren.agent.store.SavedNode;
import warren.cluster.gossip.Gossip;
import warren.cluster.gossip.GossipDrop;
import warren.cluster.gossip.GossipEvent;
import warren.cluster.gossip.Unreadable;
import warren.cluster.join.JoinStep;
import warren.cluster.node.KnownNode;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeContent;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.WireguardKeys;
import warren.cluster.secret.ClusterSecret;
import warren.cluster.secret.Epoch;
import warren.cluster.secret.Eviction;
import warren.cluster.store.PendingPeer;
import warren.cluster.store.StateFiles;
import warren.net.IpAddress;

/// The thread `gossip`. It owns the gossip core, its socket, this node's record and the records
/// file. Public methods may be called from any thread.
public final class GossipLoop implements KeyPublisher {
    private static final Logger LOG = System.getLogger(GossipLoop.class.getName());

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /// How far ahead of our own sequence number a member's claim about our record may be. The
    /// member need not prove the claim, and after a number near the maximum this node could publish
    /// nothing more.
    private static final long MAX_SEQUENCE_LEAD = 1L << 32;

    /// The pause between attempts to bind the socket while the node address is missing.
    private static final long REBIND_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    // Set at construction.
    private final Host host;
    private final Loop loop;
    private final SavedNode node;
    private final NodeFiles files;
    private final MemberListener listener;
    private final int port;
    private final IpAddress address;

    // Owned by the loop.
    private final Gossip gossip;
    private final RecordStore records;
    private final PendingPeers pending;
    private final NameCache nameCache;
    private final NetworkReplica networks;
    private final CloneDetector clones = new CloneDetector();
    private final MemberLog memberLog = new MemberLog();
    private @Nullable GossipSocket socket;
    private boolean viewOutdated;
    private boolean namesOutdated;
    private boolean deferringNames;

    /// A record newer than the one that announces the leave would make this node a member again.
    private boolean leaving;

    private @Nullable Collection<NamedAddress> deferredNames;

    // Read by any thread.
    private volatile MembersView view;
    private volatile Keyring keyring;
    private volatile @Nullable String listenError;
    private volatile Map<NodeId, List<NamedAddress>> names = Map.of();
    private volatile int omittedNames;
    private volatile boolean namesCurrent;
    private volatile long heardNanos;
    private final PeerEpochs peerEpochs;

    /// @param node as loaded or just created; its own record must have been saved
    public GossipLoop(
            Host host, SavedNode node, NodeFiles files, int port, MemberListener listener) {
        this.host = host;
        this.peerEpochs = new PeerEpochs(this::view, host::nanoTime);
        this.heardNanos = host.nanoTime();
        this.loop = host.loop("gossip", this::onTimer);
        this.node = node;
        this.files = files;
        this.port = port;
        this.listener = listener;
        this.address = NodeAddress.of(node.cluster().id(), node.identity().id());
        this.view = new MembersView(node.own(), List.of());
        this.keyring =
                new Keyring(
                        node.secrets().stream().map(secret -> new Epoch(secret, null)).toList(),
                        List.of());
        this.gossip =
                new Gossip(
                        node.cluster().id(),
                        node.identity(),
                        node.own(),
                        node.secrets(),
                        new CoreOutbox(),
                        host.random(),
                        host.nanoTime(),
                        host.recordVerifier(node.cluster().id()));
        this.pending = new PendingPeers(node.cluster().id(), files, gossip);
        this.records = new RecordStore(node, files, gossip, pending);
        this.nameCache = new NameCache(files, gossip);
        this.networks = new NetworkReplica(host, loop, gossip, files);
    }

    /// Starts the loop. When this returns, the view contains every node known from disk: with an
    /// empty view, the reconciler would remove all peers from a tunnel that carries traffic. Called
    /// once, by the thread that created this object.
    public void start() throws IOException {
        StateFiles.SecretsFile saved = files.secrets();
        gossip.resume(saved.epochs(), saved.evictions());
        updateKeyring();
        gossip.restore(node.others(), host.nanoTime());
        view = new MembersView(records.own(), gossip.members());
        pending.restore();
        networks.restore();
        nameCache.restore();
        names = Map.copyOf(gossip.names());
        namesCurrent = gossip.areNamesCurrent();
        loop.start();
        // The agent may have ended after saving secrets and before announcing them.
        publish(content -> content.withEpochs(keyring.tags()));
    }

    /// Saves everything and stops the loop. Does nothing if it was not started.
    public void stop() throws InterruptedException {
        if (!loop.isRunning()) {
            return;
        }
        try {
            loop.run(
                    () -> {
                        nameCache.save();
                        networks.saveIfChanged();
                        records.saveRecords();
                        closeSocket();
                    },
                    TIMEOUT);
        } catch (IOException e) {
            LOG.log(Level.WARNING, "records not saved reason={0}", e.getMessage());
        }
        loop.stop(TIMEOUT);
    }

    /// Binds the socket at once; called when the node address has just been set.
    public void listen() throws IOException {
        loop.run(
                () -> {
                    if (socket == null || !socket.isOpen()) {
                        openSocket(host.nanoTime());
                    }
                },
                TIMEOUT);
    }

    @Override
    public MembersView view() {
        return view;
    }

    /// Tells the other nodes what this node's containers are called.
    public void publishNames(Collection<NamedAddress> own) {
        loop.offer(
                () -> {
                    deferredNames = own;
                    publishDeferredNames();
                });
    }

    /// Signs no names until this node has a new record. Their sequence numbers derive from the
    /// record's, so an earlier run with this record may have used them. Call it before [#start].
    public void deferNames() {
        deferringNames = true;
    }

    private void publishDeferredNames() {
        if (deferredNames != null
                && (!deferringNames || records.own().sequence() > node.own().sequence())) {
            omittedNames = gossip.publishNames(deferredNames, host.nanoTime());
            deferredNames = null;
            reschedule();
        }
    }

    /// How many of this node's names other nodes are not told: there is no room for them.
    public int omittedNames() {
        return omittedNames;
    }

    /// What each other node calls its containers, replaced at each change. Nobody has checked
    /// whether it owns their addresses.
    public Map<NodeId, List<NamedAddress>> names() {
        return names;
    }

    /// Whether [#names] has caught up with a peer since the start. True at once without peers, and
    /// after eight seconds if none answers. Read it before [#names].
    public boolean areNamesCurrent() {
        return namesCurrent;
    }

    /// The members from before a migration that this node has not met again.
    @Override
    public List<PendingPeer> pendingPeers() {
        return pending.all();
    }

    public NetworkReplica networks() {
        return networks;
    }

    /// Nodes whose identity two machines use. May include this node.
    public Set<NodeId> clones() throws IOException {
        return loop.call(() -> clones.present(host.nanoTime()), TIMEOUT);
    }

    /// See [Gossip#unanswered].
    public Map<NodeId, Long> unanswered() throws IOException {
        return loop.call(() -> gossip.unanswered(host.nanoTime()), TIMEOUT);
    }

    public Map<GossipDrop, Long> drops() throws IOException {
        return loop.call(
                () ->
                        Arrays.stream(GossipDrop.values())
                                .collect(Collectors.toMap(reason -> reason, gossip::dropped)),
                TIMEOUT);
    }

    /// See [Gossip#latencies].
    public Map<NodeId, Long> latencies() throws IOException {
        return loop.call(() -> gossip.latencies(host.nanoTime()), TIMEOUT);
    }

    public List<Unreadable> unreadable() throws IOException {
        return loop.call(() -> gossip.unreadable(host.nanoTime()), TIMEOUT);
    }

    /// The content of this node's record, including its [#omissions].
    public NodeContent wanted() {
        return records.wanted();
    }

    /// What this node's record has no room for.
    public List<String> omissions() {
        return records.omissions();
    }

    /// The valid secrets and the evicted nodes.
    public Keyring keyring() {
        return keyring;
    }

    PeerEpochs peerEpochs() {
        return peerEpochs;
    }

    /// Creates a new secret. It is saved when this returns, and announced right after.
    public void rotate() throws IOException {
        loop.run(() -> withNewSecret(fresh -> gossip.rotate(fresh, host.nanoTime())), TIMEOUT);
    }

    /// Rotates unless the secret with this tag has been replaced, even by one that is not saved
    /// yet.
    void rotateIfNewest(int tag) throws IOException {
        loop.run(
                () -> {
                    if (gossip.epochs().getFirst().tag() == tag) {
                        LOG.log(Level.INFO, "rotating the cluster secret on schedule");
                        rotate();
                    }
                },
                TIMEOUT);
    }

    /// Evicts a node and creates a new secret, which that node does not get.
    public void evict(NodeId id, String name) throws IOException {
        loop.run(
                () -> withNewSecret(fresh -> gossip.evict(id, name, fresh, host.nanoTime())),
                TIMEOUT);
    }

    /// Removes a dead node from the lists of all nodes.
    ///
    /// @return false if the node is not dead
    public boolean forget(NodeId id) throws IOException {
        return loop.call(
                () -> {
                    boolean done =
                            gossip.forget(id, host.nanoTime())
                                    || (gossip.member(id) == null && pending.forget(id));
                    publishView();
                    return done;
                },
                TIMEOUT);
    }

    /// Tells the other nodes that this one leaves. Keep the loop running for a moment, so that they
    /// receive it.
    public void leave() throws IOException {
        loop.run(
                () -> {
                    leaving = true;
                    gossip.leave(host.nanoTime());
                    reschedule();
                },
                TIMEOUT);
    }

    /// Whether a node may get the newest secret although it proved only an older one.
    public boolean isMember(NodeId id) throws IOException {
        return loop.call(() -> gossip.isMember(id), TIMEOUT);
    }

    /// The nodes that still use another secret although they had time to switch to this node's.
    public Set<NodeRecord> apart() throws IOException {
        return loop.call(gossip::apart, TIMEOUT);
    }

    /// Why the gossip socket is not open; null if it is.
    public @Nullable String listenError() {
        return listenError;
    }

    /// Whether a datagram has come through the tunnel after this time.
    public boolean hasHeardSince(long nanos) {
        return heardNanos - nanos > 0;
    }

    public List<KnownNode> known() throws IOException {
        return loop.call(gossip::known, TIMEOUT);
    }

    /// Adds a node that a join exchange admitted, see [Gossip#admit].
    public void admit(KnownNode joiner, int tag) throws IOException {
        loop.run(
                () -> {
                    gossip.admit(joiner, tag, host.nanoTime());
                    publishView();
                    records.saveRecords();
                },
                TIMEOUT);
    }

    /// Adds the nodes, secrets and evictions that a member sent in answer to our join.
    public void welcomed(JoinStep.Joined joined) throws IOException {
        loop.run(
                () -> {
                    gossip.welcomed(joined, host.nanoTime());
                    publishView();
                    records.saveRecords();
                },
                TIMEOUT);
    }

    private void withNewSecret(Consumer<byte[]> use) throws IOException {
        byte[] fresh = new byte[ClusterSecret.LENGTH];
        host.random().nextBytes(fresh);
        try {
            use.accept(fresh);
        } finally {
            Arrays.fill(fresh, (byte) 0);
        }
        try {
            if (records.hasUnsavedSecrets()) {
                saveKeyring();
            }
        } catch (IOException e) {
            throw new IOException(
                    "takes effect as soon as it can be saved; do not repeat it: " + e.getMessage(),
                    e);
        } finally {
            reschedule();
        }
    }

    private void updateKeyring() {
        keyring = new Keyring(gossip.epochs(), gossip.evictions());
    }

    /// Saves the secrets first, then announces them. If a node announced a secret and then lost it,
    /// its peers could not reach it.
    private void saveKeyring() throws IOException {
        records.saveSecrets();
        updateKeyring();
        publishNow(content -> content.withEpochs(keyring.tags()), 0);
        publishView();
    }

    /// Publishes a newer record if `change` changes the content. The record is saved before it is
    /// sent, so that no sequence number is used twice.
    public void publish(UnaryOperator<NodeContent> change) {
        loop.offer(() -> publishNow(change, 0));
    }

    @Override
    public void publishKeys(WireguardKeys keys) throws IOException {
        loop.run(
                () -> {
                    if (!leaving && records.renew(keys)) {
                        gossip.publish(records.own(), host.nanoTime());
                        publishView();
                    }
                },
                TIMEOUT);
    }

    /// Verifies and stores a record that a known member sent outside the tunnel.
    public void learn(NodeRecord record) {
        loop.offer(
                () -> {
                    if (gossip.member(record.id()) != null) {
                        gossip.learn(
                                List.of(new KnownNode(record, MemberState.ALIVE, 1)),
                                host.nanoTime());
                    }
                });
    }

    /// This node's record with a sequence number above `sequence`. Publishes a new one if
    /// necessary.
    public NodeRecord recordAbove(long sequence) throws IOException {
        return loop.call(
                () -> {
                    if (leaving) {
                        throw new IOException("this node has left the cluster");
                    }
                    if (sequence - records.own().sequence() > MAX_SEQUENCE_LEAD) {
                        throw new IOException("a member claims record #" + sequence + " of ours");
                    }
                    publishNow(content -> content, sequence);
                    return records.own();
                },
                TIMEOUT);
    }

    private long onTimer(long nowNanos) throws IOException {
        publishDeferredNames();
        long next = gossip.onTimer(nowNanos);
        if (socket == null || !socket.isOpen()) {
            next = earlier(next, openSocket(nowNanos));
        }
        if (viewOutdated) { // the task that publishes it found no room in the queue
            publishView();
        }
        viewNames();
        nameCache.saveIfDue(nowNanos);
        networks.saveIfChanged();
        if (records.isDue(nowNanos)) {
            saveLate();
        }
        return records.dueNanos(next);
    }

    /// If the disk is full, the node goes on; `status` reports the problem with the state
    /// directory.
    private void saveLate() {
        try {
            if (records.hasUnsavedSecrets()) {
                saveKeyring();
            }
            if (records.hasUnsavedRecords()) {
                records.saveRecords();
            }
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "not saved reason={0}", e.getMessage());
        }
    }

    private static long earlier(long one, long other) {
        return one - other < 0 ? one : other;
    }

    private long openSocket(long nowNanos) {
        try {
            socket = host.openGossip(address, port, this::onDatagram);
            listenError = null;
        } catch (IOException e) {
            listenError = e.getMessage();
        }
        return nowNanos + REBIND_NANOS;
    }

    private void closeSocket() throws IOException {
        if (socket != null) {
            socket.close();
            socket = null;
        }
    }

    private void onDatagram(IpAddress from, byte[] payload) {
        if (payload.length <= Gossip.MAX_DATAGRAM) { // thousands may wait
            loop.offer(
                    () -> {
                        heardNanos = host.nanoTime();
                        gossip.onDatagram(from, payload, host.nanoTime());
                        networks.refresh();
                        if (!namesCurrent) {
                            viewNames();
                        }
                        reschedule();
                    });
        }
    }

    /// Adapts the loop's timer: the last call may have moved the core's next deadline to an earlier
    /// time.
    private void reschedule() {
        loop.dueBy(gossip.nextDeadline());
    }

    private void publishNow(UnaryOperator<NodeContent> change, long known) throws IOException {
        if (!leaving && records.renew(change, known)) {
            gossip.publish(records.own(), host.nanoTime());
            publishView();
        }
    }

    private void viewNames() {
        publishOutdated(); // address claims first: a name counts only if its node owns the address
        if (namesOutdated) {
            namesOutdated = false;
            names = Map.copyOf(gossip.names());
        }
        namesCurrent = gossip.areNamesCurrent();
    }

    private void publishOutdated() {
        if (viewOutdated) {
            publishView();
        }
    }

    private void publishView() {
        view = new MembersView(records.own(), gossip.members());
        viewOutdated = false;
        listener.membersChanged();
        loop.dueBy(records.dueNanos(gossip.nextDeadline()));
    }

    /// Carries out what the gossip core asks for. Called on the loop.
    private final class CoreOutbox implements Gossip.Outbox {
        @Override
        public void send(NodeId to, IpAddress toAddress, byte[] payload) {
            GossipSocket open = socket;
            if (open != null) {
                open.send(toAddress, payload);
            }
        }

        @Override
        public void on(GossipEvent event) {
            switch (event) {
                case GossipEvent.MemberChanged(Member member) -> {
                    LOG.log(
                            memberLog.level(member),
                            "member changed name={0} id={1} state={2}",
                            member.record().name(),
                            member.id(),
                            member.state());
                    changed();
                }
                case GossipEvent.RecordChanged(NodeRecord record) -> {
                    clones.recordReceived(
                            record.id(), record.content().instance(), host.nanoTime());
                    changed();
                }
                case GossipEvent.NamesChanged _ -> {
                    nameCache.changed(host.nanoTime());
                    if (!namesOutdated) { // once for all of a datagram
                        namesOutdated = true;
                        loop.offer(GossipLoop.this::viewNames);
                    }
                }
                case GossipEvent.Forgotten(NodeId id) -> {
                    clones.forget(id);
                    memberLog.forget(id);
                    changed();
                }
                case GossipEvent.EpochsChanged(List<Epoch> epochs) -> {
                    LOG.log(
                            Level.INFO,
                            "cluster secret changed epoch={0}",
                            Integer.toString(epochs.getFirst().number()));
                    keyringChanged();
                }
                case GossipEvent.Evicted(Eviction eviction) -> {
                    LOG.log(
                            Level.INFO,
                            "node evicted name={0} id={1} by={2}",
                            eviction.name(),
                            eviction.evicted(),
                            eviction.author().id());
                    keyringChanged();
                    changed();
                }
                case GossipEvent.SecretDue(NodeRecord holder, int under) ->
                        listener.secretDue(holder, under);
                case GossipEvent.RotationDue() ->
                        loop.offer(
                                () ->
                                        withNewSecret(
                                                fresh -> gossip.rotate(fresh, host.nanoTime())));
                case GossipEvent.OwnRecordOutrun(long sequence, long instance) -> {
                    if (clones.ownRecordSuperseded(
                            records.own(), sequence, instance, host.nanoTime())) {
                        listener.foreignRecord(instance);
                    }
                    loop.offer(() -> publishNow(content -> content, sequence));
                }
                case GossipEvent.RecoveryDue(NodeRecord target) -> listener.recoveryDue(target);
            }
        }

        /// Saves the secrets soon, not now: the event comes from within an unfinished call of the
        /// core.
        private void keyringChanged() {
            if (!records.hasUnsavedSecrets()) {
                records.secretsChanged();
                loop.offer(
                        () -> {
                            if (records.hasUnsavedSecrets()) {
                                saveKeyring();
                            }
                        });
            }
        }

        private void changed() {
            records.recordsChanged(host.nanoTime());
            // The event may come from within an unfinished call of the core: publish once, after
            // it.
            if (!viewOutdated) {
                viewOutdated = true;
                loop.offer(GossipLoop.this::publishOutdated);
            }
        }
    }
}
