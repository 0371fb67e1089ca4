// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import warren.cluster.join.JoinAction;
import warren.cluster.join.JoinInitiator;
import warren.cluster.join.JoinPipe;
import warren.cluster.network.NetworkCodec;
import warren.cluster.network.NetworkEntry;
import warren.cluster.node.Identity;
import warren.cluster.node.KnownNode;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeContent;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.Nodes;
import warren.cluster.node.OverlayNetwork;
import warren.cluster.node.WireWriter;
import warren.cluster.node.WorkerLimits;
import warren.cluster.secret.Epoch;
import warren.cluster.secret.EpochSecret;
import warren.net.IpPrefix;

/// Root on a worker of a [MemoryCluster]: it has the node's keys, and sends whatever it likes.
final class HostileWorker {
    static final WorkerLimits WIDER =
            new WorkerLimits(
                    OverlayNetwork.DEFAULT, Map.of(0, 0, 1, 0, 2, 0), Set.of("db"), true, "vps");

    /// Everything that an admin has sent in a join exchange of this class.
    final List<JoinAction.Joined> welcomes = new ArrayList<>();

    private final MemoryCluster cluster;
    private final MemoryNode node;
    private final Random random;
    private final Identity invented;

    HostileWorker(MemoryCluster cluster, MemoryNode node) {
        this.cluster = cluster;
        this.node = node;
        this.random = cluster.random();
        this.invented = Identity.generate(random);
    }

    /// Each way in which a worker could try to gain rights with a record of its own.
    List<Supplier<NodeRecord>> escalations() {
        NodeRecord own = node.gossip().own();
        WorkerLimits limits = own.content().limits();
        Duration timeout = own.forgetAfter();
        long sequence = own.sequence() + 1;
        NodeContent admin = Nodes.content(own.name(), sequence).withEpochs(own.content().epochs());
        NodeContent worker = admin.withLimits(limits);
        Duration other = timeout == null ? Duration.ofHours(1) : null;
        return List.of(
                () -> sign(admin, timeout),
                () -> sign(admin.withLimits(WIDER), timeout),
                () -> sign(Nodes.content("db", sequence).withLimits(limits), timeout),
                () -> sign(worker, other),
                () -> sign(worker.withTrusted(List.of(IpPrefix.parse("192.0.2.0/24"))), timeout),
                () -> sign(worker.withClaims(List.of(Nodes.claim("10.100.193.0/28", 1))), timeout));
    }

    /// The records of an admin and of a worker that nobody has invited.
    List<Supplier<NodeRecord>> inventions() {
        NodeContent content = Nodes.content("invented", 1);
        WorkerLimits limits = node.gossip().own().content().limits();
        return List.of(
                () -> NodeRecord.sign(content, invented, Nodes.CLUSTER),
                () -> NodeRecord.sign(content.withLimits(limits), invented, Nodes.CLUSTER));
    }

    private NodeRecord sign(NodeContent content, Duration timeout) {
        return NodeRecord.signWithOptionalFields(
                content, null, null, timeout, node.identity(), Nodes.CLUSTER);
    }

    /// Sends a datagram of every type with extreme values, and a few well-aimed lies.
    ///
    /// @param subjects the nodes about which it lies
    void attack(MemoryNode victim, List<NodeRecord> subjects) {
        NodeRecord to = victim.gossip().own();
        var extreme =
                new ExtremeGossip(
                        Nodes.CLUSTER, node.identity(), secrets(), node.gossip().own(), random);
        for (int i = 0; i < ExtremeGossip.TYPES; i++) {
            victim.receive(node, extreme.next(to, subjects, Instant.EPOCH));
        }
        victim.receive(node, extreme.unknownSecret(to));
        sendEntry(victim, new NetworkEntry.Rule("warren", "db", 1L << 40, "*"));
        sendRecord(victim, pick(escalations()).get(), MemberState.ALIVE, 1);
        sendRecord(victim, pick(inventions()).get(), MemberState.ALIVE, 1);
        NodeRecord subject = pick(subjects);
        MemberState state = pick(List.of(MemberState.values()));
        int incarnation = 1 + random.nextInt(1000);
        switch (random.nextInt(3)) {
            case 0 -> sendRecord(victim, subject, state, incarnation);
            case 1 -> sendState(victim, subject, state, incarnation);
            default -> sendSummary(victim, subject, state, incarnation);
        }
    }

