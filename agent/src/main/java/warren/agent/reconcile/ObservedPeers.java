// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile;

import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import warren.agent.path.EndpointTrials;
import warren.agent.tunnel.PeerWatch;
import warren.cluster.node.ClusterId;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeId;
import warren.net.DeviceState;
import warren.net.IpPrefix;
import warren.net.PeerState;

/// Translates the device's peers to node IDs and tracks which of them answer. Confined to the
/// reconcile loop, except for [#contacts] and [#latest].
final class ObservedPeers {
    private final IpPrefix nodeAddresses;
    private final EndpointTrials trials;
    private final BiConsumer<DeviceState, Map<NodeId, PeerState>> observer;
    private final PeerWatch watch = new PeerWatch();
    private volatile Map<NodeId, PeerState> latest = Map.of();

    ObservedPeers(
            ClusterId cluster,
            EndpointTrials trials,
            BiConsumer<DeviceState, Map<NodeId, PeerState>> observer) {
        this.nodeAddresses = NodeAddress.nodes(cluster);
        this.trials = trials;
        this.observer = observer;
    }

    /// A peer belongs to the node whose address is among its allowed IPs, whichever key that node
    /// announces by now. Peers without a node address are omitted.
    Map<NodeId, PeerState> byNode(DeviceState device) {
        Map<NodeId, PeerState> peers = new HashMap<>();
        for (PeerState peer : device.peers()) {
            for (IpPrefix allowed : peer.allowedIps()) {
                if (nodeAddresses.contains(allowed.address())) {
                    peers.put(NodeId.of(allowed.address()), peer);
                }
            }
        }
        return Map.copyOf(peers);
    }

    /// Updates the contacts, notifies the observer and returns the device's peers.
    Map<NodeId, PeerState> observe(DeviceState device, Instant now) {
        Map<NodeId, PeerState> peers = byNode(device);
        latest = peers;
        watch.observe(peers, now);
        observer.accept(device, peers);
        trials.distrust(id -> isSilent(id, now));
        return peers;
    }

    Map<NodeId, PeerWatch.Contact> contacts() {
        return watch.contacts();
    }

    Map<NodeId, PeerState> latest() {
        return latest;
    }

    private boolean isSilent(NodeId id, Instant now) {
        PeerWatch.Contact contact = contacts().get(id);
        return contact != null && contact.isSilent(now);
    }
}
