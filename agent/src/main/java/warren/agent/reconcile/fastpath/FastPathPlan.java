// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile.fastpath;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.Container;
import warren.agent.machine.ebpf.Destination;
import warren.agent.machine.ebpf.FastPath;
import warren.agent.membership.map.NetworkMap;
import warren.cluster.node.ContainerNetwork;
import warren.cluster.node.Member;
import warren.cluster.node.NodeId;
import warren.linux.route.MacAddress;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// Derives the fast path's table from the map and from what the last full pass found in the kernel.
/// Immutable.
///
/// @param tunnel the index of the tunnel's link; 0 if all other nodes take the normal path
/// @param ports the containers that may use the fast path, by name
/// @param lans the VXLAN peers that may use the fast path
record FastPathPlan(int tunnel, Map<String, Port> ports, Map<NodeId, Destination.Lan> lans) {
    /// @param link the host's end of a container's veth pair
    record Port(int link, MacAddress hostMac, MacAddress mac) {}

    FastPathPlan without(@Nullable Container container) {
        if (container == null || !ports.containsKey(container.name())) {
            return this;
        }
        Map<String, Port> others = new HashMap<>(ports);
        others.remove(container.name());
        return new FastPathPlan(tunnel, others, lans);
    }

    Map<Integer, FastPath.Hook> hooks(Set<Integer> bridgePorts) {
        Map<Integer, FastPath.Hook> hooks = new HashMap<>();
        if (tunnel != 0) {
            hooks.put(tunnel, FastPath.Hook.TUNNEL);
        }
        ports.values().forEach(port -> hooks.put(port.link, FastPath.Hook.CONTAINER));
        lans.values().forEach(lan -> hooks.put(lan.link(), FastPath.Hook.LAN));
        bridgePorts.forEach(port -> hooks.put(port, FastPath.Hook.LAN));
        return hooks;
    }

    /// The fast path's table. Addresses that take the normal path get entries too, because they
    /// could otherwise match the entry for another node's block.
    Map<IpPrefix, Destination> destinations(NetworkMap map) {
        Map<IpPrefix, Destination> all = new HashMap<>();
        for (Member peer : map.peers()) {
            // Only the ruleset keeps workers from exposed machines.
            boolean isFiltered = peer.record().isWorker() && !map.local().exposed().isEmpty();
            Destination destination =
                    tunnel == 0 || isFiltered ? new Destination.Normal() : remote(map, peer);
            map.blocks(peer.record()).forEach(block -> all.put(block, destination));
        }
        map.blocks(map.own()).forEach(block -> all.put(block, new Destination.Normal()));
        IpAddress host = map.local().addresses().host();
        if (host != null) {
            all.put(IpPrefix.of(host), new Destination.Normal());
        }
        for (Container container : map.local().containers()) {
            if (!map.local().isDisconnected(container)) {
                all.put(IpPrefix.of(container.address()), local(map, container));
            }
        }
        return all;
    }

    private Destination local(NetworkMap map, Container container) {
        Port port = ports.get(container.name());
        if (port == null) {
            return new Destination.Normal();
        }
        ContainerNetwork network = map.cluster().network().around(container.address());
        IpAddress first = network.prefix().address();
        IpAddress last =
                IpAddress.v4(
                        (int) (first.low() + network.size() - 1)); // isolated networks lie above
        return new Destination.Local(
                port.link,
                map.mtu(),
                first,
                last,
                port.mac,
                port.hostMac,
                map.local().protection(container).hasRules());
    }

    /// Both directions must take the same path. So if the fast path cannot receive a peer's VXLAN
    /// packets, that peer takes the normal path, even while this node sends through the tunnel.
    private Destination remote(NetworkMap map, Member peer) {
        int mtu = map.mtu(peer.id());
        IpAddress remote = map.vxlanSender(peer.record());
        if (remote == null) {
            return new Destination.Remote(tunnel, mtu, null, false);
        }
        Destination.Lan lan = lans.get(peer.id());
        return lan == null || !lan.remote().equals(remote)
                ? new Destination.Normal()
                : new Destination.Remote(tunnel, mtu, lan, map.usesVxlan(peer.id()));
    }
}
