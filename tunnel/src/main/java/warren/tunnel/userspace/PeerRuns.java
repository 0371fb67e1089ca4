// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.userspace;

import org.jspecify.annotations.Nullable;
import warren.wireguard.PacketBatch;
import warren.wireguard.Peer;
import warren.wireguard.WireguardInterface;

/// Finds the peer of each packet of a batch, and sorts the batch so that all packets of a peer are
/// one run: sealed in one call, and sent in as few messages as if there were no other peers.
/// Packets of one peer stay in order. Confined to its loop.
final class PeerRuns {
    private final @Nullable Peer[] peers;
    private final @Nullable Peer[] sortedPeers;
    private final int[] offset;
    private final int[] length;
    private boolean inOrder;

    /// @param capacity of the batches
    PeerRuns(int capacity) {
        peers = new Peer[capacity];
        sortedPeers = new Peer[capacity];
        offset = new int[capacity];
        length = new int[capacity];
    }

    /// Routes the packets and groups them by peer, changing the order of `offset` and `length` if
    /// necessary. May drop packets without a peer from the batch.
    void gather(WireguardInterface tunnel, PacketBatch batch) {
        int changes = 0;
        for (int i = 0; i < batch.count; i++) {
            peers[i] = tunnel.route(batch, i);
            if (i > 0 && peers[i] != peers[i - 1]) {
                changes++;
            }
        }
        inOrder = changes < 2; // else a peer's packets may be in several places
        if (!inOrder) {
            sort(batch);
        }
    }

    /// Whether every packet has kept its place.
    boolean areInOrder() {
        return inOrder;
    }

    /// The peer that receives the packet, or null if no allowed IP matches.
    @Nullable Peer peer(int index) {
        return peers[index];
    }

    /// The end of the run that contains packet `from`.
    int end(PacketBatch batch, int from) {
        int end = from + 1;
        while (end < batch.count && peers[end] == peers[from]) {
            end++;
        }
        return end;
    }

    /// Sorts by peer, in the order of the peers' first packets. Looks at all packets once for each
    /// peer: a batch rarely has many peers, and sealing for a peer costs more than that.
    private void sort(PacketBatch batch) {
        int placed = 0;
        for (int i = 0; i < batch.count; i++) {
            Peer peer = peers[i];
            for (int j = i; j < batch.count && peer != null; j++) {
                if (peers[j] == peer) {
                    peers[j] = null; // done with this peer
                    sortedPeers[placed] = peer;
                    offset[placed] = batch.offset[j];
                    length[placed] = batch.length[j];
                    placed++;
                }
            }
        }
        System.arraycopy(sortedPeers, 0, peers, 0, placed);
        System.arraycopy(offset, 0, batch.offset, 0, placed);
        System.arraycopy(length, 0, batch.length, 0, placed);
        batch.count = placed;
    }
}
