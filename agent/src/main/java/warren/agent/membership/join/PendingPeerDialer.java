// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.join;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import warren.agent.machine.host.Host;
import warren.agent.membership.member.GossipLoop;
import warren.cluster.node.HostPort;
import warren.cluster.node.NodeId;
import warren.cluster.store.PendingPeer;
import warren.control.Diagnosis;
import warren.control.NodeRef;

/// Re-forms a migrated cluster by running the join exchange with each [PendingPeer], and reports
/// those that are still missing. Thread-safe.
public final class PendingPeerDialer {
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(8);
    private static final int PEERS_PER_ROUND = 8;

    private final Host host;
    private final GossipLoop gossip;
    private final Rejoiner rejoiner;
    private final AtomicBoolean dialing = new AtomicBoolean();
    private final Map<NodeId, IOException> failures = new ConcurrentHashMap<>();
    private volatile long dueNanos;

    public PendingPeerDialer(Host host, GossipLoop gossip, Rejoiner rejoiner) {
        this.host = host;
        this.gossip = gossip;
        this.rejoiner = rejoiner;
        this.dueNanos = host.nanoTime();
    }

    /// Starts a round in the background if one is due.
    public void poll() {
        if (!gossip.pendingPeers().isEmpty()
                && dueNanos - host.nanoTime() <= 0
                && dialing.compareAndSet(false, true)) {
            host.start("migration", this::round);
        }
    }

    /// One finding for each missing peer.
    public List<Diagnosis> problems() {
        if (rejoiner.exclusion() != null) {
            return List.of();
        }
        return gossip.pendingPeers().stream().map(this::describe).toList();
    }

    private Diagnosis describe(PendingPeer peer) {
        var node = new NodeRef(peer.name(), peer.id().toString());
        return MemberProblems.pending(node, peer.joinAddresses(), failures.get(peer.id()));
    }

    private void round() {
        try {
            List<PendingPeer> peers = new ArrayList<>(gossip.pendingPeers());
            Collections.shuffle(peers, host.random());
            peers.stream()
                    .limit(PEERS_PER_ROUND)
                    .filter(peer -> gossip.pendingPeers().contains(peer))
                    .forEach(this::dial);
        } finally {
            dueNanos = host.nanoTime() + INTERVAL_NANOS;
            dialing.set(false);
        }
    }

    private void dial(PendingPeer peer) {
        List<HostPort> addresses = new ArrayList<>(peer.joinAddresses());
        Collections.shuffle(addresses, host.random()); // another node may answer at one of them
        try {
            rejoiner.joinAt(JoinAddress.tcp(addresses), peer.id());
            failures.remove(peer.id());
        } catch (IOException e) {
            failures.put(peer.id(), e);
        }
    }
}
