// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.NodeId;
import warren.cluster.probe.Probe;
import warren.cluster.probe.ProbeKey;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.PeerState;
import warren.net.PrivateKey;
import warren.net.PublicKey;
import warren.wireguard.X25519;

/// Seals, sends and authenticates probes, and paces path MTU discovery.
final class Prober implements PathFinder.Outbox {
    /// How many rounds start at once. The socket's buffer holds their probes.
    private static final int BURST = 8;

    /// Below this, the smallest MTU that IPv6 allows inside the tunnel does not fit the path.
    private static final int WIDE_MTU = TunnelMtu.MIN + TunnelMtu.OVERHEAD;

    private final X25519 curve = new X25519();
    private final ProbeOutbox outbox;
    private final LongConsumer onSent;
    private final Map<Long, Peer> byTag = new HashMap<>();
    private boolean busy;
    private @Nullable PublicKey ownKey;

    /// Starts with the current time, so that it does not repeat after a restart.
    private long counter;

    private PathTime turnAt;

    /// @param onSent takes the counter of each request
    Prober(ProbeOutbox outbox, Instant wallTime, PathTime now, LongConsumer onSent) {
        this.outbox = outbox;
        this.onSent = onSent;
        this.turnAt = now;
        this.counter = wallTime.toEpochMilli();
    }

    /// Whether the tunnel sends much to some peer.
    boolean isBusy() {
        return busy;
    }

    long nextCounter() {
        return counter++;
    }

    /// Derives the probe key of each new peer, and again when either WireGuard key has changed.
    void updateKeys(
            Collection<Peer> peers, Map<NodeId, PeerState> states, PrivateKey key, PathTime now) {
        PublicKey own = curve.publicKey(key);
        if (Objects.equals(own, ownKey) && hasAllKeys(peers, states)) {
            return;
        }
        Set<Peer> gone = new HashSet<>(byTag.values());
        byTag.clear();
        for (Peer peer : peers) {
            PeerState state = states.get(peer.id());
            ProbeSession session = peer.session();
            if (state == null) {
                continue;
            }
            if (session == null
                    || !Objects.equals(own, ownKey)
                    || !state.publicKey().equals(session.publicKey())) {
                ProbeKey shared = ProbeKey.derive(key, own, state.publicKey());
                if (shared == null) {
                    continue;
                } else if (session == null) {
                    session = new ProbeSession(state.publicKey(), shared, now);
                    peer.setSession(session);
                } else {
                    session.rekey(state.publicKey(), shared);
                }
            }
            byTag.put(session.key().peerTag(), peer);
            gone.remove(peer);
        }
        gone.forEach(Prober::endSession);
        ownKey = own;
    }

    /// Whether exactly the peers in the tunnel have sessions, for their current keys.
    private boolean hasAllKeys(Collection<Peer> peers, Map<NodeId, PeerState> states) {
        int current = 0;
        for (Peer peer : peers) {
            PeerState state = states.get(peer.id());
            ProbeSession session = peer.session();
            if (state != null) {
                if (session == null || !Objects.equals(state.publicKey(), session.publicKey())) {
                    return false;
                }
                current++;
            }
        }
        return current == byTag.size();
    }

    private static void endSession(Peer peer) {
        Objects.requireNonNull(peer.session()).key().destroy();
        peer.setSession(null);
    }

    /// Wipes the keys.
    void close() {
        byTag.values().forEach(Prober::endSession);
        byTag.clear();
    }

    /// Null unless a peer has sealed it.
    @Nullable ReceivedProbe read(byte[] head) {
        Peer peer = byTag.get(Probe.tag(head));
        ProbeSession session = peer == null ? null : peer.session();
        Probe probe = session == null ? null : Probe.read(head, session.key());
        return peer == null || session == null || probe == null
                ? null
                : new ReceivedProbe(peer, session, probe);
    }

