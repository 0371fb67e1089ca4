// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.feature;

import warren.agent.base.config.AgentConfig;
import warren.agent.base.config.Settings;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.SavedNode;
import warren.agent.base.store.SettingsFile;
import warren.agent.machine.firewall.HostPorts;
import warren.agent.machine.firewall.PacketFilter;
import warren.agent.machine.host.AgentSocket;
import warren.agent.machine.host.Host;
import warren.agent.machine.kernel.Kernel;
import warren.agent.membership.join.Rejoiner;
import warren.agent.membership.map.LiveMap;
import warren.agent.membership.member.GossipLoop;
import warren.cluster.node.ClusterDescriptor;
import warren.cluster.node.NodeId;

/// The parts of a running node that most features build on.
///
/// @param saved the node's identity and state, as they were when it started
/// @param kernel confined to the reconcile loop
/// @param socket exchanges datagrams with other agents, through the tunnel
public record NodeCore(
        Host host,
        AgentConfig config,
        SavedNode saved,
        NodeFiles files,
        SettingsFile settings,
        Kernel kernel,
        PacketFilter filter,
        GossipLoop gossip,
        Rejoiner rejoiner,
        LiveMap map,
        AgentSocket socket) {
    public NodeId self() {
        return saved.identity().id();
    }

    public ClusterDescriptor cluster() {
        return saved.cluster();
    }

    public HostPorts hostPorts() {
        return new HostPorts(
                config.get(Settings.SERVE),
                config.get(Settings.SERVE_NODES),
                config.tunnelPort(),
                config.joinPort());
    }
}
