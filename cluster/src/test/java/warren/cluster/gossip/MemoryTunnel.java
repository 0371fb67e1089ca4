// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import warren.cluster.simulation.WireGuardModel;
import warren.cluster.simulation.WireGuardModel.Crossing;
import warren.cluster.simulation.WireGuardModel.Message;
import warren.cluster.simulation.WireGuardModel.Type;

/// The WireGuard interface of a simulated node, with a [WireGuardModel] for each peer in use. It
/// outlives the process of its node, but not the machine. Handshakes that cross fail, as they do in
/// the kernel, because that is the harder case for gossip.
final class MemoryTunnel {
    private final MemoryCluster cluster;
    private final MemoryNode node;
    private final BitSet installed = new BitSet();
    private final Map<MemoryNode, Peer> peers = new HashMap<>();
    private long handshakes;

    /// How far this machine's clock is ahead.
    private long skewNanos;

    MemoryTunnel(MemoryCluster cluster, MemoryNode node) {
        this.cluster = cluster;
        this.node = node;
    }

    void install(MemoryNode peer) {
        installed.set(peer.index());
    }

    boolean isInstalled(MemoryNode peer) {
        return installed.get(peer.index());
    }

    void skew(long nanos) {
        skewNanos = nanos;
    }

    /// How many sessions this node began and established.
    long handshakes() {
        return handshakes;
    }

    /// Stops the machine: peers and sessions are gone.
    void lose() {
        installed.clear();
        peers.values().forEach(peer -> peer.model.close());
        peers.clear();
    }

    void send(MemoryNode to, byte[] payload) {
        send(to, payload.length, () -> to.tunnel().deliver(node, payload));
    }

    private void send(MemoryNode to, int length, Runnable arrival) {
        if (isInstalled(to)) {
            model(to).send(length + WireGuardModel.OVERHEAD, arrival, cluster.now());
        }
    }

    private void deliver(MemoryNode from, byte[] payload) {
        node.receive(from, payload);
        if (!node.isRunning()) {
            send(from, payload.length, () -> {}); // The kernel reports the closed port.
        }
    }

    private void receive(MemoryNode from, Message message) {
        if (isInstalled(from) && model(from).receive(from, message, cluster.now())) {
            if (message.type() == Type.RESPONSE) {
                handshakes++;
            }
            if (message.type() != Type.INITIATION) {
                node.tunnelReceived(from);
            }
        }
    }

    private WireGuardModel<MemoryNode> model(MemoryNode other) {
        return peers.computeIfAbsent(other, Peer::new).model;
    }

    private final class Peer implements WireGuardModel.Host<MemoryNode> {
        private final WireGuardModel<MemoryNode> model =
                new WireGuardModel<>(Crossing.BOTH_FAIL, cluster.random(), this);

        Peer(MemoryNode other) {
            model.setEndpoint(other, cluster.now());
        }

        @Override
        public void transmit(MemoryNode to, Message message) {
            cluster.transmit(node, to, () -> to.tunnel().receive(node, message));
        }

        @Override
        public void wakeAt(long nanos) {
            cluster.at(nanos, () -> model.onTimer(cluster.now()));
        }

        @Override
        public long skewNanos() {
            return skewNanos;
        }
    }
}
