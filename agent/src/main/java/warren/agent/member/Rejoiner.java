// SPDX-License-Identifier: Apache-2.0
package warren.agent.member;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import warren.agent.host.Host;
import warren.agent.problem.ProblemCode;
import warren.agent.store.SavedNode;
import warren.cluster.join.JoinFailure;
import warren.cluster.node.HostPort;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.secret.ClusterSecret;
import warren.control.Finding;

/// Repeats the join exchange with members, to find lost peers or to get a secret that others hold.
/// Thread-safe; each exchange runs on its own thread.
public final class Rejoiner {
    private static final Logger LOG = System.getLogger(Rejoiner.class.getName());

    /// How many addresses one attempt tries; each takes 3 s if nothing answers. Attempts repeat for
    /// ever, with other addresses.
    private static final int ADDRESSES = 8;

    private static final int FETCHES = 16;

    /// How long a member that refused its secret is not asked again.
    private static final long ASK_AGAIN_NANOS = TimeUnit.MINUTES.toNanos(1);

    /// How long a refusal counts. Members that do not answer this node are asked more often.
    private static final long REFUSED_NANOS = TimeUnit.MINUTES.toNanos(5);

    /// How many members `status` names that are apart.
    private static final int NAMED = 4;

    /// Refusals that mean that the member and this node follow different secrets.
    private static final Set<JoinFailure> APART =
            EnumSet.of(JoinFailure.EVICTED, JoinFailure.OUTDATED, JoinFailure.WRONG_SECRET);

    private static final String JOIN_ANEW =
            "run `warren leave --force` and `warren join -` to rejoin";

    /// Receives a member's answer.
    public interface Home {
        void welcome(JoinDialer.Welcome welcome) throws IOException;
    }

    private final Host host;
    private final SavedNode node;
    private final GossipLoop gossip;
    private final Home home;
    private final AtomicBoolean recovering = new AtomicBoolean();

    /// The members that are being asked for their secret: each once, and at most [#FETCHES].
    /// Several at a time, so that one that does not answer does not block the others.
    private final Set<NodeId> fetching = ConcurrentHashMap.newKeySet();

    /// When members refused this node because of its secret, or because they evicted it.
    private final Map<NodeId, Long> refusals = new ConcurrentHashMap<>();

    /// Why the cluster does not take this node back; null while it does.
    private volatile @Nullable Finding outcast;

    public Rejoiner(Host host, SavedNode node, GossipLoop gossip, Home home) {
        this.host = host;
        this.node = node;
        this.gossip = gossip;
        this.home = home;
    }

    /// Why this node is no longer a member, and what to do; null while it is one.
    public @Nullable String outcast() {
        Finding out = outcast;
        return out == null ? null : out.line();
    }

    /// What separates other members from this node: one sentence, if anything does.
    ///
    /// @param others those that are [#apart]
    public List<Finding> problems(Set<NodeRecord> others) {
        Finding out = outcast;
        if (out != null) { // this alone explains why others refuse this node
            return List.of(out);
        }
        if (others.isEmpty()) {
            return List.of();
        }
        List<String> apart = others.stream().map(NodeRecord::name).sorted().toList();
        int more = apart.size() - NAMED;
        return List.of(
                ProblemCode.SECRET_MISMATCH.of(
                        String.join(", ", apart.subList(0, Math.min(NAMED, apart.size())))
                                + (more > 0 ? ", " + more + " more" : "")
                                + " and this node have incompatible cluster secrets",
                        "on the nodes that should return, " + JOIN_ANEW));
    }

    /// The members that follow another secret than this node. Neither accepts the other's.
    public Set<NodeRecord> apart() throws IOException {
        Set<NodeRecord> apart = new HashSet<>(gossip.apart());
        int newest = gossip.standing().newest().tag();
        for (Member member : gossip.view().members()) {
            if (member.state().isListed()
                    && isRefusedWithin(REFUSED_NANOS, member.id())
                    && !member.record().content().epochs().contains(newest)) {
                apart.add(member.record());
            }
        }
        return apart;
    }

    private boolean isRefusedWithin(long nanos, NodeId holder) {
        Long at = refusals.get(holder);
        return at != null && host.nanoTime() - at < nanos;
    }

    /// Looks for lost peers: for `target`, or for any known node if null.
    public void recover(@Nullable NodeRecord target) {
        if (recovering.compareAndSet(false, true)) {
            start("recovery", () -> findPeers(target), () -> recovering.set(false));
        }
    }

    /// Asks a member for a secret that this node lacks. The member was just heard through the
    /// tunnel.
    ///
    /// @param under the tag of a secret that both hold
    public void fetchSecret(NodeRecord holder, int under) {
        if (isRefusedWithin(ASK_AGAIN_NANOS, holder.id())) {
            return;
        }
        if (fetching.size() < FETCHES && fetching.add(holder.id())) {
            start("secret", () -> askForSecret(holder, under), () -> fetching.remove(holder.id()));
        }
    }

    /// Runs one exchange on the calling thread.
    void joinAt(List<HostPort> addresses) throws IOException {
        welcome(join(addresses));
    }

