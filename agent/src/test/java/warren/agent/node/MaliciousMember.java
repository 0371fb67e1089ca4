// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import warren.agent.base.store.SavedNode;
import warren.agent.machine.host.AgentSocket;
import warren.agent.machine.host.JoinHandler;
import warren.cluster.gossip.ExtremeGossip;
import warren.cluster.join.JoinAction;
import warren.cluster.join.JoinResponder;
import warren.cluster.node.ClusterDescriptor;
import warren.cluster.node.KnownNode;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.Nodes;
import warren.cluster.secret.ClusterSecret;
import warren.cluster.secret.Epoch;
import warren.cluster.secret.Eviction;
import warren.control.NodeRequest;
import warren.net.IpAddress;

/// Misuses the keys of an agent in memory.
final class MaliciousMember {
    final ExtremeGossip gossip;
    private final Agents.Agent agent;
    private final SavedNode node;

    MaliciousMember(Agents.Agent agent, Random random) throws IOException {
        this.agent = agent;
        this.node = agent.saved();
        this.gossip =
                new ExtremeGossip(
                        node.cluster().id(), node.identity(), node.secrets(), node.own(), random);
    }

    /// Replaces the socket on which an agent exchanges datagrams with other agents.
    static AgentSocket takeOverSocket(Agents agents, Agents.Agent agent) throws IOException {
        agent.components().core.socket().close();
        var map = agent.components().core.map();
        var socket =
                new AgentSocket(agent.host(), agent.nodeAddress(), it -> map.get().memberAt(it));
        socket.start();
        agents.pass(Duration.ZERO);
        return socket;
    }

    NodeRequest request() {
        return new NodeRequest(node.identity().id().toString());
    }

    void send(Agents.Agent victim, byte[] datagram) throws IOException {
        victim.host()
                .receiveGossip(NodeAddress.of(node.cluster().id(), node.identity().id()), datagram);
    }

    /// Tells every node that connects that it was evicted, or else that it is outdated.
    void denyEveryone(boolean asEvicted) throws IOException {
        agent.host()
                .listen(node.own().content().joinPort(), new Denier(node, asEvicted, List.of()));
    }

    /// Tells the victim that the cluster holds its record with this number. Only the number is
    /// sent, so a real attacker would not need the victim's identity.
    void claimSequence(SavedNode victim, long sequence) throws IOException {
        NodeRecord held =
                NodeRecord.sign(
                        victim.own().content().withSequence(sequence),
                        victim.identity(),
                        node.cluster().id());
        agent.host()
                .listen(
                        node.own().content().joinPort(),
                        new Denier(node, false, List.of(KnownNode.unheard(held))));
    }

    private record Denier(SavedNode node, boolean asEvicted, List<KnownNode> known)
            implements JoinHandler, JoinResponder.Cluster {
        @Override
        public JoinResponder responder() {
            return new JoinResponder(
                    node.cluster().id(),
                    node.secrets().stream().map(ClusterSecret.class::cast).toList(),
                    node.identity(),
                    this,
                    new Random(1));
        }

        @Override
        public void install(JoinAction.Install wanted, IpAddress source) throws IOException {
            throw new IOException("no node is admitted");
        }

        @Override
        public ClusterDescriptor descriptor() {
            return node.cluster();
        }

        @Override
        public boolean isEvicted(NodeId id) {
            return asEvicted;
        }

        @Override
        public boolean isMember(NodeRecord record) {
            return !known.isEmpty();
        }

        @Override
        public List<Epoch> epochs() {
            return List.of(new Epoch(Nodes.secret(-1), null));
        }

        @Override
        public List<Eviction> evictions() {
            return List.of();
        }
    }
}
