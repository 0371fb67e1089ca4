// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.join;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import warren.agent.base.store.SavedNode;
import warren.agent.machine.host.Host;
import warren.agent.machine.host.Loop;
import warren.agent.membership.member.GossipLoop;
import warren.cluster.join.JoinFailure;
import warren.cluster.node.HostPort;
import warren.cluster.node.IdentityKey;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.policy.WorkerPolicy;
import warren.cluster.secret.EpochSecret;
import warren.control.Diagnosis;
import warren.control.RefusedException;
import warren.net.IpAddress;

/// Repeats the join exchange with members, to find lost peers or to get a secret that others hold.
/// Thread-safe; each exchange runs on its own thread.
public final class Rejoiner {
    private static final Logger LOG = System.getLogger(Rejoiner.class.getName());

    /// How many addresses one attempt tries; each takes 3 s if nothing answers. Attempts repeat
    /// indefinitely, with other addresses.
    private static final int MAX_ADDRESSES = 8;

    private static final int MAX_FETCHES = 16;

    /// How long a member that refused to send its secret is not asked again.
    private static final long FETCH_RETRY_NANOS = TimeUnit.MINUTES.toNanos(1);

    /// How many members are tried as the owner of one address. Private addresses can repeat.
    private static final int MAX_OWNERS = 3;

    /// Receives the response of the member that accepted this node.
    public interface WelcomeHandler {
        void welcome(JoinDialer.Welcome welcome) throws IOException;
    }

    private final Host host;
    private final SavedNode node;
    private final GossipLoop gossip;
    private final WelcomeHandler handler;
    private final AtomicBoolean recovering = new AtomicBoolean();

    /// The members that are being asked for their secret: each once, and at most [#MAX_FETCHES].
    /// Several at a time, so that one that does not answer does not block the others.
    private final Set<NodeId> fetching = ConcurrentHashMap.newKeySet();

    private final Denials denials;
    private final Refusals refusals;

    public Rejoiner(Host host, SavedNode node, GossipLoop gossip, WelcomeHandler handler) {
        this.host = host;
        this.node = node;
        this.gossip = gossip;
        this.handler = handler;
        this.denials = new Denials(host, gossip);
        this.refusals = new Refusals(host, gossip, denials);
    }

    /// Why this node is no longer a member, and what to do; null while it is one.
    public @Nullable Diagnosis exclusion() {
        return refusals.exclusion();
    }

    /// @param author the name of the evicting node, according to the member that has denied this
    ///     node; null if it has named no known node
    public record OwnEviction(@Nullable String author) {}

    /// Null unless the [#exclusion] is an eviction.
    public @Nullable OwnEviction ownEviction() {
        return denials.believedEviction();
    }

    /// Whether a member has denied this node, even if that is not yet an [#exclusion].
    public boolean isDenied() {
        return denials.believed() != null || denials.doubted() != null;
    }

    /// Refuses what only a member may do. An evicted node must not rotate the secret, for example.
    public void requireMember() throws RefusedException {
        Diagnosis reason = exclusion();
        if (reason != null) {
            throw reason.refusal();
        }
    }

    /// Why this node is excluded, or which members share no secret with it.
    public List<Diagnosis> problems() {
        return refusals.problems();
    }

    /// The problem with one member; null unless it shares no secret with this node.
    public @Nullable Diagnosis explain(NodeId member) {
        return refusals.explain(member);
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
        if (refusals.isRefusedWithin(FETCH_RETRY_NANOS, holder.id())) {
            return;
        }
        if (fetching.size() < MAX_FETCHES && fetching.add(holder.id())) {
            start("secret", () -> askForSecret(holder, under), () -> fetching.remove(holder.id()));
        }
    }

    /// Tries the addresses in order, on the calling thread, until a member accepts or denies this
    /// node. An agent that rejects its secrets may belong to another cluster, and is skipped.
    ///
    /// @param expected the member that should answer, if known
    public JoinDialer.Welcome joinAt(List<JoinAddress> addresses, @Nullable NodeId expected)
            throws IOException {
        List<FailedDial> failures = new ArrayList<>();
        for (JoinAddress address : addresses) {
            try {
                int newest = gossip.keyring().newest().tag();
                JoinDialer.Welcome welcome = join(address);
                refusals.notRefusedAt(address);
                accept(welcome);
                if (gossip.keyring().newest().tag() != newest) {
                    presentNewSecret(address);
                }
                return welcome;
            } catch (JoinDialer.NotJoinedException e) {
                if (e.reason() == JoinFailure.WRONG_SECRET) {
                    identify(address, expected);
                    failures.add(
                            FailedDial.of(
                                    address,
                                    FailedDial.Cause.WRONG_SECRET,
                                    "rejects this node's secrets"));
                    continue;
                }
                refusals.notRefusedAt(address);
                if (e.reason() != null) {
                    if (expected != null && isDenial(e)) {
                        refusals.refusedBy(expected);
                    }
                    throw e;
                }
                failures.addAll(e.dials());
            }
        }
        throw new JoinDialer.NotJoinedException(failures);
    }

    /// Gives the member the record that lists the secret just received. Until it has that record,
    /// the two derive different preshared keys, so the record cannot travel through the tunnel.
    private void presentNewSecret(JoinAddress address) throws IOException {
        try {
            join(address);
        } catch (JoinDialer.NotJoinedException e) { // the member tries the new secret later
            LOG.log(Level.DEBUG, "new record not delivered reason={0}", e.getMessage());
        }
    }

