// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import warren.agent.machine.container.PortMapping;
import warren.agent.machine.firewall.PortMappingRules.Forward;
import warren.linux.conntrack.Connection;
import warren.linux.conntrack.ConnectionTable;
import warren.linux.conntrack.Flow;
import warren.linux.route.AssignedAddress;
import warren.linux.route.Rtnetlink;
import warren.net.IpAddress;

/// Deletes the conntrack entries of the UDP flows to a port that has just been published or
/// withdrawn. A client that keeps sending would otherwise keep its earlier destination
/// indefinitely. Confined to the reconcile loop.
final class PublishedFlows {
    private static final Logger LOG = System.getLogger(PublishedFlows.class.getName());

    private static final int UDP = 17;

    private Set<Forward> known = Set.of();

    /// Call it for each ruleset, once that is loaded.
    void update(PortMappingRules loaded) {
        Set<Forward> now =
                loaded.forwards().stream()
                        .filter(it -> it.mapping().protocol() == PortMapping.Protocol.UDP)
                        .collect(Collectors.toSet());
        List<Forward> changed =
                Stream.concat(known.stream(), now.stream())
                        .filter(it -> known.contains(it) != now.contains(it))
                        .toList();
        known = now;
        if (changed.isEmpty()) {
            return;
        }
        try (Rtnetlink host = Rtnetlink.open();
                ConnectionTable table = ConnectionTable.open()) {
            Set<IpAddress> own =
                    host.addresses().stream()
                            .map(AssignedAddress::address)
                            .collect(Collectors.toSet());
            for (Connection flow : table.find(it -> isOutdated(it, changed, own))) {
                table.delete(flow);
            }
        } catch (IOException e) { // the module nf_conntrack_netlink is optional
            LOG.log(
                    Level.WARNING,
                    "UDP flows to a published port not moved reason={0}",
                    e.getMessage());
        }
    }

    /// A flow that already leads to its container stays, as all do after a restart of the agent.
    private boolean isOutdated(Connection flow, List<Forward> changed, Set<IpAddress> own) {
        Flow request = flow.request();
        return flow.protocol() == UDP
                && own.contains(request.destination())
                && changed.stream().anyMatch(it -> matches(it, request))
                && known.stream()
                        .noneMatch(
                                it -> matches(it, request) && it.target().equals(flow.responder()));
    }

    private static boolean matches(Forward forward, Flow request) {
        PortMapping mapping = forward.mapping();
        IpAddress only = mapping.onlyAddress();
        return forward.target().isV4() == request.destination().isV4()
                && (only == null || only.equals(request.destination()))
                && mapping.hostPort() <= request.destinationPort()
                && request.destinationPort() <= mapping.lastHostPort();
    }
}
