// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.member;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.agent.base.problem.ProblemCode;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.SavedNode;
import warren.agent.machine.host.Deadlines;
import warren.agent.machine.host.Host;
import warren.agent.machine.host.Loop;
import warren.agent.machine.host.OverlaySocket;
import warren.cluster.gossip.Gossip;
import warren.cluster.gossip.GossipDrop;
import warren.cluster.gossip.GossipEvent;
import warren.cluster.join.JoinAction;
import warren.cluster.node.DroppedMember;
import warren.cluster.node.KnownNode;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeContent;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.RecordBudget;
import warren.cluster.node.WireguardKeys;
import warren.cluster.store.PendingPeer;
import warren.control.Diagnosis;
import warren.control.text.NameList;
import warren.net.IpAddress;
import warren.net.WebSocketUrl;
import warren.net.limit.TokenBucket;

/// The thread `gossip`. It owns the gossip core, its socket, this node's record and the records
/// file. Public methods may be called from any thread.
public final class GossipLoop implements KeyPublisher {
    private static final Logger LOG = System.getLogger(GossipLoop.class.getName());

    private static final long STATUS_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /// Limits the records signed in answer to newer ones. The burst suffices to detect a clone.
    private static final int ANSWER_BURST = 5;

    private static final long ANSWER_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    // Set at construction.
    private final Host host;
    private final Loop loop;
    private final SavedNode node;
    private final NodeFiles files;
    private final MemberListener listener;
    private final OverlaySocket socket;

    // Owned by the loop.
    private final Gossip gossip;
    private final RecordStore records;
    private final AbsencesFile absences;
    private final PendingPeers pending;
    private final NameReplica names;
    private final SecretReplica secrets;
    private final NetworkReplica networks;
    private final CloneDetector clones = new CloneDetector();
    private final MemberLog memberLog = new MemberLog();
    private final TokenBucket answers = new TokenBucket(ANSWER_BURST, ANSWER_INTERVAL_NANOS);
    private long outrunBy; // the sequence number that this node's record has yet to exceed, or 0
    private boolean viewOutdated;
    private boolean hasListened;
    private long statusNanos;

    // Read by any thread.
    private volatile MembersView view;
    private volatile GossipStatus status = GossipStatus.NONE;
    private volatile long heardNanos;
    private volatile long hadLivePeerNanos;
    private final PeerEpochs peerEpochs;

    /// @param node as loaded or just created; its own record must have been saved
    public GossipLoop(
            Host host, SavedNode node, NodeFiles files, int port, MemberListener listener) {
        this.host = host;
        this.peerEpochs = new PeerEpochs(this::view, host::nanoTime);
        this.heardNanos = host.nanoTime();
        this.hadLivePeerNanos = host.nanoTime();
        this.loop = host.loop("gossip", this::onTimer);
        this.node = node;
        this.files = files;

        this.listener = listener;
        IpAddress address = NodeAddress.of(node.cluster().id(), node.identity().id());
        this.socket = new OverlaySocket(host, address, port, this::onDatagram);
        this.statusNanos = host.nanoTime();
        this.view = new MembersView(node.own(), List.of());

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
        this.absences = new AbsencesFile(files.directory(), gossip, host::nanoTime);
        this.records = new RecordStore(node, files, gossip, pending, absences);
        this.names = new NameReplica(host, loop, gossip, files);
        this.secrets = new SecretReplica(host, loop, gossip, records, this::announceSecrets);
        this.networks = new NetworkReplica(host, loop, gossip, files);
    }

    /// Starts the loop. When this returns, the view contains every node known from disk: with an
    /// empty view, the reconciler would remove all peers from a tunnel that carries traffic. Called
    /// once, by the thread that created this object.
    public void start() throws IOException {
        secrets.restore(files.secrets());
        Absences saved = absences.read();
        gossip.restore(node.others(), saved.durationsOf(node.others()), host.nanoTime());
        gossip.restoreDroppedMembers(saved.dropped());
        view = new MembersView(records.own(), gossip.members());
        pending.restore();
        networks.restore();
        names.restore();
        loop.start();
        // The agent may have exited after saving secrets and before announcing them.
        publish(content -> content.withEpochs(keyring().tags()));
    }

