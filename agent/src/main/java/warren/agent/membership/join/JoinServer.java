// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.join;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import warren.agent.base.store.SavedNode;
import warren.agent.machine.host.Host;
import warren.agent.machine.host.JoinHandler;
import warren.agent.machine.host.JoinPort;
import warren.agent.machine.host.JoinRelay;
import warren.agent.membership.member.GossipLoop;
import warren.agent.membership.member.MemberListener;
import warren.cluster.join.Invitation;
import warren.cluster.join.InvitationId;
import warren.cluster.join.InvitationIssuer;
import warren.cluster.join.JoinAction;
import warren.cluster.join.JoinResponder;
import warren.cluster.join.JoinToken;
import warren.cluster.join.Redemption;
import warren.cluster.join.SecretLifetime;
import warren.cluster.node.Capability;
import warren.cluster.node.ClusterDescriptor;
import warren.cluster.node.HostPort;
import warren.cluster.node.KnownNode;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.WorkerLimits;
import warren.cluster.secret.ClusterSecret;
import warren.cluster.secret.Epoch;
import warren.cluster.secret.Eviction;
import warren.control.Diagnosis;
import warren.control.NodeRef;
import warren.control.RefusedException;
import warren.net.IpAddress;

/// The member's side of join exchanges: decides which nodes may join and what they receive.
/// Thread-safe.
public final class JoinServer implements JoinHandler, JoinResponder.Cluster, Closeable {
    private static final Logger LOG = System.getLogger(JoinServer.class.getName());

    /// An evicted node that is running contacts some member at least every 15 seconds.
    private static final long EVICTED_RETENTION_NANOS = Duration.ofSeconds(30).toNanos();

    /// A new node would not know which addresses the missing ones own.
    private static final String MIGRATING = Redemption.Denied.MIGRATING.message();

    private final Host host;
    private final SavedNode node;
    private final GossipLoop gossip;
    private final Supplier<@Nullable Diagnosis> exclusion;
    private final MemberListener listener;
    private final InvitationIssuer invitations;
    private final SecretFileExpiry secretFile;

    /// Evicted nodes that proved their identity, and when.
    private final Map<NodeId, Long> evictedCallers = new ConcurrentHashMap<>();

    /// The listener on the join port; null while it is not open.
    private volatile @Nullable JoinPort socket;

    private boolean closed;

    /// Why the port could not be opened.
    private volatile @Nullable Diagnosis listenProblem;

    /// @param exclusion returns why this node is no longer a member; null while it is one
    public JoinServer(
            Host host,
            SavedNode node,
            GossipLoop gossip,
            Supplier<@Nullable Diagnosis> exclusion,
            MemberListener listener,
            InvitationIssuer invitations,
            SecretFileExpiry secretFile) {
        this.host = host;
        this.node = node;
        this.gossip = gossip;
        this.exclusion = exclusion;
        this.listener = listener;
        this.invitations = invitations;
        this.secretFile = secretFile;
    }

    /// Opens the join port unless it is open. The node also runs without it: another program may
    /// have taken it while the agent was stopped.
    public synchronized void open(int port) {
        if (socket != null || closed) {
            return;
        }
        try {
            socket = host.listen(port, this);
            listenProblem = null;
        } catch (IOException e) {
            listenProblem = MemberProblems.joinPortInUse(port, e);
        }
    }

    /// Closes the port permanently: a later [#open] does nothing.
    @Override
    public synchronized void close() throws IOException {
        JoinPort last = socket;
        socket = null;
        closed = true;
        if (last != null) {
            last.close();
        }
    }

    /// Connects to the holder of an invitation, at the first of its addresses that accepts. See
    /// [JoinPort#dial].
    public boolean dialHolder(HostPort holder, InvitationId id) throws IOException {
        JoinPort port = socket;
        if (port == null) {
            throw new IOException("this node's join port is not open");
        }
        IOException failure = new UnknownHostException(holder.host());
        for (InetAddress address : InetAddress.getAllByName(holder.host())) {
            try {
                return port.dial(address, holder.port(), Invitation.greeting(id));
            } catch (IOException e) {
                failure = e;
            }
        }
        throw failure;
    }

    /// The token with which others join. It lists this node's endpoints first, then those of other
    /// members, so that it still works if one seed is dead.
    ///
    /// @param fallbacks addresses that no record advertises, listed last
    public JoinToken token(List<HostPort> fallbacks) throws IOException {
        Diagnosis reason = exclusion.get();
        if (reason != null) {
            throw reason.refusal().withContext("no token: ");
        }
        if (!gossip.pendingPeers().isEmpty()) {
            throw RefusedException.of("no token: " + MIGRATING, "`warren status` lists them");
        }
        Set<HostPort> seeds = new LinkedHashSet<>(Rejoiner.addresses(gossip.view().own()));
        gossip.view().alive().forEach(member -> seeds.addAll(Rejoiner.addresses(member.record())));
        seeds.addAll(fallbacks);
        if (seeds.isEmpty()) {
            throw Diagnosis.of("this node has no address that others could reach")
                    .fix("give this host an address")
                    .fix("advertise an address with `warren endpoint --set HOST`")
                    .refusal();
        }
        secretFile.rotateIfRefused();
        return new JoinToken(
                node.cluster().id(),
                gossip.keyring().newest().clusterSecret(),
                seeds.stream().limit(JoinToken.MAX_SEEDS).toList());
    }

