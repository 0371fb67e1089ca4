// SPDX-License-Identifier: Apache-2.0
package warren.agent.firewall;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import warren.linux.conntrack.ConnectionTable;
import warren.net.IpAddress;

/// Deletes the conntrack entries that a new container with an access rule would inherit with its
/// address. The peers of the previous container would otherwise pass as replies. Confined to the
/// reconcile loop.
final class InheritedFlows {
    private static final Logger LOG = System.getLogger(InheritedFlows.class.getName());

    /// The addresses in the last ruleset, by link; null before the first, whose containers already
    /// run.
    private @Nullable Map<String, IpAddress> known;

    /// Call it for each ruleset, before new containers get their routes.
    void forget(NftRuleset loaded) {
        Map<String, IpAddress> now = new HashMap<>();
        Set<IpAddress> added = new HashSet<>();
        for (AccessFilters.Target target : loaded.access().targets()) {
            now.put(target.link(), target.address());
            if (known != null && !target.address().equals(known.get(target.link()))) {
                added.add(target.address());
                added.add(AccessChains.ipv6(loaded.overlay().getLast(), target.address()));
            }
        }
        known = now;
        if (added.isEmpty()) {
            return;
        }
        try (ConnectionTable table = ConnectionTable.open()) {
            for (var flow :
                    table.find(
                            it ->
                                    added.contains(it.initiator())
                                            || added.contains(it.responder()))) {
                table.delete(flow);
            }
        } catch (IOException e) {
            LOG.log(Level.WARNING, "cannot update conntrack reason={0}", e.getMessage());
        }
    }
}
