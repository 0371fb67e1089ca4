// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static warren.cluster.gossip.MemoryCluster.SECOND;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import warren.cluster.node.FastCurves;

@ExtendWith(FastCurves.class)
class SecretAnnouncementTest {
    /// Beyond the ring's size, a node hears some members only rarely. Its last datagram from such a
    /// member then names the old secret for a long time.
    @Test
    void announcementsEndOnceAllRecordsListTheNewSecret() {
        MemoryCluster cluster = new MemoryCluster(Long.getLong("warren.seed", 1));
        cluster.populate(40);
        cluster.run(120 * SECOND);
        cluster.nodes().getFirst().rotate();
        cluster.run(60 * SECOND);
        long before = cluster.sentBytes(GossipLayout.GOSSIP);
        cluster.run(10 * SECOND);
        assertEquals(before, cluster.sentBytes(GossipLayout.GOSSIP), cluster::trace);
    }
}