    /// Saves everything and stops the loop. Does nothing if it was not started.
    public void stop() {
        if (!loop.isRunning()) {
            return;
        }
        try {
            loop.run(
                    () -> {
                        names.save();
                        networks.saveIfChanged();
                        absences.save();
                        records.saveRecords();
                        socket.close();
                    });
        } catch (IOException e) {
            LOG.log(Level.WARNING, "records not saved reason={0}", e.getMessage());
        }
        loop.stop(Loop.TIMEOUT);
    }

    /// Binds the socket at once; called when the node address has just been set.
    public void listen() throws IOException {
        loop.run(this::bind);
    }

    /// See [Gossip#connect].
    public void connect(NodeId id) throws IOException {
        loop.run(
                () -> {
                    if (bind()) {
                        gossip.connect(id, host.nanoTime());
                    }
                });
    }

    /// Returns whether the socket is open.
    @CanIgnoreReturnValue
    private boolean bind() {
        boolean open = socket.bind();
        if (open && !hasListened) {
            hasListened = true;
            gossip.listening(host.nanoTime());
        }
        return open;
    }

    @Override
    public MembersView view() {
        return view;
    }

    /// The members from before a migration that this node has not met again.
    @Override
    public List<PendingPeer> pendingPeers() {
        return pending.all();
    }

    public NameReplica names() {
        return names;
    }

    public SecretReplica secrets() {
        return secrets;
    }

    /// Does not wait for the loop.
    public GossipStatus status() {
        return status;
    }

    /// Why gossip cannot listen; empty if it can.
    public List<Diagnosis> listenProblems() {
        String error = socket.error();
        return error == null ? List.of() : List.of(notListening(error));
    }

    /// Reports a stalled loop, and content that this node's record has no room for.
    public List<Diagnosis> problems() {
        List<Diagnosis> found = new ArrayList<>();
        if (loop.isStalled(Loop.TIMEOUT)) {
            found.add(stalled());
        }
        List<String> omitted = records.omissions();
        if (!omitted.isEmpty()) {
            found.add(recordFull(omitted));
        }
        return found;
    }

    public NetworkReplica networks() {
        return networks;
    }

    public Map<GossipDrop, Long> drops() throws IOException {
        return loop.call(
                () ->
                        Arrays.stream(GossipDrop.values())
                                .collect(Collectors.toMap(reason -> reason, gossip::dropped)));
    }

    /// See [Gossip#latencies].
    public Map<NodeId, Long> latencies() throws IOException {
        return loop.call(() -> gossip.latencies(host.nanoTime()));
    }

    /// The content of this node's record, including what it has no room for.
    public NodeContent wanted() {
        return records.wanted();
    }

    /// The valid secrets and the evicted nodes.
    public Keyring keyring() {
        return secrets.keyring();
    }

    public PeerEpochs peerEpochs() {
        return peerEpochs;
    }

    /// Removes dead nodes from the lists of all nodes, and returns those that it has removed.
    public Set<NodeId> forget(Collection<NodeId> ids) throws IOException {
        return loop.call(
                () -> {
                    Set<NodeId> forgotten = new HashSet<>();
                    for (NodeId id : ids) {
                        if (gossip.forget(id, host.nanoTime())
                                || (gossip.member(id) == null && pending.forget(id))) {
                            forgotten.add(id);
                        }
                    }
                    publishView();
                    return forgotten;
                });
    }

    /// See [Gossip#probeAnswered].
    public void probeAnswered(NodeId id) {
        loop.offer(() -> gossip.probeAnswered(id, host.nanoTime()));
    }

    /// See [Gossip#tunnelReceived].
    public void tunnelReceived(NodeId id) {
        loop.offer(
                () -> {
                    gossip.tunnelReceived(id, host.nanoTime());
                    reschedule();
                });
    }

    /// Tells the other nodes that this one leaves. Keep the loop running for a moment, so that they
    /// receive it.
    public void leave() throws IOException {
        loop.run(
                () -> {
                    records.leave();
                    gossip.leave(host.nanoTime());
                    reschedule();
                });
    }

    /// Whether a node may get the newest secret although it proved only an older one.
    public boolean isMember(NodeRecord record) throws IOException {
        return loop.call(() -> gossip.isMember(record));
    }

