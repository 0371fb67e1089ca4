// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import warren.linux.netfilter.Nftables;

/// Reads how many packets each access rule has refused. Replacing the table would reset its
/// counters, so the new ones start at these values. Thread-safe.
final class RefusedPackets {
    private static final Logger LOG = System.getLogger(RefusedPackets.class.getName());

    private Map<String, Long> highest = Map.of();

    /// By link. A count never decreases, although a replacement misses the packets that arrive
    /// during it.
    synchronized Map<String, Long> read(List<String> links) {
        Map<String, Long> counts = new HashMap<>();
        links.forEach(link -> counts.put(link, highest.getOrDefault(link, 0L)));
        if (!links.isEmpty()) {
            try (Nftables nftables = Nftables.open()) {
                counts.replaceAll((link, before) -> Math.max(before, packets(nftables, link)));
            } catch (IOException e) {
                LOG.log(Level.DEBUG, "cannot read counters reason={0}", e.getMessage());
            }
        }
        highest = Map.copyOf(counts);
        return highest;
    }

    private static long packets(Nftables nftables, String link) {
        try {
            return nftables.packets(NftRuleset.TABLE, AccessChains.counter(link));
        } catch (IOException _) {
            return 0; // a new container has no counter yet
        }
    }
}
