// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import java.util.Collection;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;
import warren.net.limit.TokenBucket;
import warren.paths.TunnelCheck.Round;

/// Decides which rounds of the [TunnelCheck]s may be sent while paths are congested. Each peer has
/// a budget in its [CheckPace], and all peers share another.
final class CheckBudget {
    /// With this many congested paths, the cause is probably near this node.
    private static final int CONGESTED_PEERS = 3;

    /// Enough packets to find heavy loss on a few paths, and then five a second.
    private final TokenBucket shared = new TokenBucket(800, Timings.SHARED_BUDGET_REFILL);

    private boolean congested;

    void update(Collection<Peer> peers, PathTime now) {
        int count = 0;
        for (Peer peer : peers) {
            count += peer.health().pace().isCongested(now) ? 1 : 0;
        }
        congested = count >= CONGESTED_PEERS;
    }

    /// The order in which to call [#take]. A path without congestion may have a fault that another
    /// path would avoid, so it comes first. The others take turns.
    static Comparator<Peer> order(PathTime now) {
        return Comparator.comparing((Peer peer) -> peer.health().pace().isCongested(now))
                .thenComparing(peer -> peer.health().pace().lastRoundAt());
    }

    /// Returns the round to send now; null if the check has to wait.
    @Nullable Round take(Peer peer, TunnelCheck check, PathTime now) {
        CheckPace pace = peer.health().pace();
        Round round = pace.affordableRound(check, now);
        if (round == null) {
            return null;
        }
        // The first ping on a path without congestion usually ends the check.
        boolean routine = !round.diagnoses() && !pace.isCongested(now);
        boolean free = !congested || routine || peer.endpoints().entryPoint();
        return free || shared.take(round.packets(), now.nanos()) ? round : null;
    }
}