    /// Refuses if this node is no longer a member: it would admit nodes into a cluster of its own.
    @Override
    public JoinResponder responder() {
        if (exclusion.get() != null) {
            throw new UncheckedIOException(new IOException("this node is no longer a member"));
        }
        JoinResponder responder =
                new JoinResponder(
                        node.cluster().id(),
                        gossip.keyring().clusterSecrets(),
                        node.identity(),
                        this,
                        host.random());
        responder.redeemWith(this::redeem);
        responder.exchangeEpochsWith(gossip.peerEpochs());
        return responder;
    }

    @Override
    public @Nullable JoinRelay relay() {
        return node.own().isWorker() ? new JoinRelay(new AdminDialer(host, gossip)) : null;
    }

    private Redemption redeem(InvitationId id, NodeId holder) {
        try {
            secretFile.rotateIfRefused();
        } catch (IOException _) { // `status` reports the cause
            return Redemption.Denied.NOT_SAVED;
        }
        return invitations.redeem(id, holder);
    }

    @Override
    public @Nullable WorkerLimits invitedAs(NodeId id) {
        return invitations.invitedAs(id);
    }

    @Override
    public boolean admitsNewNodes(ClusterSecret newest) {
        return !secretFile.refuses(newest);
    }

    @Override
    public @Nullable SecretLifetime secretLifetime() {
        return secretFile.lifetime();
    }

    @Override
    public void install(JoinAction.Install wanted, IpAddress source) throws IOException {
        NodeRecord record = wanted.newcomer().record();
        boolean known = gossip.isMember(record);
        // Every node that has been a member has claimed addresses.
        boolean isNew = record.content().claims().isEmpty() && !known;
        if (isNew && !gossip.pendingPeers().isEmpty()) {
            throw new IOException(MIGRATING);
        }
        if (isNew && record.isTooOld()) {
            throw new IOException(
                    record.name()
                            + " needs Warren "
                            + NodeRecord.OLDEST_VERSION
                            + " or later to join");
        }
        if (isNew
                && !record.supports(Capability.WORKERS)
                && gossip.view().listed().stream().anyMatch(it -> it.record().isWorker())) {
            throw new IOException(
                    record.name()
                            + " needs a later version of Warren to join a cluster with workers");
        }
        if (!known) {
            listener.admitted(record, source);
        }
        gossip.admit(wanted.newcomer(), wanted.tag());
        if (known) {
            LOG.log(
                    Level.DEBUG,
                    "member resynchronized name={0} id={1} source={2}",
                    record.name(),
                    record.id(),
                    source);
        }

        listener.installed(record.id(), source);
    }

    /// Reports a join port that cannot be opened, and each evicted node that connected recently.
    public List<Diagnosis> problems() {
        long nowNanos = host.nanoTime();
        evictedCallers.values().removeIf(at -> nowNanos - at > EVICTED_RETENTION_NANOS);
        List<Diagnosis> problems = new ArrayList<>();
        Diagnosis notListening = listenProblem;
        if (notListening != null) {
            problems.add(notListening);
        }
        for (Eviction eviction : gossip.keyring().evictions()) {
            if (evictedCallers.containsKey(eviction.evicted())) {
                problems.add(
                        MemberProblems.stillRunning(
                                new NodeRef(eviction.name(), eviction.evicted().toString())));
            }
        }
        return problems;
    }

    @Override
    public ClusterDescriptor descriptor() {
        ClusterDescriptor saved = node.cluster();
        int epoch = gossip.keyring().newest().number();
        return new ClusterDescriptor(saved.id(), saved.name(), saved.network(), epoch);
    }

    @Override
    public @Nullable NodeId evictedBy(NodeId id) {
        return gossip.keyring().evictions().stream()
                .filter(it -> it.evicted().equals(id))
                .map(it -> it.author().id())
                .findFirst()
                .orElse(null);
    }

    @Override
    public boolean isEvicted(NodeId id) {
        boolean evicted = evictions().stream().anyMatch(it -> it.evicted().equals(id));
        if (evicted) {
            evictedCallers.put(id, host.nanoTime());
        }
        return evicted;
    }

    @Override
    public boolean isMember(NodeRecord record) {
        try {
            return gossip.isMember(record);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public List<Epoch> epochs() {
        return gossip.keyring().epochs();
    }

    @Override
    public List<Eviction> evictions() {
        return gossip.keyring().evictions();
    }

    @Override
    public void supersede(NodeRecord held) {
        NodeRecord own = gossip.view().own();
        try {
            if (held.replaces(own)) {
                NodeRecord _ = gossip.recordAbove(held.sequence());
            }
        } catch (IOException e) { // the member shows the record again with its next attempt
            LOG.log(Level.WARNING, "record not renewed reason={0}", e.getMessage());
        }
    }

    @Override
    public List<KnownNode> known() {
        try {
            return gossip.known();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
