// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/// The peers that a node probes and gossips with: a few neighbours at growing distances on the
/// circle of all ids. The choice is mutual if two nodes agree on who is present. It rarely changes,
/// so the WireGuard sessions to these peers stay established. The distances grow geometrically, so
/// a rumour crosses the circle in few steps.
///
/// The broadcast tree over the ring takes one hop with up to 13 nodes, and at most eight with 1000.
final class Ring {
    private Ring() {}

    /// The offsets from a node to its ring peers, on a circle of `n` nodes sorted by id. A peer `d`
    /// places behind has the offset `n - d`. The offsets are distinct and never 0.
    static List<Integer> offsets(int n) {
        if (n - 1 <= GossipLayout.RING_PEERS) {
            return IntStream.range(1, n).boxed().toList();
        }
        Set<Integer> positions = new LinkedHashSet<>();
        for (int distance : distances(n)) {
            positions.add(distance);
            positions.add(n - distance);
        }
        return List.copyOf(positions);
    }

    /// The parent of `position` in the broadcast tree whose root is position 0: its peer nearest to
    /// the root. Peers at distance 1 exist, so the parent is always nearer than its child.
    static int parent(int position, int n, List<Integer> offsets) {
        int best = position;
        for (int offset : offsets) {
            int peer = (position + offset) % n;
            if (Math.min(peer, n - peer) < Math.min(best, n - best)) {
                best = peer;
            }
        }
        return best;
    }

    /// The distances to the ring peers in one direction, growing geometrically from 1 towards
    /// `n / 2`. Each distance gives two peers: one ahead and one behind.
    private static int[] distances(int n) {
        int[] distances = new int[GossipLayout.RING_PEERS / 2];
        int last = 0;
        for (int i = 0; i < distances.length; i++) {
            double grown = Math.pow(n / 2.0, (double) i / distances.length);
            last = Math.max(last + 1, (int) Math.round(grown));
            distances[i] = last;
        }
        return distances;
    }
}