    /// Presents a record that it should not have, under one of its secrets.
    void joinDishonestly(MemoryNode admin) {
        join(admin, pick(random.nextBoolean() ? escalations() : inventions()).get());
    }

    /// Returns the last step on this side of the exchange.
    JoinAction join(MemoryNode admin, NodeRecord record) {
        Identity identity = record.id().equals(node.id()) ? node.identity() : invented;
        var initiator =
                new JoinInitiator(
                        "admin",
                        Nodes.CLUSTER,
                        pick(secrets()),
                        identity,
                        record,
                        random,
                        _ -> null);
        initiator.believe(_ -> true);
        JoinAction last =
                JoinPipe.run(initiator, admin.responder(), it -> admin.admit(it, node)).getLast();
        if (last instanceof JoinAction.Joined joined) {
            welcomes.add(joined);
        }
        return last;
    }

    /// A welcome in its own name that lists an invented admin, and lacks all other members.
    JoinAction.Joined falseWelcome(List<Epoch> epochs) {
        NodeRecord own = node.gossip().own();
        return new JoinAction.Joined(
                MemoryNode.DESCRIPTOR,
                own,
                List.of(
                        new KnownNode(own, MemberState.ALIVE, 1),
                        new KnownNode(inventions().getFirst().get(), MemberState.ALIVE, 1)),
                new JoinAction.News(epochs, List.of()));
    }

    void sendRecord(MemoryNode to, NodeRecord record, MemberState state, int incarnation) {
        send(to, GossipLayout.GOSSIP, body(GossipUpdate.node(record, state, incarnation)));
    }

    /// Names the receiver as the accuser.
    void sendState(MemoryNode to, NodeRecord about, MemberState state, int incarnation) {
        var update =
                new GossipUpdate.State(about.id(), state, about.sequence(), incarnation, to.id());
        send(to, GossipLayout.GOSSIP, body(GossipUpdate.state(update)));
    }

    /// Reports a state in an anti-entropy exchange.
    void sendSummary(MemoryNode to, NodeRecord about, MemberState state, int incarnation) {
        var entry =
                new GossipDatagram.Entry(
                        about.id(), about.sequence(), about.tag(), state, incarnation);
        WireWriter body = new WireWriter();
        GossipDatagram.write(
                body, new GossipDatagram.Bucket(SyncTree.bucketOf(about.id()), List.of(entry)));
        send(to, GossipLayout.SYNC_ENTRIES, body);
    }

    void sendEntry(MemoryNode to, NetworkEntry entry) {
        send(to, GossipLayout.NETWORK_ENTRIES, body(NetworkCodec.encode(entry)));
    }

    /// Claims that the target of an indirect probe has answered.
    void acknowledge(MemoryNode to, int number) {
        send(to, GossipLayout.ACK, number, new WireWriter());
    }

    void send(MemoryNode to, int type, WireWriter body) {
        send(to, type, 1, body);
    }

    private void send(MemoryNode to, int type, int number, WireWriter body) {
        var receiver = new MemberEntry(to.gossip().own(), MemberState.ALIVE, 1, 0);
        var sender = new MemberEntry(node.gossip().own(), MemberState.ALIVE, 1, 0);
        to.receive(
                node,
                new GossipSeal(node.identity(), secrets())
                        .seal(receiver, sender, type, number, body));
    }

    private static WireWriter body(byte[] bytes) {
        return new WireWriter().put(bytes);
    }

    private List<EpochSecret> secrets() {
        return node.gossip().epochs().stream().map(Epoch::secret).toList();
    }

    private <T> T pick(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }
}
