// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.status;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import warren.agent.machine.container.Container;
import warren.agent.machine.host.Loop;
import warren.agent.membership.feature.NodeCore;
import warren.agent.membership.map.NetworkMap;
import warren.agent.membership.member.Keyring;
import warren.agent.membership.member.SecretRotator;
import warren.agent.membership.member.WorkerRoles;
import warren.agent.membership.peer.PathLoop;
import warren.cluster.node.ClusterDescriptor;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.secret.Epochs;
import warren.control.ContainerStatus;
import warren.control.KeyStatus;
import warren.control.LaggingNode;
import warren.control.Membership;
import warren.control.NodeRef;
import warren.control.NodeStatus;
import warren.control.PathInfo;
import warren.control.PeerStatus;
import warren.control.SecretStatus;
import warren.control.Status;
import warren.net.PeerState;
import warren.paths.Contact;

/// Reports the map and the tunnel's counters in the records of the API. Thread-safe.
///
/// @param refresh updates the contacts of `paths`, and waits for the reconcile loop to do so
public record StatusReport(
        NodeCore core, PathLoop paths, SecretRotator secretRotator, Loop.Task refresh) {
    private static final Logger LOG = System.getLogger(StatusReport.class.getName());

    /// How long `warren peers` still shows a node that left, so that operators can confirm the
    /// departure.
    private static final long LEFT_SHOWN_NANOS = TimeUnit.MINUTES.toNanos(3);

    public Membership membership() {
        ClusterDescriptor cluster = core.map().get().cluster();
        NodeRecord own = core.map().get().own();
        return new Membership(
                cluster.id().toString(),
                cluster.network().toString(),
                own.name(),
                own.id().toString(),
                NodeAddress.of(cluster.id(), own.id()).toString(),
                false,
                false,
                WorkerRoles.rights(own, core.gossip().networks().table()));
    }

    public Status status(HealthReport health, KeyStatus key) {
        NetworkMap now = core.map().get();
        NodeRecord own = now.own();
        Membership self = membership();
        NodeStatus node =
                new NodeStatus(
                        self.name(),
                        self.id(),
                        self.address(),
                        own.content().wireguardKey().toBase64(),
                        core.host().tunnel().kind(),
                        texts(now.blocks(own)),
                        texts(own.content().endpoints()),
                        NodeRecord.currentVersion(),
                        VersionReport.capabilities(own),
                        WorkerRoles.rights(own, core.gossip().networks().table()));
        List<ContainerStatus> containers =
                now.local().containers().stream()
                        .sorted(Comparator.comparing(Container::title))
                        .map(it -> new ContainerStatus(it.title(), it.address().toString()))
                        .toList();
        List<String> unencrypted =
                now.view().members().stream()
                        .map(Member::id)
                        .filter(now::usesVxlan)
                        .map(now::name)
                        .toList();
        return new Status(
                Status.State.JOINED,
                self.cluster(),
                self.network(),
                node,
                containers,
                secret(),
                health.count(),
                unencrypted,
                VersionReport.count(now.peers()),
                key,
                health.findings());
    }

    /// The number of the newest secret, and which nodes have it as far as this node knows.
    public SecretStatus secret() {
        Keyring keyring = core.gossip().keyring();
        int tag = keyring.newest().tag();
        List<SecretStatus.Waiting> waiting = new ArrayList<>();
        int aliveCount = 1;
        for (Member peer : core.map().get().peers()) {
            boolean alive = peer.state() == MemberState.ALIVE;
            aliveCount += alive ? 1 : 0;
            if (!core.map().get().presence(peer.id()).isAbsent()
                    && !peer.record().content().epochs().contains(tag)) {
                waiting.add(
                        new SecretStatus.Waiting(
                                peer.record().name(), peer.id().toString(), alive));
            }
        }
        List<NodeRef> evicted =
                keyring.evictions().stream()
                        .map(each -> new NodeRef(each.name(), each.evicted().toString()))
                        .distinct()
                        .toList();
        return new SecretStatus(keyring.newest().number(), aliveCount, waiting, evicted)
                .withSchedule(secretRotator.status());
    }

    /// The members that lack the newest secret, and how close they are to a lockout.
    public List<LaggingNode> laggingNodes() {
        List<LaggingNode> lagging = new ArrayList<>();
        for (Member peer : core.map().get().peers()) {
            int missed = core.gossip().keyring().missed(peer.record().content().epochs());
            if (missed > 0 && !core.map().get().presence(peer.id()).hasVanished()) {
                int left = Epochs.KEPT - 1 - missed;
                lagging.add(new LaggingNode(peer.record().name(), peer.id().toString(), left));
            }
        }
        return lagging;
    }

    /// The other nodes as `warren peers` shows them, with current counters.
    public List<PeerStatus> peers() {
        return summaries(currentContacts()).stream().map(this::status).toList();
    }

    /// The peers that [#peers] lists, with counters up to five seconds old. Waits for no loop.
    public List<PeerSummary> recentPeers() {
        return summaries(paths::contact);
    }

    /// One peer, with current counters.
    public PeerSummary peer(Member member) {
        Contact contact = currentContacts().apply(member.id());
        return PeerSummary.of(core.map().get(), member, contact, core.host().instant());
    }

    /// The path to a peer. Reads the tunnel's counters only if the last reading shows no session.
    public PathInfo path(Member member) {
        NetworkMap now = core.map().get();
        PeerSummary known =
                PeerSummary.of(now, member, paths.contact(member.id()), core.host().instant());
        return (known.path() != null ? known : peer(member)).pathInfo(now);
    }

    private Function<NodeId, Contact> currentContacts() {
        try {
            refresh.run();
            return paths::contact;
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "tunnel does not answer reason={0}", e.getMessage());
            return _ -> Contact.NONE;
        }
    }

    private List<PeerSummary> summaries(Function<NodeId, Contact> contacts) {
        NetworkMap now = core.map().get();
        Instant time = core.host().instant();
        return now.view().members().stream()
                .filter(this::isShown)
                .map(it -> PeerSummary.of(now, it, contacts.apply(it.id()), time))
                .toList();
    }

    private boolean isShown(Member member) {
        return member.state().isListed()
                || (member.state() == MemberState.LEFT
                        && core.host().nanoTime() - member.stateSinceNanos() < LEFT_SHOWN_NANOS);
    }

    private PeerStatus status(PeerSummary peer) {
        NetworkMap now = core.map().get();
        NodeRecord record = peer.member().record();
        PeerState state = peer.contact().state();
        Duration forgetAfter = record.forgetAfter();
        return new PeerStatus(
                record.name(),
                record.id().toString(),
                peer.member().address().toString(),
                record.content().wireguardKey().toBase64(),
                peer.state(),
                peer.endpoint(),
                peer.handshakeSeconds(core.host().instant()),
                state == null ? 0 : state.rxBytes(),
                state == null ? 0 : state.txBytes(),
                now.mtu(record.id()),
                texts(now.blocks(record)),
                record.version(),
                VersionReport.capabilities(record),
                core.gossip().status().unreadable().stream()
                        .filter(input -> input.sender().equals(record.id()))
                        .map(input -> VersionReport.describe(input, now).line())
                        .toList(),
                peer.pathInfo(now),
                forgetAfter == null ? null : (Long) forgetAfter.toSeconds(),
                record.entryPoint() != null,
                WorkerRoles.rights(record, core.gossip().networks().table()));
    }

    private static List<String> texts(List<?> values) {
        return values.stream().map(Object::toString).toList();
    }
}
