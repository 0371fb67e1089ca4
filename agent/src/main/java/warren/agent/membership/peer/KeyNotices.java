// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.peer;

import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.Identity;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.WireguardKeys;
import warren.cluster.probe.KeyNotice;
import warren.net.Endpoint;
import warren.net.PublicKey;

/// Sends a [KeyNotice] to each peer until it confirms that it has this node's keys. Nothing is
/// saved: after a start every peer is unconfirmed, which completes an interrupted rotation and
/// fetches the keys that changed meanwhile. Confined to the `paths` loop, except for
/// [#hasConfirmed].
public final class KeyNotices {
    private static final long FIRST_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long LAST_RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

    /// Stretches the last retry interval, so that offline peers cost at most ten notices per second
    /// in total.
    private static final long PER_PEER_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /// Stretches the first retry intervals of peers that are not known to be alive. A node that
    /// starts among a thousand dead members would otherwise seal 7,000 notices in ten seconds.
    private static final long SILENT_PER_PEER_NANOS = TimeUnit.MILLISECONDS.toNanos(4);

    /// Pacing: the replies to one burst fit the socket's receive buffer.
    private static final int BURST = 32;

    private static final long BURST_GAP_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /// Each record costs a signature verification. This is gossip's limit per peer.
    private static final long RECORD_GAP_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private static final class Peer {
        Member member;
        long digest;
        byte @Nullable [] key;
        @Nullable Endpoint endpoint;

        /// Where to confirm its new keys once the tunnel has them.
        @Nullable Endpoint confirmTo;

        long sendNanos;
        long retryNanos = FIRST_RETRY_NANOS;
        long acceptNanos;

        Peer(Member member, long nowNanos) {
            this.member = member;
            this.digest = KeyNotice.digest(member.record().wireguardKeys());
            this.sendNanos = nowNanos;
            this.acceptNanos = nowNanos;
        }

        void sendSoon(long nowNanos) {
            sendNanos = nowNanos;
            retryNanos = FIRST_RETRY_NANOS;
        }
    }

    private final Identity identity;
    private final RandomGenerator random;
    private final Consumer<NodeRecord> onRecord;
    private final Runnable onConfirmed;
    private final Map<NodeId, Peer> peers = new HashMap<>();
    private final Map<Long, Peer> byAlias = new HashMap<>();

    /// The digest of this node's keys that each peer last confirmed.
    private final Map<NodeId, Long> confirmed = new ConcurrentHashMap<>();

    private @Nullable NodeRecord own;
    private long ownDigest;
    private long dueNanos;

    /// @param onRecord receives a peer's newer record, unverified, if its keys have changed
    /// @param onConfirmed called when a peer confirms the announced next key
    public KeyNotices(
            Identity identity,
            RandomGenerator random,
            Consumer<NodeRecord> onRecord,
            Runnable onConfirmed) {
        this.identity = identity;
        this.random = random;
        this.onRecord = onRecord;
        this.onConfirmed = onConfirmed;
    }

    public boolean hasConfirmed(NodeId peer, WireguardKeys keys) {
        return Objects.equals(confirmed.get(peer), KeyNotice.digest(keys));
    }

    /// Takes the records whose keys the tunnel now uses.
    void update(
            NodeRecord record,
            List<Member> members,
            BiConsumer<Endpoint, byte[]> out,
            long nowNanos) {
        long digest = KeyNotice.digest(record.wireguardKeys());
        if (digest != ownDigest) {
            peers.values().forEach(peer -> peer.sendSoon(nowNanos));
        }
        own = record;
        ownDigest = digest;
        Set<NodeId> gone = new HashSet<>(peers.keySet());
        for (Member member : members) {
            gone.remove(member.id());
            update(member, out, nowNanos);
        }
        gone.forEach(this::remove);
        dueNanos = nowNanos;
    }

    private void update(Member member, BiConsumer<Endpoint, byte[]> out, long nowNanos) {
        Peer peer = peers.get(member.id());
        if (peer == null) {
            peer = new Peer(member, nowNanos);
            peers.put(member.id(), peer);
            byAlias.putIfAbsent(KeyNotice.alias(member.record().identity()), peer);
        }
        NodeRecord before = peer.member.record();
        peer.member = member;
        if (!before.wireguardKeys().equals(member.record().wireguardKeys())) {
            peer.digest = KeyNotice.digest(member.record().wireguardKeys());
            if (peer.confirmTo != null) {
                out.accept(peer.confirmTo, seal(false, peer));
                peer.confirmTo = null;
            }
        }
    }

