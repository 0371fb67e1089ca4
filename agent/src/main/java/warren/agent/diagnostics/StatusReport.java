// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.agent.container.Container;
import warren.agent.host.Host;
import warren.agent.kernel.ByteCounts;
import warren.agent.member.GossipLoop;
import warren.agent.member.Keyring;
import warren.agent.member.Ownership;
import warren.agent.member.SecretRotator;
import warren.agent.problem.ProblemCode;
import warren.agent.reconcile.Reconciler;
import warren.agent.store.SavedNode;
import warren.agent.tunnel.PeerWatch;
import warren.cluster.gossip.Unreadable;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeContent;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.RecordBudget;
import warren.control.ContainerStatus;
import warren.control.Finding;
import warren.control.KeyStatus;
import warren.control.Membership;
import warren.control.NodeRef;
import warren.control.NodeStatus;
import warren.control.PeerCount;
import warren.control.PeerStatus;
import warren.control.SecretStatus;
import warren.control.Status;
import warren.net.DeviceState;
import warren.net.IpPrefix;
import warren.net.PeerState;

/// Reports the state of the loops in the records of the API. Immutable, thread-safe.
public final class StatusReport {
    private static final Logger LOG = System.getLogger(StatusReport.class.getName());

    /// How long `warren peers` still shows a node that left, so that operators can check that it
    /// did.
    private static final long LEFT_SHOWN_NANOS = TimeUnit.MINUTES.toNanos(3);

    private final Host host;
    private final SavedNode node;
    private final GossipLoop gossip;
    private final Reconciler reconciler;
    private final SecretRotator secretRotator;

    public StatusReport(
            Host host,
            SavedNode node,
            GossipLoop gossip,
            Reconciler reconciler,
            SecretRotator secretRotator) {
        this.host = host;
        this.node = node;
        this.gossip = gossip;
        this.reconciler = reconciler;
        this.secretRotator = secretRotator;
    }

    public Membership membership() {
        NodeRecord own = gossip.view().own();
        return new Membership(
                node.cluster().id().toString(),
                node.cluster().network().toString(),
                own.name(),
                own.id().toString(),
                address(own));
    }

    public Status status(List<Finding> problems, PeerCount peers, KeyStatus key) {
        Ownership ownership = Ownership.of(node.cluster(), gossip.view());
        NodeRecord own = gossip.view().own();
        NodeContent content = own.content();
        return new Status(
                        Status.State.JOINED,
                        node.cluster().id().toString(),
                        node.cluster().network().toString(),
                        new NodeStatus(
                                own.name(),
                                own.id().toString(),
                                address(own),
                                content.wireguardKey().toBase64(),
                                host.tunnel().kind(),
                                texts(ownership.blocks(own)),
                                content.endpoints().stream().map(Object::toString).toList(),
                                NodeRecord.currentVersion(),
                                VersionReport.capabilities(own)),
                        containers(),
                        List.of(),
                        secret(),
                        peers,
                        unencrypted(),
                        VersionReport.count(ownership.others()),
                        key)
                .withFindings(problems);
    }

    /// Input that this node cannot read, and content that its own record has no room for.
    public List<Finding> formatProblems() {
        List<Finding> problems =
                new ArrayList<>(VersionReport.problems(unreadable(), gossip.view()));
        List<String> omitted = gossip.omissions();
        if (!omitted.isEmpty()) {
            problems.add(
                    ProblemCode.RECORD_FULL.of(
                            "this node's record is full, so peers do not learn its "
                                    + String.join(", ", omitted),
                            RecordBudget.REMEDY));
        }
        return problems;
    }

    private List<Unreadable> unreadable() {
        try {
            return gossip.unreadable();
        } catch (IOException _) { // `status` reports a stalled gossip loop separately
            return List.of();
        }
    }

    /// @param blocked peers on trusted subnets that VXLAN does not reach
    public List<Finding> vxlanBlocked(Set<NodeId> blocked) {
        String names =
                gossip.view().members().stream()
                        .filter(member -> member.state() == MemberState.ALIVE)
                        .filter(member -> blocked.contains(member.id()))
                        .map(member -> member.record().name())
                        .sorted()
                        .collect(Collectors.joining(", "));
        return names.isEmpty()
                ? List.of()
                : List.of(
                        ProblemCode.VXLAN_BLOCKED.of(
                                "UDP 4789 to "
                                        + names
                                        + " is blocked, so traffic uses WireGuard although the LAN is trusted",
                                "open the port there"));
    }

    private List<String> unencrypted() {
        return gossip.view().members().stream()
                .filter(member -> reconciler.selectedPaths().isUnencrypted(member.id()))
                .map(member -> member.record().name())
                .toList();
    }

    /// The number of the newest secret, and which nodes have it as far as this node knows.
    public SecretStatus secret() {
        Keyring keyring = gossip.keyring();
        int tag = keyring.newest().tag();
        List<SecretStatus.Waiting> waiting = new ArrayList<>();
        int alive = 0;
        for (Member member : gossip.view().members()) {
            boolean has = member.record().content().epochs().contains(tag);
            boolean there = member.state() == MemberState.ALIVE;
            alive += there ? 1 : 0;
            if (!has && member.state().isListed()) {
                waiting.add(
                        new SecretStatus.Waiting(
                                member.record().name(), member.id().toString(), there));
            }
        }
        List<NodeRef> evicted =
                keyring.evictions().stream()
                        .map(each -> new NodeRef(each.name(), each.evicted().toString()))
                        .distinct()
                        .toList();
        return new SecretStatus(keyring.newest().number(), alive + 1, waiting, evicted)
                .withSchedule(secretRotator.status());
    }

