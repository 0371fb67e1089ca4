// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import warren.agent.container.Containers;
import warren.agent.kernel.HostNetwork;
import warren.agent.member.Ownership;
import warren.agent.path.Paths;
import warren.agent.path.PeerEndpoints;
import warren.agent.path.SelectedPath;
import warren.agent.path.SelectedPaths;
import warren.agent.probe.Prober;
import warren.cluster.node.Member;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.net.IpAddress;

/// Selects the path to each peer and the containers' MTU. Confined to the reconcile loop, except
/// for [#selectedPaths].
final class PathSelector {
    private static final Logger LOG = System.getLogger(PathSelector.class.getName());

    private final Paths paths;
    private final Prober prober;
    private final Containers containers;
    private volatile SelectedPaths selectedPaths = SelectedPaths.NONE;

    PathSelector(Paths paths, Prober prober, Containers containers) {
        this.paths = paths;
        this.prober = prober;
        this.containers = containers;
    }

    SelectedPaths selectedPaths() {
        return selectedPaths;
    }

    /// Containers may send what the widest way takes; routes say where less is taken.
    void select(NodeRecord own, Ownership facts, HostNetwork underlay, long nowNanos) {
        Map<NodeId, SelectedPath> found = new HashMap<>();
        List<PeerEndpoints> reaches = new ArrayList<>();
        Map<NodeId, IpAddress> near = new HashMap<>();
        for (Member member : facts.expected()) {
            PeerEndpoints reach = paths.reach(member, underlay, nowNanos);
            reaches.add(reach);
            IpAddress address = paths.near(member.record());
            if (address != null) {
                near.put(reach.id(), address);
            }
            found.put(member.id(), paths.to(member, reach, underlay, nowNanos));
        }
        prober.know(own.id(), own.content().relays(), reaches, near, underlay);
        SelectedPaths next = SelectedPaths.of(found, HostNetwork.tunnelMtu(underlay.mtuOfLinks()));
        if (next.mtu() != selectedPaths.mtu()) {
            LOG.log(Level.INFO, "mtu chosen mtu={0}", next.mtu());
            containers.resize(next.mtu());
        }
        selectedPaths = next;
    }
}
