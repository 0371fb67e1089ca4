// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.key;

import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import warren.agent.machine.host.Deadlines;
import warren.agent.machine.tunnel.DesiredPeer;
import warren.agent.machine.tunnel.Tunnel;
import warren.cluster.node.NodeId;
import warren.net.InterfaceState;
import warren.net.KeyChange;
import warren.net.PeerState;
import warren.net.PrivateKey;
import warren.net.PublicKey;

/// Moves the device to new keys with the least interruption. The userspace device keeps its
/// sessions. Kernel WireGuard loses its sessions, so if either node uses the kernel, traffic waits
/// for a handshake. This class repeats that handshake much sooner than WireGuard's five seconds.
/// Confined to the reconcile loop.
public final class KeySwitch {
    /// The first handshake timeouts of the node with the lower ID and of the node with the higher
    /// ID. The timeouts differ because kernel handshakes fail if both nodes initiate at once.
    private static final long LOWER_NANOS = TimeUnit.MILLISECONDS.toNanos(350);

    private static final long HIGHER_NANOS = TimeUnit.MILLISECONDS.toNanos(550);

    /// The timeout doubles until it exceeds this limit; then WireGuard's own timer takes over.
    private static final long LAST_NANOS = TimeUnit.SECONDS.toNanos(3);

    private record Handshake(long startedNanos, long timeoutNanos) {
        long dueNanos() {
            return startedNanos + timeoutNanos;
        }
    }

    /// @param changed whether the device's state has to be read again
    /// @param recreate the peers to remove and add again, which is the only way to make the kernel
    ///     repeat a handshake
    public record Result(boolean changed, Set<PublicKey> recreate) {}

    private final Tunnel tunnel;
    private final NodeId self;
    private Map<NodeId, Handshake> awaited = Map.of();

    public KeySwitch(Tunnel tunnel, NodeId self) {
        this.tunnel = tunnel;
        this.self = self;
    }

    /// Applies the key changes that the device can make in place. [InterfaceWriter] applies the
    /// rest.
    public Result apply(
            PrivateKey key,
            List<DesiredPeer> desiredPeers,
            InterfaceState state,
            Map<NodeId, PeerState> peers,
            Instant now,
            long nowNanos) {
        Map<NodeId, Handshake> next = new HashMap<>();
        Map<PublicKey, PublicKey> changes = new HashMap<>();
        Set<PublicKey> repeated = new HashSet<>();
        for (DesiredPeer desired : desiredPeers) {
            PeerState peer = peers.get(desired.id());
            Handshake handshake = awaited.get(desired.id());
            if (peer != null && !peer.publicKey().equals(desired.publicKey())) {
                changes.put(peer.publicKey(), desired.publicKey());
                if (handshake != null || PeerState.isFresh(peer.lastHandshake(), now)) {
                    long timeout = self.compareTo(desired.id()) < 0 ? LOWER_NANOS : HIGHER_NANOS;
                    next.put(desired.id(), new Handshake(nowNanos, timeout));
                }
            } else if (peer != null && handshake != null && peer.lastHandshake() == null) {
                if (handshake.dueNanos() - nowNanos > 0) {
                    next.put(desired.id(), handshake);
                } else if (handshake.timeoutNanos < LAST_NANOS) {
                    repeated.add(peer.publicKey());
                    changes.put(peer.publicKey(), peer.publicKey());
                    next.put(desired.id(), new Handshake(nowNanos, 2 * handshake.timeoutNanos));
                }
            }
        }
        awaited = next;
        boolean ownChanged = state.privateKey() != null && !key.equals(state.privateKey());
        boolean changed =
                (ownChanged || !changes.isEmpty())
                        && tunnel.rotate(new KeyChange(ownChanged ? key : null, changes));
        return new Result(changed, changed ? Set.of() : repeated);
    }

    /// When the next awaited handshake times out, or `latestNanos` if that is earlier.
    public long dueNanos(long latestNanos) {
        long due = latestNanos;
        for (Handshake handshake : awaited.values()) {
            due = Deadlines.earlier(due, handshake.dueNanos());
        }
        return due;
    }
}