    private interface Exchange {
        void run() throws IOException;
    }

    /// Runs an exchange on its own thread, since resolving names may block for long.
    private void start(String name, Exchange exchange, Runnable end) {
        host.start(
                name,
                () -> {
                    try {
                        exchange.run();
                    } catch (IOException e) {
                        LOG.log(Level.DEBUG, "{0} failed reason={1}", name, e.getMessage());
                    } finally {
                        end.run();
                    }
                });
    }

    private void findPeers(@Nullable NodeRecord target) throws IOException {
        List<HostPort> seeds = new ArrayList<>(target == null ? seeds() : addresses(target));
        seeds.removeAll(addresses(gossip.view().own()));
        if (seeds.isEmpty()) {
            return;
        }
        Collections.shuffle(seeds, Random.from(host.random()));
        List<HostPort> some = seeds.subList(0, Math.min(ADDRESSES, seeds.size()));
        ask(target, () -> join(some));
    }

    private void askForSecret(NodeRecord holder, int under) throws IOException {
        HostPort inTunnel =
                HostPort.of(
                        NodeAddress.of(node.cluster().id(), holder.id()),
                        holder.content().joinPort());
        for (ClusterSecret secret : gossip.standing().secrets()) {
            if (secret.tag() == under) {
                ask(holder, () -> join(List.of(inTunnel), secret));
            }
        }
    }

    private interface Question {
        JoinDialer.Welcome put() throws IOException;
    }

    /// Remembers whether the member refuses this node.
    private void ask(@Nullable NodeRecord member, Question question) throws IOException {
        try {
            welcome(question.put());
            if (member != null) {
                refusals.remove(member.id());
            }
        } catch (JoinDialer.NotJoinedException e) {
            if (member != null && e.reason() != null && APART.contains(e.reason())) {
                refusals.put(member.id(), host.nanoTime());
            }
            throw e;
        }
    }

    private void welcome(JoinDialer.Welcome welcome) throws IOException {
        outcast = null;
        LOG.log(
                Level.INFO,
                "reconnected to a member name={0} nodes={1}",
                welcome.joined().responder().name(),
                Integer.toString(welcome.joined().nodes().size()));
        home.welcome(welcome);
    }

    /// Tries the newest secret first, then the older ones, which a member may still use.
    private JoinDialer.Welcome join(List<HostPort> seeds) throws IOException {
        JoinDialer.NotJoinedException unknown = null;
        for (ClusterSecret secret : gossip.standing().secrets()) {
            try {
                return join(seeds, secret);
            } catch (JoinDialer.NotJoinedException e) {
                if (e.reason() != JoinFailure.WRONG_SECRET) {
                    throw e;
                }
                unknown = e;
            }
        }
        if (unknown == null) {
            throw new IllegalStateException("a node holds a secret");
        }
        // After a migration, the peer may be the one that is behind.
        if (isAlone() && gossip.pendingPeers().isEmpty()) {
            outcast =
                    ProblemCode.SECRET_OUTDATED.of(
                            "a member rejects all of this node's secrets: the cluster secret was"
                                    + " rotated too many times while it was offline",
                            JOIN_ANEW);
        }
        throw unknown;
    }

    /// Joins with one secret. A member's refusal counts only if it was under our newest secret: a
    /// member with an older one may have been misled. If no member is alive, every refusal counts.
    private JoinDialer.Welcome join(List<HostPort> seeds, ClusterSecret secret) throws IOException {
        try {
            return new JoinDialer(host, node.cluster().id(), secret, node.identity())
                    .join(seeds, gossip::recordAbove);
        } catch (JoinDialer.NotJoinedException e) {
            if (isAlone() || secret.equals(gossip.standing().newest().secret())) {
                refused(e.reason());
            }
            throw e;
        }
    }

    private void refused(@Nullable JoinFailure reason) {
        if (reason == JoinFailure.EVICTED) {
            outcast = ProblemCode.EVICTED.of("this node was evicted from the cluster", JOIN_ANEW);
        } else if (reason == JoinFailure.OUTDATED && gossip.pendingPeers().isEmpty()) {
            outcast =
                    ProblemCode.SECRET_OUTDATED.of(
                            "the cluster rotated its secret and has no earlier record of this"
                                    + " node",
                            JOIN_ANEW);
        }
    }

    private boolean isAlone() {
        return gossip.view().members().stream()
                .noneMatch(member -> member.state() == MemberState.ALIVE);
    }

    private Set<HostPort> seeds() {
        Set<HostPort> seeds = new LinkedHashSet<>(node.settings().seeds());
        for (Member member : gossip.view().members()) {
            if (member.state().isListed()) {
                seeds.addAll(addresses(member.record()));
            }
        }
        return seeds;
    }

    /// The underlay addresses at which a node accepts join exchanges.
    public static List<HostPort> addresses(NodeRecord record) {
        int port = record.content().joinPort();
        return record.content().endpoints().stream()
                .map(endpoint -> new HostPort(endpoint.host(), port))
                .toList();
    }
}
