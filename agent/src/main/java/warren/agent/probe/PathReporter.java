// SPDX-License-Identifier: Apache-2.0
package warren.agent.probe;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.path.LocalNat;
import warren.agent.path.PathSnapshot;
import warren.agent.probe.TrackedPeer.Summary;
import warren.cluster.node.NodeId;
import warren.net.Endpoint;
import warren.net.IpAddress;

/// Builds the snapshot of paths and NAT that other loops read. Confined to the `paths` loop.
final class PathReporter {
    private final NavigableMap<NodeId, TrackedPeer> peers;
    private final long sinceNanos;

    /// @param peers a live view, which this class only reads
    PathReporter(NavigableMap<NodeId, TrackedPeer> peers, long sinceNanos) {
        this.peers = peers;
        this.sinceNanos = sinceNanos;
    }

    PathSnapshot describe(List<NodeId> named, long nowNanos) {
        Map<NodeId, PathSnapshot.Path> paths = new HashMap<>();
        Map<IpAddress, NodeId> forwarders = forwarders();
        peers.forEach(
                (id, peer) -> {
                    Summary now = peer.summary();
                    Endpoint through = now.relayed() ? now.at() : null;
                    NodeId relay = through == null ? null : forwarders.get(through.address());
                    boolean nat = now.outside() != null;
                    paths.put(
                            id,
                            new PathSnapshot.Path(
                                    relay, through, now.awaited(), nat, peer.answering()));
                });
        return new PathSnapshot(paths, named, nat(named, nowNanos));
    }

    private @Nullable LocalNat nat(List<NodeId> named, long nowNanos) {
        List<Endpoint> seen =
                peers.values().stream()
                        .map(peer -> peer.summary().outside())
                        .flatMap(Stream::ofNullable)
                        .toList();
        boolean advertised = !named.isEmpty() || nowNanos - sinceNanos >= TrackedPeer.AWAITED_NANOS;
        return LocalNat.of(
                seen, peers.values().stream().anyMatch(TrackedPeer::seesNoNat), advertised);
    }

    /// The members by their addresses.
    private Map<IpAddress, NodeId> forwarders() {
        Map<IpAddress, NodeId> all = new HashMap<>();
        for (TrackedPeer peer : peers.values()) {
            peer.reach().direct().forEach(at -> all.putIfAbsent(at.address(), peer.reach().id()));
        }
        for (TrackedPeer peer : peers.values()) {
            Endpoint at = peer.summary().at();
            if (at != null && !peer.summary().relayed()) {
                all.put(at.address(), peer.reach().id());
            }
        }
        return all;
    }
}
