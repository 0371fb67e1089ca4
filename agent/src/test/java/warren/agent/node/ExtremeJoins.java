// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import warren.agent.base.store.SavedNode;
import warren.agent.machine.host.JoinConnection;
import warren.agent.machine.host.JoinHandler;
import warren.agent.membership.join.Dialers;
import warren.agent.membership.join.JoinAddress;
import warren.agent.membership.join.JoinDialer;
import warren.agent.membership.join.Rejoiner;
import warren.cluster.gossip.ExtremeGossip;
import warren.cluster.gossip.Secrets;
import warren.cluster.join.EpochExchange;
import warren.cluster.join.JoinAction;
import warren.cluster.join.JoinMessage;
import warren.cluster.join.JoinResponder;
import warren.cluster.node.ClusterDescriptor;
import warren.cluster.node.ClusterId;
import warren.cluster.node.ExtremeValues;
import warren.cluster.node.Identity;
import warren.cluster.node.IdentityKey;
import warren.cluster.node.KnownNode;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeContent;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.OverlayNetwork;
import warren.cluster.node.RecordJudge;
import warren.cluster.secret.ClusterSecret;
import warren.cluster.secret.Epoch;
import warren.cluster.secret.Epochs;
import warren.cluster.secret.Eviction;
import warren.cluster.secret.Rotation;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// A malicious member's side of join exchanges, in both roles. Its agent keeps running, and follows
/// the rotations. It does not evict honest nodes, omit them from its list or give them unrelated
/// secrets: any member may exclude nodes, and they must then rejoin.
final class ExtremeJoins {
    private static final String LONGEST_NAME = "x".repeat(NodeContent.MAX_NAME_LENGTH);

    private final Agents.Agent bad;
    private final SavedNode node;
    private final ClusterId cluster;
    private final Identity invented;
    private final ExtremeGossip gossip;
    private final ExtremeValues values;
    private final MessageKinds kinds;

    ExtremeJoins(Agents.Agent bad, ExtremeGossip gossip, ExtremeValues values, MessageKinds kinds)
            throws IOException {
        this.bad = bad;
        this.node = bad.saved();
        this.cluster = node.cluster().id();
        this.invented = Identity.generate(values.random());
        this.gossip = gossip;
        this.values = values;
        this.kinds = kinds;
        kinds.expect(JoinMessage.class);
        kinds.expect(JoinMessage.Denial.class);
    }

    /// Joins as an invented node.
    void present(Agents.Agent victim) throws IOException {
        SavedNode target = victim.saved();
        Identity joiner = Identity.generate(values.random());
        NodeRecord record = gossip.record(target.own(), joiner);
        Dialers.of(bad.host(), cluster, target.secrets().getFirst(), joiner)
                .join(JoinAddress.tcp(Rejoiner.addresses(target.own())), _ -> record);
        kinds.handled(JoinMessage.Present.class);
    }

    /// Reports an epoch in a request, and the highest epoch in the reply that follows a refusal.
    void exchangeEpochs(Agents.Agent victim) throws IOException {
        NodeRecord target = victim.saved().own();
        InetAddress address = InetAddress.getByAddress(victim.host().address().toBytes());
        try (JoinConnection connection = bad.host().dial(address, target.content().joinPort());
                var exchange = new EpochExchange(cluster, node.identity(), target)) {
            connection.write(
                    exchange.start(values.pick(1, Integer.MAX_VALUE - 1), values.random()));
            assertTrue(exchange.onBytes(Objects.requireNonNull(connection.read())));
            assertTrue(exchange.peerEpoch().isPresent());
        }
        Response response = new Response(victim);
        response.accepted = List.of(secret(Integer.MAX_VALUE));
        assertThrows(JoinDialer.NotJoinedException.class, response::deliver);
        assertTrue(response.wasAskedForEpoch);
    }

    /// Sends each denial that a [JoinResponder] can be made to send to an honest node.
    void deny(Agents.Agent victim) throws IOException {
        Response evicted = new Response(victim);
        evicted.evicts = true;
        deny(evicted, JoinMessage.Denial.EVICTED, "was evicted");

        Response outdated = new Response(victim);
        outdated.known.clear();
        outdated.rotate(0);
        deny(outdated, JoinMessage.Denial.OUTDATED, "has rotated its secret");

        Response full = new Response(victim);
        full.known =
                Collections.nCopies(RecordJudge.MAX_RECORDS + 1, KnownNode.unheard(node.own()));
        deny(full, JoinMessage.Denial.FULL, "no room");

        // Only the number is sent, so a real attacker would not need the victim's identity.
        SavedNode target = victim.saved();
        NodeContent newer = target.own().content().withSequence(Long.MAX_VALUE - values.pick(0, 1));
        Response stale = new Response(victim);
        stale.known.add(KnownNode.unheard(NodeRecord.sign(newer, target.identity(), cluster)));
        deny(stale, JoinMessage.Denial.SEQUENCE, "newer record");
    }

