// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.kernel.NodeNetwork;
import warren.linux.conntrack.ConnectionTable;
import warren.net.IpAddress;

/// Deletes the conntrack entries that a new container with an access rule, or with a pending rule,
/// would inherit with its address. The peers of the previous container would otherwise pass as
/// replies. A container that gets its rule while it runs keeps its entries, which are its own.
/// Confined to the reconcile loop.
final class InheritedFlows {
    private static final Logger LOG = System.getLogger(InheritedFlows.class.getName());

    interface Conntrack {
        void deleteFlowsOf(Set<IpAddress> addresses) throws IOException;
    }

    private final Conntrack conntrack;

    /// The addresses in the last ruleset, by [AccessFilters.Target#id]. Null before the first
    /// ruleset, whose containers already run.
    private @Nullable Map<String, List<IpAddress>> known;

    InheritedFlows() {
        this(InheritedFlows::deleteInKernel);
    }

    InheritedFlows(Conntrack conntrack) {
        this.conntrack = conntrack;
    }

    /// Call it for each ruleset, before new containers get their routes.
    ///
    /// @throws IOException if the new containers must not start; the next call tries again
    void forget(NftRuleset loaded) throws IOException {
        Set<IpAddress> required = newAddresses(loaded, loaded.access().targets());
        required.addAll(newAddresses(loaded, loaded.access().limited()));
        Set<IpAddress> all = newAddresses(loaded, loaded.access().pending());
        all.addAll(required);
        try {
            if (!all.isEmpty()) {
                conntrack.deleteFlowsOf(all);
            }
        } catch (IOException e) {
            if (!required.isEmpty()) {
                throw new IOException(
                        "an access rule needs the kernel module nf_conntrack_netlink: "
                                + e.getMessage(),
                        e);
            }
            // Most containers turn out to have no rule, and must start without the module.
            LOG.log(Level.DEBUG, "inherited flows not deleted reason={0}", e.getMessage());
        }
        Map<String, List<IpAddress>> now = new HashMap<>();
        loaded.containers().forEach(it -> now.put(it.link(), it.addresses()));
        // The source filter of a container with an address conflict has no address.
        Stream.concat(loaded.access().targets().stream(), loaded.access().pending().stream())
                .forEach(it -> now.put(it.id(), List.of(it.address())));
        for (NftRuleset.DeviceFilter device : loaded.devices().all()) {
            now.put(
                    AccessFilters.Target.id(NodeNetwork.DEVICE_LINK, device.address()),
                    List.of(device.address()));
        }
        known = now;
    }

    private Set<IpAddress> newAddresses(NftRuleset loaded, List<AccessFilters.Target> targets) {
        Set<IpAddress> added = new HashSet<>();
        for (AccessFilters.Target target : targets) {
            if (known != null
                    && !known.getOrDefault(target.id(), List.of()).contains(target.address())) {
                added.add(target.address());
                added.add(AccessChains.ipv6(loaded.overlay().getLast(), target.address()));
            }
        }
        return added;
    }

    private static void deleteInKernel(Set<IpAddress> addresses) throws IOException {
        try (ConnectionTable table = ConnectionTable.open()) {
            for (var flow :
                    table.find(
                            it ->
                                    addresses.contains(it.initiator())
                                            || addresses.contains(it.responder()))) {
                table.delete(flow);
            }
        }
    }
}
