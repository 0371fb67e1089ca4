// SPDX-License-Identifier: Apache-2.0
package warren.cluster.address;

import java.util.HashMap;
import java.util.Map;
import warren.cluster.node.ContainerNetwork;
import warren.net.IpPrefix;

/// Delays the use of a new block while many other nodes claim blocks in the same isolated network.
/// Gossip then takes longer than [AddressPlan#SETTLE_NANOS], about 8 s for 180 records in
/// simulation, so a claim that beats ours may still be on its way. Confined like its [AddressPlan].
final class ClaimBursts {
    /// This many new claims of other nodes during one wait count as a burst. Small clusters
    /// seldom make as many.
    private static final int BURST = 8;

    /// @param peerClaims how many claims other nodes had in the network when the wait began
    private record Watch(ContainerNetwork network, int peerClaims) {}

    private final OwnClaims claims;
    private final Map<IpPrefix, Watch> watched = new HashMap<>();

    ClaimBursts(OwnClaims claims) {
        this.claims = claims;
    }

    /// Begins to watch the network of a block that this node has just claimed.
    void watch(IpPrefix block, ContainerNetwork network, PeerClaims others) {
        watched.put(block, new Watch(network, others.countIn(network.prefix())));
    }

    /// Restarts the wait of each new block that is due, if there was a burst during its last wait.
    void postpone(PeerClaims others, long nowNanos) {
        Map.copyOf(watched).forEach((prefix, watch) -> check(prefix, watch, others, nowNanos));
    }

    private void check(IpPrefix prefix, Watch watch, PeerClaims others, long nowNanos) {
        OwnClaim block = claims.get(prefix);
        if (block != null && !block.isUsable(nowNanos)) {
            return;
        }
        watched.remove(prefix);
        if (block != null && others.countIn(watch.network.prefix()) - watch.peerClaims >= BURST) {
            claims.put(block.usableAt(nowNanos + AddressPlan.SETTLE_NANOS));
            watch(prefix, watch.network, others);
        }
    }
}