    private void remove(NodeId id) {
        Peer peer = Objects.requireNonNull(peers.remove(id));
        byAlias.remove(KeyNotice.alias(peer.member.record().identity()), peer);
        confirmed.remove(id);
        if (peer.key != null) {
            Arrays.fill(peer.key, (byte) 0);
        }
    }

    /// Sets where the tunnel sends to a peer. Notices go nowhere else, so they cannot disturb hole
    /// punching.
    void locate(NodeId id, Endpoint endpoint, long nowNanos) {
        Peer peer = peers.get(id);
        if (peer == null) {
            return;
        }
        if (peer.endpoint == null
                || !peer.endpoint.withoutSource().equals(endpoint.withoutSource())) {
            peer.sendNanos = nowNanos;
            dueNanos = nowNanos;
        }
        peer.endpoint = endpoint;
    }

    @Nullable NodeId withAlias(long alias) {
        Peer peer = byAlias.get(alias);
        return peer == null ? null : peer.member.id();
    }

    @Nullable PublicKey nextKey(NodeId id) {
        Peer peer = peers.get(id);
        return peer == null ? null : peer.member.record().wireguardKeys().next();
    }

    void receive(
            KeyNotice.Header header,
            byte[] datagram,
            Endpoint from,
            BiConsumer<Endpoint, byte[]> out,
            long nowNanos) {
        Peer peer = byAlias.get(header.sender());
        if (peer == null) {
            return;
        }
        KeyNotice notice = KeyNotice.open(datagram, peer.member.record().identity(), key(peer));
        if (notice == null) {
            return;
        }
        NodeRecord known = peer.member.record();
        if (notice.record().replaces(known)
                && !notice.record().wireguardKeys().equals(known.wireguardKeys())
                && nowNanos - peer.acceptNanos >= 0) {
            peer.acceptNanos = nowNanos + RECORD_GAP_NANOS;
            peer.confirmTo = from;
            onRecord.accept(notice.record());
        }
        // A replayed notice must not undo a confirmation. A peer that lost the keys asks for them
        // itself.
        if (notice.held() == ownDigest
                && !Objects.equals(confirmed.put(known.id(), ownDigest), ownDigest)
                && Objects.requireNonNull(own).wireguardKeys().next() != null) {
            onConfirmed.run();
        }
        if (notice.request()) {
            out.accept(from, seal(false, peer));
        }
    }

    /// Sends the notices that are due, and returns when to call again.
    long send(BiConsumer<Endpoint, byte[]> out, long nowNanos) {
        if (own != null && dueNanos - nowNanos > 0) {
            return dueNanos;
        }
        List<Peer> pending =
                peers.values().stream()
                        .filter(this::needsNotice)
                        .sorted(Comparator.comparingLong(peer -> peer.sendNanos - nowNanos))
                        .toList();
        long lastRetryNanos = Math.max(LAST_RETRY_NANOS, pending.size() * PER_PEER_NANOS);
        long silentRetryNanos = pending.size() * SILENT_PER_PEER_NANOS;
        long waitNanos = LAST_RETRY_NANOS;
        int sent = 0;
        for (Peer peer : pending) {
            if (sent < BURST && peer.sendNanos - nowNanos <= 0) {
                sent++;
                out.accept(Objects.requireNonNull(peer.endpoint), seal(true, peer));
                boolean alive = peer.member.state() == MemberState.ALIVE;
                peer.sendNanos = nowNanos + Math.max(peer.retryNanos, alive ? 0 : silentRetryNanos);
                peer.retryNanos = Math.min(2 * peer.retryNanos, lastRetryNanos);
            }
            waitNanos = Math.min(waitNanos, peer.sendNanos - nowNanos);
        }
        dueNanos = nowNanos + Math.max(waitNanos, BURST_GAP_NANOS);
        return dueNanos;
    }

    private boolean needsNotice(Peer peer) {
        return peer.endpoint != null && !Objects.equals(confirmed.get(peer.member.id()), ownDigest);
    }

    private byte[] seal(boolean request, Peer peer) {
        return new KeyNotice(request, peer.digest, Objects.requireNonNull(own))
                .seal(peer.member.record().identity(), key(peer), random);
    }

    private byte[] key(Peer peer) {
        if (peer.key == null) {
            peer.key = KeyNotice.pairKey(identity, peer.member.record());
        }
        return peer.key;
    }

    /// Wipes the pair keys.
    void clear() {
        List.copyOf(peers.keySet()).forEach(this::remove);
    }
}