    private List<ContainerStatus> containers() {
        return reconciler.attached().stream()
                .sorted(Comparator.comparing(Container::title))
                .map(StatusReport::container)
                .toList();
    }

    private static ContainerStatus container(Container container) {
        return new ContainerStatus(container.title(), container.address().toString());
    }

    /// The other nodes as `warren peers` shows them.
    public List<PeerStatus> peers() {
        DeviceState device = device();
        device.destroy();
        // Not by key: during a rotation, the device may still have the previous one.
        Map<IpPrefix, PeerState> byAddress = new HashMap<>();
        for (PeerState peer : device.peers()) {
            peer.allowedIps().forEach(allowed -> byAddress.put(allowed, peer));
        }

        Ownership ownership = Ownership.of(node.cluster(), gossip.view());
        Instant now = host.instant();
        List<Unreadable> unreadable = unreadable();
        Map<NodeId, String> names = names();
        return gossip.view().members().stream()
                .filter(member -> isShown(member, host.nanoTime()))
                .map(
                        member ->
                                peer(
                                        member,
                                        byAddress.get(IpPrefix.of(member.address())),
                                        names,
                                        ownership,
                                        unreadable,
                                        now))
                .toList();
    }

    /// The same peers with counters up to five seconds old, without waiting for the tunnel.
    public List<PeerSummary> recentPeers() {
        Map<NodeId, PeerState> recent = reconciler.recentPeers();
        Map<NodeId, String> names = names();
        Instant now = host.instant();
        long nowNanos = host.nanoTime();
        List<PeerSummary> peers = new ArrayList<>();
        for (Member member : gossip.view().members()) {
            PeerState state = recent.get(member.id());
            if (isShown(member, nowNanos)) {
                boolean session =
                        state != null && PeerState.isFresh(lastHandshake(member.id(), state), now);
                peers.add(
                        new PeerSummary(
                                member.record().name(),
                                member.id().toString(),
                                member.state().name().toLowerCase(Locale.ROOT),
                                path(member.id(), session, names),
                                state == null
                                        ? null
                                        : new ByteCounts(state.rxBytes(), state.txBytes())));
            }
        }
        return peers;
    }

    private Map<NodeId, String> names() {
        Map<NodeId, String> names = new HashMap<>();
        gossip.view().members().forEach(each -> names.put(each.id(), each.record().name()));
        return names;
    }

    /// The state of the tunnel's device; without peers if the tunnel does not run.
    private DeviceState device() {
        try {
            return reconciler.device();
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "tunnel does not answer reason={0}", e.getMessage());
            return new DeviceState(null, 0, 0, List.of());
        }
    }

    static boolean isShown(Member member, long nowNanos) {
        return member.state().isListed()
                || (member.state() == MemberState.LEFT
                        && nowNanos - member.stateSinceNanos() < LEFT_SHOWN_NANOS);
    }

    private PeerStatus peer(
            Member member,
            @Nullable PeerState state,
            Map<NodeId, String> names,
            Ownership ownership,
            List<Unreadable> unreadable,
            Instant now) {
        NodeRecord record = member.record();
        Instant handshake = state == null ? null : lastHandshake(member.id(), state);
        Long age = age(handshake, now);
        boolean direct = PeerState.isFresh(handshake, now);
        return new PeerStatus(
                record.name(),
                record.id().toString(),
                address(record),
                record.content().wireguardKey().toBase64(),
                member.state().name().toLowerCase(Locale.ROOT),
                path(record.id(), direct, names),
                state == null || state.endpoint() == null ? null : state.endpoint().toString(),
                age,
                state == null ? 0 : state.rxBytes(),
                state == null ? 0 : state.txBytes(),
                reconciler.selectedPaths().mtu(record.id()),
                texts(ownership.blocks(record)),
                record.version(),
                VersionReport.capabilities(record),
                unreadable.stream()
                        .filter(input -> input.sender().equals(record.id()))
                        .map(input -> VersionReport.describe(input, gossip.view()).line())
                        .toList());
    }

    private @Nullable Instant lastHandshake(NodeId id, PeerState state) {
        PeerWatch.Contact contact = reconciler.contacts().get(id);
        return state.lastHandshake() != null || contact == null
                ? state.lastHandshake()
                : contact.lastHandshake();
    }

    private String path(NodeId peer, boolean session, Map<NodeId, String> names) {
        if (reconciler.selectedPaths().isUnencrypted(peer)) {
            return "vxlan";
        }
        if (!session) {
            return "none";
        }
        NodeId relay = reconciler.selectedPaths().relay(peer);
        return relay == null
                ? "direct"
                : "relayed by " + names.getOrDefault(relay, relay.toString());
    }

    private static @Nullable Long age(@Nullable Instant handshake, Instant now) {
        return handshake == null
                ? null
                : (Long) Math.max(0, Duration.between(handshake, now).toSeconds());
    }

    private String address(NodeRecord record) {
        return NodeAddress.of(node.cluster().id(), record.id()).toString();
    }

    private static List<String> texts(List<IpPrefix> prefixes) {
        return prefixes.stream().map(IpPrefix::toString).toList();
    }
}
