// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import warren.cluster.network.NetworkCodec;
import warren.cluster.network.NetworkEntry;
import warren.cluster.node.WireWriter;

/// [ClusterSamples] with named networks.
final class NetworkSamples {
    static void main() {
        NetworkEntry definition = new NetworkEntry.Definition("backend", 1, 3, true);
        ClusterSamples.printAll(
                node -> node.gossip().publishNetwork(definition, node.gossip().nextDeadline()));
        WireWriter entries =
                new WireWriter()
                        .put(NetworkCodec.encode(new NetworkEntry.Tombstone("removed", 2)))
                        .put(
                                NetworkCodec.encode(
                                        new NetworkEntry.Reservation(
                                                WireDecoder.SENDER.id(), 3, 5)));
        ClusterSamples.datagram(GossipLayout.NETWORK_ENTRIES, entries.toBytes());
    }
}