    @Override
    public long send(Peer peer, Endpoint to, int hops, int length) {
        ProbeSession session = peer.session();
        if (session == null) {
            return -1;
        }
        Probe probe = new Probe(length, counter, null);
        outbox.send(to, seal(probe, session, DisguisedProbe.hasLength(length)), hops);
        onSent.accept(counter);
        return counter++;
    }

    /// A reply is disguised if its request was. Its length does not show that, because an MTU probe
    /// can have the length of a [DisguisedProbe].
    static byte[] seal(Probe probe, ProbeSession session, boolean disguised) {
        return disguised ? DisguisedProbe.seal(probe, session.key()) : probe.seal(session.key());
    }

    /// Sends the MTU probes that are due, and returns when to call again.
    ///
    /// @param onChange called if a peer's MTU has changed
    PathTime measure(Collection<Peer> peers, Runnable onChange, PathTime now) {
        int busyCount = 0;
        int vxlanCount = 0;
        for (Peer peer : peers) {
            ProbeSession session = peer.session();
            busyCount += session != null && session.isBusy(now) ? 1 : 0;
            vxlanCount += peer.vxlan() != null ? 1 : 0;
        }
        busy = busyCount > 0;
        long pauseNanos = Math.max(Timings.MTU_PAUSE, busyCount * Timings.MTU_SHARE);
        long vxlanPauseNanos = Math.max(pauseNanos, vxlanCount * Timings.VXLAN_MTU_SHARE);
        PathTime dueAt = giveTurn(peers, now);
        int rounds = 0;
        for (Peer peer : peers) {
            ProbeSession session = peer.session();
            if (session == null || !session.isMeasuring(now) || !isMeasurable(peer)) {
                continue;
            }
            if (peer.health().isHeldBack(now)) {
                continue; // MTU probes would add to the congestion, and mistake it for a small MTU
            }
            if (rounds == BURST) {
                return now.plus(Timings.MTU_BURST_GAP);
            }
            long pause = session.isTunnelBusy(now) ? pauseNanos : vxlanPauseNanos;
            List<Probe> requests = session.requests(counter, now, pause);
            counter += requests.size();
            rounds += requests.isEmpty() ? 0 : 1;
            for (Probe request : requests) {
                outbox.send(session.endpoint(), request.seal(session.key()));
                onSent.accept(request.counter());
            }
            int mtu = session.mtu();
            boolean changed = session.takeMtuChange();
            IpAddress to = session.endpoint().address();
            if (!to.isV4() && isNarrow(mtu) && (changed || !requests.isEmpty())) {
                outbox.fragment(to, mtu);
            }
            if (changed) {
                onChange.run();
            }
            dueAt = PathTime.earlier(dueAt, session.dueAt());
        }
        return dueAt;
    }

    private static boolean isMeasurable(Peer peer) {
        PathKind kind = peer.path().kind();
        return kind == null || kind.isDirectUdp();
    }

    /// Gives a turn to the narrow path that has waited longest, and returns when to call again.
    private PathTime giveTurn(Collection<Peer> peers, PathTime now) {
        if (now.isBefore(turnAt)) {
            return turnAt;
        }
        turnAt = now.plus(Timings.NARROW_PATH_TURN);
        ProbeSession next = null;
        for (Peer peer : peers) {
            ProbeSession session = peer.session();
            if (session != null
                    && isNarrow(session.mtu())
                    && peer.endpoints().alive()
                    && isMeasurable(peer)
                    && (next == null || session.turnEndAt().isBefore(next.turnEndAt()))) {
                next = session;
            }
        }
        if (next == null) {
            return now.plus(Timings.IDLE_MTU_WAKE_UP);
        }
        next.startTurn(now.plus(Timings.MTU_PAUSE));
        return turnAt;
    }

    private static boolean isNarrow(int mtu) {
        return mtu > 0 && mtu < WIDE_MTU;
    }
}
