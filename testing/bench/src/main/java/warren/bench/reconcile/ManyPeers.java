// SPDX-License-Identifier: Apache-2.0
package warren.bench.reconcile;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import warren.agent.machine.kernel.NodeNetwork;
import warren.agent.machine.tunnel.DesiredPeer;
import warren.cluster.node.NodeId;
import warren.linux.route.Link;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.IpPrefix;
import warren.net.PresharedKey;
import warren.net.PublicKey;
import warren.paths.NewSession;

/// The desired state of a node with many peers, each with a block of the overlay network.
/// Immutable.
record ManyPeers(List<DesiredPeer> desiredPeers) {
    private static final int MTU = 1420;
    private static final IpPrefix NODES = IpPrefix.parse("fd11::/48");

    static ManyPeers of(int count) {
        Random random = new Random(count);
        return new ManyPeers(
                IntStream.range(0, count).mapToObj(i -> peer(i, block(i), random)).toList());
    }

    /// The same, but one peer has another block.
    ManyPeers withOneMoved() {
        List<DesiredPeer> moved = new ArrayList<>(desiredPeers);
        DesiredPeer one = moved.getFirst();
        List<IpPrefix> allowed = List.of(one.allowedIps().getLast(), block(desiredPeers.size()));
        moved.set(
                0,
                new DesiredPeer(
                        one.id(),
                        one.publicKey(),
                        one.presharedKey(),
                        allowed,
                        one.endpoint(),
                        NewSession.IF_NEEDED,
                        false,
                        one.persistentKeepalive()));
        return new ManyPeers(List.copyOf(moved));
    }

    private static DesiredPeer peer(int number, IpPrefix block, Random random) {
        byte[] key = new byte[32];
        random.nextBytes(key);
        byte[] shared = new byte[32];
        random.nextBytes(shared);
        return new DesiredPeer(
                new NodeId(0, number),
                new PublicKey(key),
                new PresharedKey(shared),
                List.of(block, IpPrefix.of(nodeAddress(number))),
                Endpoint.of(IpAddress.v4(0xC0000200 | (number & 0xff)), 51820),
                NewSession.IF_NEEDED,
                false,
                0);
    }

    private static IpPrefix block(int number) {
        return new IpPrefix(IpAddress.v4(0x0A640000 + (number << 6)), 26);
    }

    private static IpAddress nodeAddress(int number) {
        return IpAddress.v6(NODES.address().high(), number + 2L);
    }

    /// The routes that go with it.
    NodeNetwork network(Link tunnel) {
        List<NodeNetwork.Peer> peers =
                desiredPeers.stream()
                        .map(
                                peer ->
                                        new NodeNetwork.Peer(
                                                peer.allowedIps().getLast().address(),
                                                List.of(peer.allowedIps().getFirst()),
                                                MTU,
                                                null))
                        .toList();
        return new NodeNetwork(
                tunnel,
                null,
                MTU,
                NODES,
                IpAddress.v6(NODES.address().high(), 1),
                List.of(IpPrefix.parse("10.100.0.0/16")),
                List.of(),
                peers,
                List.of(),
                null);
    }

    /// As `wg setconf` reads it.
    String asConfig() {
        StringBuilder text = new StringBuilder();
        for (DesiredPeer peer : desiredPeers) {
            text.append("[Peer]\nPublicKey = ").append(peer.publicKey().toBase64());
            text.append("\nPresharedKey = ").append(peer.presharedKey().toBase64());
            text.append("\nEndpoint = ").append(peer.endpoint());
            text.append("\nAllowedIPs = ").append(peer.allowedIps().getFirst());
            text.append(", ").append(peer.allowedIps().getLast()).append('\n');
        }
        return text.toString();
    }

    /// As `ip -batch` reads it.
    String asRoutes(String link) {
        StringBuilder text = new StringBuilder("link set " + link + " mtu " + MTU + " up\n");
        for (DesiredPeer peer : desiredPeers) {
            text.append("route add ").append(peer.allowedIps().getFirst());
            text.append(" dev ").append(link).append('\n');
        }
        return text.toString();
    }
}