    List<DroppedMember> droppedMembers() throws IOException {
        return loop.call(gossip::droppedMembers);
    }

    /// Whether a datagram has come through the tunnel after this time.
    public boolean hasHeardSince(long nanos) {
        return heardNanos - nanos > 0;
    }

    /// Whether no peer has been alive after this time.
    public boolean isAloneSince(long nanos) {
        return view.isAlone() && nanos - hadLivePeerNanos >= 0;
    }

    public List<KnownNode> known() throws IOException {
        return loop.call(gossip::known);
    }

    /// Adds a node that a join exchange admitted, see [Gossip#admit].
    public void admit(KnownNode joiner, int tag) throws IOException {
        loop.run(
                () -> {
                    gossip.admit(joiner, tag, host.nanoTime());
                    publishView();
                    records.saveRecords();
                });
    }

    /// Adds the nodes, secrets and evictions that a member sent in response to our join.
    public void welcomed(JoinAction.Joined joined) throws IOException {
        loop.run(
                () -> {
                    gossip.welcomed(joined, host.nanoTime());
                    publishView();
                    records.saveRecords();
                    secrets.save(); // now, so that the caller sees a new secret
                });
    }

    private void announceSecrets() throws IOException {
        publishNow(content -> content.withEpochs(keyring().tags()), 0);
        publishView();
    }

    /// Publishes a newer record if `change` changes the content. The record is saved before it is
    /// sent, so that no sequence number is used twice.
    public void publish(UnaryOperator<NodeContent> change) {
        loop.offer(() -> publishNow(change, 0));
    }

    /// @param url null if this node is no entry point
    public void publishEntryPoint(@Nullable WebSocketUrl url) {
        loop.offer(
                () -> {
                    records.setEntryPoint(url);
                    publishNow(content -> content, 0);
                });
    }

    @Override
    public void publishKeys(WireguardKeys keys) throws IOException {
        loop.run(
                () -> {
                    if (records.renew(keys)) {
                        gossip.publish(records.own(), host.nanoTime());
                        publishView();
                    }
                });
    }

    /// Verifies and stores a record that a known member sent outside the tunnel.
    public void learn(NodeRecord record) {
        loop.offer(
                () -> {
                    if (gossip.member(record.id()) != null) {
                        KnownNode sender = new KnownNode(record, MemberState.ALIVE, 1);
                        gossip.learn(List.of(sender), host.nanoTime());
                    }
                });
    }

    /// This node's record with a sequence number above `sequence`. Publishes a new one if
    /// necessary.
    public NodeRecord recordAbove(long sequence) throws IOException {
        return loop.call(
                () -> {
                    if (records.hasLeft()) {
                        throw new IOException("this node has left the cluster");
                    }
                    clones.newerRecordDemanded(records.own(), sequence, host.nanoTime());
                    publishNow(content -> content, sequence);
                    return records.own();
                });
    }

    private long onTimer(long nowNanos) throws IOException {
        answerNewerRecord();
        names.publishIfAllowed();
        long next = gossip.onTimer(nowNanos);
        if (!bind()) {
            next = Deadlines.earlier(next, nowNanos + OverlaySocket.REBIND_NANOS);
        }
        refreshNames();
        names.saveIfDue(nowNanos);
        networks.correctReservationIfDue(nowNanos);
        networks.saveIfChanged();
        absences.saveIfDue(nowNanos);
        if (records.isDue(nowNanos)) {
            saveDeferred();
        }
        if (statusNanos - nowNanos <= 0) {
            publishStatus(nowNanos);
        }
        return records.dueNanos(next);
    }

    private void publishStatus(long nowNanos) {
        statusNanos = nowNanos + STATUS_NANOS;
        status =
                new GossipStatus(
                        clones.present(nowNanos),
                        gossip.unanswered(nowNanos),
                        gossip.apart(),
                        gossip.unreadable(nowNanos));
    }

