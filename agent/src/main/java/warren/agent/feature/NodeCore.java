// SPDX-License-Identifier: Apache-2.0
package warren.agent.feature;

import warren.agent.config.AgentConfig;
import warren.agent.firewall.HostPorts;
import warren.agent.firewall.PacketFilter;
import warren.agent.host.AgentSocket;
import warren.agent.host.Host;
import warren.agent.join.Rejoiner;
import warren.agent.kernel.Kernel;
import warren.agent.map.LiveMap;
import warren.agent.member.GossipLoop;
import warren.agent.setting.Settings;
import warren.agent.store.NodeFiles;
import warren.agent.store.SavedNode;
import warren.agent.store.SettingsFile;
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
