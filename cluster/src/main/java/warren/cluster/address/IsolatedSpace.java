// SPDX-License-Identifier: Apache-2.0
package warren.cluster.address;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.ContainerNetwork;
import warren.cluster.node.NodeId;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// Decides the size and position of this node's blocks in an isolated network. Such a network is
/// small, and may have to serve two nodes with many containers or hundreds of nodes with one each,
/// so the size follows the number of nodes and this node's demand. See ADR 0019. Immutable.
///
/// Filling a /24 takes about 20 claims on one node, or up to 15 on each of two nodes. In a cluster
/// of more than 64 nodes, a node needs three claims for three containers on a network, and five
/// claims for fifteen.
final class IsolatedSpace {
    private final ContainerNetwork network;
    private final NodeId self;
    private final boolean ephemeral;
    private final FreeSpace space;
    private final long free;

    /// The number of live nodes, including this one.
    private final int nodes;

    /// The live nodes that have no claim in the network, possibly including this one; sorted.
    private final List<NodeId> withoutClaim;

    IsolatedSpace(
            ContainerNetwork network,
            NodeId self,
            boolean ephemeral,
            OwnClaims own,
            PeerClaims others) {
        this.ephemeral = ephemeral;
        this.network = network;
        this.self = self;
        this.space = FreeSpace.of(network, own, others);
        this.free = space.usableAddresses();
        this.nodes = others.liveCount() + 1;
        this.withoutClaim = new ArrayList<>(others.liveWithoutClaimIn(network.prefix()));
        if (own.all().stream().noneMatch(it -> network.prefix().contains(it.prefix()))) {
            withoutClaim.add(self);
        }
        withoutClaim.sort(null);
    }

    /// Whether nodes should give up addresses that they do not need: less than a quarter of the
    /// network would be free if every node without an address took one.
    boolean isCrowded() {
        return free - withoutClaim.size() < network.size() / 4;
    }

    /// The number of addresses in this node's next block, a power of two. It is the larger of:
    ///
    /// - an equal share for every live node. The shares fill at most half of the network, which
    ///   leaves room for nodes that join later or need more. An ephemeral node gets no share,
    ///   because it will probably vanish and then cannot give back what it does not need;
    /// - twice the node's demand, scaled by the part of the network that is free. A busy node thus
    ///   needs few claims, and seldom waits for one.
    ///
    /// @param demand how many addresses the node needs without that block
    /// @param surplus addresses that the node holds without needing them, which count as free
    long blockSize(long demand, long surplus) {
        long available = free + surplus;
        long equalShare = ephemeral ? 0 : Math.min(network.size() / 2, available) / nodes;
        long growth = 2 * demand * available / network.size();
        long largest = Math.min(available, 1L << (32 - network.blockLength()));
        return Long.highestOneBit(Math.max(1, Math.min(Math.max(equalShare, growth), largest)));
    }

    /// The next block for this node; null if no address is free.
    ///
    /// @param demand see [#blockSize]
    @Nullable IpPrefix choose(long demand, RandomGenerator random) {
        int length = 32 - Long.numberOfTrailingZeros(blockSize(demand, 0));
        List<IpPrefix> blocks = space.largestBlocks(length);
        if (blocks.isEmpty()) {
            return null;
        }
        if (!withoutClaim.contains(self)) {
            return blocks.get(random.nextInt(blocks.size()));
        }
        while (blocks.size() < withoutClaim.size() && length < 32) {
            blocks = space.largestBlocks(++length); // so that there is one for every node
        }
        return firstBlock(blocks);
    }

    /// Assigns a block to every node that has none, and returns this node's. In the order of their
    /// IDs, each node gets the first unassigned block after a position that its ID determines.
    ///
    /// All nodes compute the same assignment, and it stays the same when one of them claims its
    /// block. So nodes that start their first containers at the same time choose different blocks,
    /// even if their claims spread slowly. With more nodes than blocks, the assignment starts over
    /// and claims can collide.
    private IpPrefix firstBlock(List<IpPrefix> blocks) {
        TreeSet<IpPrefix> unassigned = new TreeSet<>();
        for (NodeId node : withoutClaim) {
            if (unassigned.isEmpty()) {
                unassigned.addAll(blocks);
            }
            long start = network.prefix().address().low();
            long position = start + Long.remainderUnsigned(node.low(), network.size());
            IpPrefix next = unassigned.ceiling(new IpPrefix(IpAddress.v4((int) position), 32));
            IpPrefix block = next != null ? next : unassigned.first();
            if (node.equals(self)) {
                return block;
            }
            unassigned.remove(block);
        }
        throw new IllegalStateException("this node already has a claim in " + network);
    }
}