    /// If the disk is full, the node keeps running; `status` reports the problem with the state
    /// directory.
    private void saveDeferred() {
        try {
            secrets.save();
            if (records.hasUnsavedRecords()) {
                records.saveRecords();
            }
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "not saved reason={0}", e.getMessage());
        }
    }

    private void onDatagram(IpAddress from, byte[] payload) {
        if (payload.length <= Gossip.MAX_DATAGRAM) { // bounds memory: thousands may be queued
            loop.offer(
                    () -> {
                        heardNanos = host.nanoTime();
                        gossip.onDatagram(from, payload, host.nanoTime());
                        clones.heard(heardNanos);
                        networks.refresh();
                        if (!names.isConfirmed()) {
                            refreshNames();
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
        if (records.renew(change, known)) {
            gossip.publish(records.own(), host.nanoTime());
            publishView();
        }
    }

    /// Supersedes the newest record that others hold of this node. If the rate limit or a full disk
    /// prevents that, the timer tries again.
    private void answerNewerRecord() {
        long sequence = outrunBy;
        if (sequence < records.own().sequence() || !answers.take(host.nanoTime())) {
            return;
        }
        outrunBy = 0; // first, so that a number without a successor cannot fail every timer run
        try {
            publishNow(content -> content, sequence);
        } catch (IOException e) {
            outrunBy = sequence;
            LOG.log(Level.DEBUG, "record not renewed reason={0}", e.getMessage());
        }
    }

    private void refreshNames() {
        // Claims first: a name counts only if its node owns the address.
        publishViewIfOutdated();
        names.refresh();
    }

    private void publishViewIfOutdated() {
        if (viewOutdated) {
            publishView();
        }
    }

    private void publishView() {
        if (!view.isAlone()) {
            hadLivePeerNanos = host.nanoTime();
        }
        view = new MembersView(records.own(), gossip.members());
        viewOutdated = false;
        publishStatus(host.nanoTime());
        listener.membersChanged();
        loop.dueBy(records.dueNanos(gossip.nextDeadline()));
    }

    /// Sends the gossip core's datagrams and handles its events. Called on the loop.
    private final class CoreOutbox implements Gossip.Outbox {
        @Override
        public void send(NodeId to, IpAddress toAddress, byte[] payload) {
            socket.send(toAddress, payload);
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
                    if (names.changed()) { // once per datagram
                        loop.offer(GossipLoop.this::refreshNames);
                    }
                }
                case GossipEvent.Forgotten(NodeId id) -> {
                    clones.forget(id);
                    memberLog.forget(id);
                    changed();
                }
                case GossipEvent.EpochsChanged _ -> secrets.changed();
                case GossipEvent.Evicted _ -> {
                    secrets.changed();
                    changed();
                }
                case GossipEvent.SecretDue(NodeRecord holder, int under) ->
                        listener.secretDue(holder, under);
                case GossipEvent.RotationDue() -> loop.offer(secrets::rotate);
                case GossipEvent.OwnRecordOutrun(long sequence, long instance) -> {
                    if (clones.ownRecordSuperseded(
                            records.own(), sequence, instance, host.nanoTime())) {
                        listener.foreignRecord(instance);
                    }
                    outrunBy = Math.max(outrunBy, sequence);
                    loop.offer(GossipLoop.this::answerNewerRecord);
                }
                case GossipEvent.RecoveryDue(NodeRecord target) -> listener.recoveryDue(target);
            }
        }

        private void changed() {
            records.recordsChanged(host.nanoTime());
            // The event may come from within an unfinished call of the core: publish once, after
            // it.
            if (!viewOutdated) {
                viewOutdated = true;
                loop.offer(GossipLoop.this::publishViewIfOutdated);
            }
        }
    }

    static Diagnosis notListening(String error) {
        return ProblemCode.GOSSIP_NOT_LISTENING
                .of("gossip cannot listen on UDP " + Gossip.PORT + " of the node address")
                .because(error)
                .fix(
                        "find the program that uses the port on this host, and stop it",
                        "ss -ulpn 'sport = :" + Gossip.PORT + "'");
    }

    static Diagnosis stalled() {
        return ProblemCode.AGENT_STALLED
                .of("the gossip loop is not responding")
                .fix("restart the agent on this host", "systemctl restart warren");
    }

    static Diagnosis recordFull(List<String> omitted) {
        return ProblemCode.RECORD_FULL
                .of("this node's record is full")
                .because("peers do not learn its " + NameList.all(omitted))
                .fix(RecordBudget.REMEDY);
    }
}