    private void deny(Response response, JoinMessage.Denial denial, String expected) {
        String failure =
                assertThrows(JoinDialer.NotJoinedException.class, response::deliver).toString();
        assertTrue(failure.contains(expected), failure);
        kinds.handled(JoinMessage.Denied.class, denial);
    }

    /// Welcomes the victim with arbitrary states of all nodes.
    ///
    /// @param evictions for each new secret, how many nodes that never existed it evicts
    void welcome(Agents.Agent victim, int... evictions) throws IOException {
        Response response = new Response(victim);
        IntStream.of(evictions).forEach(response::rotate);
        response.known.add(KnownNode.unheard(gossip.record(victim.saved().own(), invented)));
        response.known.replaceAll(
                it ->
                        new KnownNode(
                                it.record(), values.pick(MemberState.values()), values.integer()));
        JoinAction.Joined joined = response.deliver();
        assertEquals(response.known, joined.nodes());
        assertEquals(Secrets.MAX_EVICTIONS, joined.news().evictions().size());
        assertEquals(response.chain.secrets(), victim.saved().secrets());
        kinds.handled(
                JoinMessage.Welcome.class,
                JoinMessage.Evictions.class,
                JoinMessage.Nodes.class,
                JoinMessage.End.class);
    }

    private ClusterSecret secret(int number) {
        return new ClusterSecret(number, ClusterSecret.random(values.random()).toBytes());
    }

    private Eviction eviction() {
        byte[] key = new byte[IdentityKey.LENGTH];
        values.random().nextBytes(key);
        return Eviction.sign(new IdentityKey(key).id(), LONGEST_NAME, node.identity(), cluster);
    }

    /// Starts with the victim's secrets and members, which any member can fetch.
    private final class Response
            implements JoinHandler, JoinResponder.Cluster, EpochExchange.Peers {
        private final NodeComponents victim;
        List<ClusterSecret> accepted;
        Epochs chain;
        List<KnownNode> known;
        boolean evicts;
        boolean wasAskedForEpoch;

        Response(Agents.Agent to) throws IOException {
            victim = to.components();
            chain = new Epochs(victim.gossip.keyring().epochs());
            accepted = victim.gossip.keyring().clusterSecrets();
            known = new ArrayList<>(victim.gossip.known());
        }

        void rotate(int evictions) {
            ClusterSecret next = secret(chain.newest().number() + 1);
            List<Eviction> evicted =
                    Stream.generate(ExtremeJoins.this::eviction).limit(evictions).toList();
            chain =
                    chain.with(
                            new Epoch(
                                    next,
                                    Rotation.sign(
                                            next,
                                            chain.newest().clusterSecret(),
                                            evicted,
                                            node.identity(),
                                            cluster)));
        }

        /// Makes the victim connect, as it does when it has lost a peer.
        JoinAction.Joined deliver() throws IOException {
            int port = node.own().content().joinPort();
            bad.host().listen(port, this);
            try {
                return victim.core
                        .rejoiner()
                        .joinAt(JoinAddress.tcp(Rejoiner.addresses(node.own())), node.own().id())
                        .joined();
            } finally {
                bad.host().listen(port, bad.components().joins.server);
            }
        }

        @Override
        public JoinResponder responder() {
            var responder =
                    new JoinResponder(cluster, accepted, node.identity(), this, values.random());
            responder.exchangeEpochsWith(this);
            return responder;
        }

        @Override
        public void install(JoinAction.Install wanted, IpAddress source) {}

        @Override
        public ClusterDescriptor descriptor() {
            var network = new OverlayNetwork(IpPrefix.parse("10.0.0.0/16"));
            return new ClusterDescriptor(
                            cluster, values.pick("", "\0".repeat(255)), network, values.integer())
                    .withFlatNetwork(values.random().nextBoolean());
        }

        @Override
        public boolean isEvicted(NodeId id) {
            return evicts;
        }

        @Override
        public boolean isMember(NodeRecord record) {
            return !known.isEmpty();
        }

        @Override
        public List<Epoch> epochs() {
            return chain.held();
        }

        @Override
        public List<Eviction> evictions() {
            return Collections.nCopies(Secrets.MAX_EVICTIONS, eviction());
        }

        @Override
        public List<KnownNode> known() {
            return known;
        }

        @Override
        public List<NodeRecord> members() {
            return known.stream().map(KnownNode::record).toList();
        }

        @Override
        public void reported(NodeId member, int epoch) {
            wasAskedForEpoch = true;
        }
    }
}