    /// Runs an exchange on its own thread, since resolving names may block for a long time.
    private void start(String name, Loop.Task exchange, Runnable end) {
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
        List<HostPort> seeds =
                new ArrayList<>(target == null ? seeds(MemberState::isListed) : addresses(target));
        seeds.removeAll(addresses(gossip.view().own()));
        if (seeds.isEmpty()) {
            return;
        }
        Collections.shuffle(seeds, host.random());
        if (target == null) { // hundreds of dead members must not crowd out the other addresses
            Set<HostPort> likely = seeds(MemberState::isPresent);
            seeds.sort(Comparator.comparing(seed -> !likely.contains(seed)));
        }
        List<HostPort> some = seeds.subList(0, Math.min(MAX_ADDRESSES, seeds.size()));
        joinAt(JoinAddress.tcp(some), target == null ? null : target.id());
    }

    private void askForSecret(NodeRecord holder, int under) throws IOException {
        IpAddress address = NodeAddress.of(node.cluster().id(), holder.id());
        HostPort inTunnel = HostPort.of(address, holder.content().joinPort());
        List<EpochSecret> shared =
                gossip.keyring().secrets().stream().filter(it -> it.tag() == under).toList();
        try {
            if (!shared.isEmpty()) {
                accept(join(new JoinAddress.Tcp(inTunnel), shared, holder, null));
            }
        } catch (JoinDialer.NotJoinedException e) {
            // The tunnel authenticates even a REFUSED frame.
            if (isDenial(e) || e.reason() == JoinFailure.WRONG_SECRET) {
                refusals.refusedBy(holder.id());
            }
            throw e;
        }
    }

    private static boolean isDenial(JoinDialer.NotJoinedException e) {
        return e.reason() == JoinFailure.EVICTED || e.reason() == JoinFailure.OUTDATED;
    }

    private void accept(JoinDialer.Welcome welcome) throws IOException {
        refusals.acceptedBy(welcome.joined().responder().id());
        LOG.log(
                Level.INFO,
                "reconnected to a member name={0} nodes={1}",
                welcome.joined().responder().name(),
                Integer.toString(welcome.joined().nodes().size()));
        handler.welcome(welcome);
    }

    /// A member that was restored from a backup may use keys that its later records have replaced.
    /// No tunnel works until it has seen the latest record, and it cannot dial a node behind NAT to
    /// get it.
    private JoinDialer.Welcome join(JoinAddress address) throws IOException {
        JoinDialer.Welcome welcome = join(address, gossip.keyring().secrets(), null, null);
        NodeRecord used = welcome.joined().responder();
        NodeRecord newer =
                gossip.view().members().stream()
                        .map(Member::record)
                        .filter(it -> it.id().equals(used.id()) && it.replaces(used))
                        .findFirst()
                        .orElse(null);
        return newer == null ? welcome : join(address, gossip.keyring().secrets(), null, newer);
    }

    /// Tries the secrets in order, since a member may still use an older one.
    private JoinDialer.Welcome join(
            JoinAddress address,
            List<EpochSecret> secrets,
            @Nullable NodeRecord responder,
            @Nullable NodeRecord newerRecord)
            throws IOException {
        for (int i = 0; ; i++) {
            EpochSecret secret = secrets.get(i);
            try {
                return new JoinDialer(
                                host,
                                node.cluster().id(),
                                secret,
                                node.identity(),
                                _ -> null,
                                newerRecord,
                                this::isAdmin,
                                null)
                        .join(List.of(address), gossip::recordAbove);
            } catch (JoinDialer.NotJoinedException e) {
                JoinFailure reason = e.reason();
                if (reason != null && isDenial(e)) {
                    denials.add(reason, e.argument, secret, responder);
                }
                if (reason != JoinFailure.WRONG_SECRET || i == secrets.size() - 1) {
                    throw e;
                }
            }
        }
    }

    private boolean isAdmin(IdentityKey node) {
        return gossip.view().members().stream()
                .anyMatch(it -> WorkerPolicy.isAdmin(node, it.record()));
    }

    /// Finds out whether the agent that rejected all secrets is a member, and which epoch it has.
    private void identify(JoinAddress address, @Nullable NodeId expected) {
        List<NodeRecord> owners =
                gossip.peerEpochs().members().stream()
                        .filter(WorkerPolicy::speaksForSecrets)
                        .filter(
                                it ->
                                        it.id().equals(expected)
                                                || JoinAddress.tcp(addresses(it)).contains(address))
                        .sorted(Comparator.comparing(it -> !it.id().equals(expected)))
                        .limit(MAX_OWNERS)
                        .toList();
        int own = gossip.keyring().newest().number();
        for (NodeRecord owner : owners) {
            OptionalInt epoch = new EpochDialer(host, node).exchange(address, owner, own);
            if (epoch.isPresent()) {
                gossip.peerEpochs().reported(owner.id(), epoch.getAsInt());
                refusals.refusedBy(owner.id());
                return;
            }
        }
        owners.forEach(owner -> refusals.refusedAt(owner.id(), address));
    }

    /// The saved seeds, and the addresses of the members in the given states.
    private Set<HostPort> seeds(Predicate<MemberState> states) {
        Set<HostPort> seeds = new LinkedHashSet<>(node.settings().seeds());
        gossip.view().members().stream()
                .filter(member -> states.test(member.state()))
                .forEach(member -> seeds.addAll(addresses(member.record())));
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
