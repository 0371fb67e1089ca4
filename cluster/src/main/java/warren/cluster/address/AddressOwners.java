// SPDX-License-Identifier: Apache-2.0
package warren.cluster.address;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.Claim;
import warren.cluster.node.Member;
import warren.cluster.node.NodeId;
import warren.cluster.node.OverlayNetwork;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// Decides which node owns each claimed prefix. Routing, names and allocation all use this rule.
/// Every release routes by it, so changing it would split a mixed cluster. Immutable.
///
/// - A node's claims count until it leaves or is forgotten. Dead nodes count, because members
///   disagree about who is dead during a partition.
/// - A tentative claim does not count.
/// - If a prefix is claimed twice, the higher priority ([Right]) wins.
/// - A single address may lie in another node's block, but a worker's may not lie in an admin's.
/// - A block that overlaps another node's earlier block does not count.
/// - A claim outside the overlay network, or for more than a block, does not count. Otherwise one
///   member's record could take all traffic of a node.
public final class AddressOwners {
    private record Candidate(IpPrefix prefix, Right right) {}

    private final OverlayNetwork network;
    private final NavigableMap<IpPrefix, NodeId> owners = new TreeMap<>();

    private final Set<NodeId> workers = new HashSet<>();

    private AddressOwners(OverlayNetwork network) {
        this.network = network;
    }

    /// @param own the claims of node `self`
    /// @param others all other nodes, in any state
    public static AddressOwners of(
            OverlayNetwork network,
            NodeId self,
            boolean isWorker,
            List<Claim> own,
            Collection<Member> others) {
        AddressOwners result = new AddressOwners(network);
        List<Candidate> candidates = new ArrayList<>();
        result.collect(self, isWorker, own, candidates);
        for (Member member : others) {
            if (member.state().isListed()) {
                result.collect(
                        member.id(),
                        member.record().isWorker(),
                        member.record().content().claims(),
                        candidates);
            }
        }
        candidates.sort(Comparator.comparing(Candidate::right));
        candidates.forEach(candidate -> result.grant(candidate.prefix, candidate.right.node()));
        return result;
    }

    private void collect(
            NodeId node, boolean isWorker, List<Claim> claims, List<Candidate> candidates) {
        if (isWorker) {
            workers.add(node);
        }
        for (Claim claim : claims) {
            if (!claim.asked() && network.admits(claim)) {
                candidates.add(new Candidate(claim.prefix(), Right.of(claim, node, isWorker)));
            }
        }
    }

    private void grant(IpPrefix prefix, NodeId node) {
        if (prefix.isSingle()
                ? adminAbove(node, prefix.address()) == null
                : !overlapsAnother(prefix, node)) {
            owners.putIfAbsent(prefix, node);
        }
    }

    /// Whether another node already owns a block that overlaps `block`.
    private boolean overlapsAnother(IpPrefix block, NodeId node) {
        for (int length = network.blockLength(); length < block.length(); length++) {
            NodeId owner = owners.get(new IpPrefix(block.address(), length));
            if (owner != null && !owner.equals(node)) {
                return true;
            }
        }
        // Not a stream, which would first count all entries of the tail.
        for (Map.Entry<IpPrefix, NodeId> entry : owners.tailMap(block, true).entrySet()) {
            if (!block.contains(entry.getKey())) {
                break;
            }
            if (!entry.getKey().isSingle() && !entry.getValue().equals(node)) {
                return true;
            }
        }
        return false;
    }

    /// The node whose claim to exactly this prefix counts; null if there is none.
    public @Nullable NodeId holder(IpPrefix prefix) {
        return owners.get(prefix);
    }

    /// The node that keeps `claimant` from having an address that it uses; null if there is none.
    @Nullable NodeId winner(NodeId claimant, IpAddress address) {
        NodeId holder = holder(IpPrefix.of(address));
        if (holder == null) {
            return adminAbove(claimant, address);
        }
        boolean yields = workers.contains(holder) && !workers.contains(claimant);
        return holder.equals(claimant) || yields ? null : holder;
    }

    /// The admin that owns an address, if `claimant` is a worker; otherwise null.
    private @Nullable NodeId adminAbove(NodeId claimant, IpAddress address) {
        NodeId owner = workers.contains(claimant) ? owner(address) : null;
        return owner == null || workers.contains(owner) ? null : owner;
    }

    /// The node to which packets for an IPv4 address go; null if there is none.
    public @Nullable NodeId owner(IpAddress address) {
        for (int length = 32; length >= network.blockLength(); length--) {
            NodeId owner = owners.get(new IpPrefix(address, length));
            if (owner != null) {
                return owner;
            }
        }
        return null;
    }
}
