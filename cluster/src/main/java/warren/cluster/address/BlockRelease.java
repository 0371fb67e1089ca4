// SPDX-License-Identifier: Apache-2.0
package warren.cluster.address;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import warren.cluster.node.ContainerNetwork;
import warren.cluster.node.OverlayNetwork;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// Gives up the blocks, or parts of blocks, that this node does not need. No container uses the
/// released addresses, so it does not matter which node claims them next, or has already claimed
/// them. Confined like its [AddressPlan].
///
/// In a crowded /24, a node can be left with up to seven unused addresses in its last block, or
/// more if stopped containers have left gaps. Dead nodes release nothing.
final class BlockRelease {
    private final OverlayNetwork network;
    private final OwnClaims claims;

    /// When each empty block became empty.
    private final Map<IpPrefix, Long> emptySince = new HashMap<>();

    BlockRelease(OverlayNetwork network, OwnClaims claims) {
        this.network = network;
        this.claims = claims;
    }

    /// Releases the blocks that have been empty for [AddressPlan#EMPTY_NANOS]. A block of the
    /// common network is released only if another of our blocks has room for the next container, so
    /// the last block always stays.
    void releaseEmpty(Set<IpAddress> used, long nowNanos) {
        for (OwnClaim own : claims.all()) {
            IpPrefix block = own.prefix();
            if (!own.isBlock() || !isEmpty(block, used)) {
                emptySince.remove(block);
                continue;
            }
            long emptyNanos = nowNanos - emptySince.computeIfAbsent(block, _ -> nowNanos);
            if (emptyNanos >= AddressPlan.EMPTY_NANOS
                    && (!network.around(block.address()).isCommon()
                            || hasRoomOutside(own, used, nowNanos))) {
                claims.remove(own);
            }
        }
        emptySince.keySet().retainAll(claims.all().stream().map(OwnClaim::prefix).toList());
    }

    private boolean hasRoomOutside(OwnClaim block, Set<IpAddress> used, long nowNanos) {
        return claims.blocks(network.common()).stream()
                .filter(other -> !other.equals(block) && other.isUsable(nowNanos))
                .anyMatch(other -> claims.room(other.prefix(), used) > 0);
    }

    /// Releases empty blocks and empty halves of blocks until fewer than `limit` addresses of the
    /// surplus are left. It never splits a block, so the record does not grow.
    ///
    /// @param surplus how many of the assignable addresses in the network the node does not need
    /// @param unavailable the addresses that the node cannot assign, including those in use
    void shrink(
            ContainerNetwork within,
            long surplus,
            long limit,
            Set<IpAddress> used,
            Set<IpAddress> unavailable) {
        long left = surplus;
        for (OwnClaim block : claims.blocks(within)) {
            long room = claims.room(block.prefix(), unavailable);
            if (left >= limit && room <= left && isEmpty(block.prefix(), used)) {
                claims.remove(block);
                left -= room;
            }
        }
        for (OwnClaim block : claims.blocks(within)) {
            IpPrefix kept = block.prefix();
            while (left >= limit && !kept.isSingle()) {
                List<IpPrefix> halves = halves(kept);
                halves = isEmpty(halves.getLast(), used) ? halves : halves.reversed();
                long room = claims.room(halves.getLast(), unavailable);
                if (room > left || !isEmpty(halves.getLast(), used)) {
                    break;
                }
                kept = halves.getFirst();
                left -= room;
            }
            claims.remove(block);
            claims.put(block.shrinkTo(kept));
        }
    }

    private static List<IpPrefix> halves(IpPrefix block) {
        int length = block.length() + 1;
        return List.of(new IpPrefix(block.address(), length), new IpPrefix(block.last(), length));
    }

    private static boolean isEmpty(IpPrefix block, Set<IpAddress> used) {
        return used.stream().noneMatch(block::contains);
    }
}
