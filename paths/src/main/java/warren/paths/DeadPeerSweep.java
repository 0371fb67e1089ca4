// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeId;
import warren.cluster.probe.Probe;
import warren.net.Endpoint;

/// Finds the running members among many dead ones. Gossip can ping only a few dead members, because
/// each ping costs WireGuard handshakes. A path probe costs one hash, so every dead member gets one
/// every eight seconds, and gossip pings those that answer ([PathEvent.ProbeAnswered]).
///
/// The live nodes share this work: each probes the members between itself and the next live member
/// on the circle of IDs.
final class DeadPeerSweep {
    /// A sweep, a repeated handshake and a refutation together take less than 15 s.
    private static final int STEPS = 8;

    /// With more endpoints than eight steps of this size cover, a sweep takes longer.
    private static final int MAX_PER_STEP = 500;

    /// The same for endpoints on a link of this host. A probe to a dead one occupies an entry of
    /// the kernel's neighbour table for three seconds, and the table holds 1024 entries by default.
    private static final int MAX_ON_LINK_PER_STEP = 125;

    private record Target(Peer peer, Endpoint at) {}

    private final PathFinder.Outbox probes;
    private final Function<NodeId, @Nullable Peer> peers;
    private List<NodeId> assigned = List.of();
    private PathTime dueAt;

    // The current sweep.
    private final List<Target> targets = new ArrayList<>();
    private int steps;
    private int step;

    DeadPeerSweep(PathFinder.Outbox probes, Function<NodeId, @Nullable Peer> peers, PathTime now) {
        this.probes = probes;
        this.peers = peers;
        this.dueAt = now;
    }

    /// @param members the tunnel's peers, sorted by ID
    void update(NodeId self, List<Member> members) {
        int first = (int) members.stream().filter(it -> it.id().compareTo(self) < 0).count();
        List<NodeId> next = new ArrayList<>();
        for (int i = 0; i < members.size(); i++) {
            Member member = members.get((first + i) % members.size());
            if (member.state() == MemberState.ALIVE) {
                break;
            }
            if (isSought(member)) {
                next.add(member.id());
            }
        }
        assigned = next;
    }

    /// An expired node is included: it may be running on the other side of a long partition.
    private static boolean isSought(Member member) {
        return (member.state().isListed() && member.state() != MemberState.ALIVE)
                || (member.state() == MemberState.FORGOTTEN && member.record().isEphemeral());
    }

    /// Sends the probes that are due. Returns when to call again, or `otherwise` if that is
    /// earlier.
    PathTime run(PathTime now, PathTime otherwise) {
        if (assigned.isEmpty()) {
            dueAt = now.plus(Timings.SWEEP_STEP);
            step = steps;
            return otherwise;
        }
        if (now.hasReached(dueAt)) {
            dueAt = now.plus(Timings.SWEEP_STEP);
            sendStep();
        }
        return PathTime.earlier(dueAt, otherwise);
    }

    private void sendStep() {
        if (step >= steps) {
            startSweep();
        }
        for (int i = step; i < targets.size(); i += steps) {
            Target target = targets.get(i);
            long _ = probes.send(target.peer, target.at, ProbeOutbox.HOPS, Probe.LENGTH);
        }
        step++;
    }

    /// Skips the public endpoint of a peer behind NAT, where an unsolicited packet could spoil hole
    /// punching. Such a peer finds the cluster with its own probes.
    private void startSweep() {
        targets.clear();
        int onLink = 0;
        for (NodeId id : assigned) {
            Peer peer = peers.apply(id);
            if (peer == null) {
                continue;
            }
            for (Endpoint at : peer.endpoints().direct()) {
                boolean near = peer.kind(at).isBetterThan(PathKind.FAR);
                onLink += near ? 1 : 0;
                if (near || peer.endpoints().relays().isEmpty()) {
                    targets.add(new Target(peer, at));
                }
            }
        }
        int needed =
                Math.max(
                        Math.ceilDiv(targets.size(), MAX_PER_STEP),
                        Math.ceilDiv(onLink, MAX_ON_LINK_PER_STEP));
        steps = Math.max(STEPS, needed);
        step = 0;
    }
}
