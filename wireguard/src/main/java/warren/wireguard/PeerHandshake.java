// SPDX-License-Identifier: Apache-2.0
package warren.wireguard;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import warren.net.Endpoint;
import warren.net.PresharedKey;

/// The handshakes with one peer, in both roles. The roles are independent: if both sides begin at
/// once, both handshakes may complete, and [KeypairSlots] keeps both sessions.
///
/// Guarded by `this`, which is held through key agreements. The data path takes this lock only to
/// begin a handshake of the same peer. Callers pass in our static keys and hold the tunnel's state
/// lock.
final class PeerHandshake {
    private final WireguardInterface tunnel;
    private final Peer peer;

    /// When the next initiation may be sent: at most one in 5 s (whitepaper section 6.1).
    private final Deadline nextInitiation = new Deadline();

    @GuardedBy("this")
    private PeerCookie cookie;

    @GuardedBy("this")
    private PresharedKey preshared = PresharedKey.none();

    /// The shared secret of the two static keys. Null without a private key, and for a peer whose
    /// key is a point of small order: no handshake with it is possible.
    @GuardedBy("this")
    private byte @Nullable [] staticShared;

    @GuardedBy("this")
    private @Nullable OutgoingInitiation outgoing;

    /// The greatest timestamp accepted; an initiation must be newer. Outlives sessions.
    @GuardedBy("this")
    private Tai64n greatestTimestamp = Tai64n.ZERO;

    /// No initiation is accepted before this time.
    @GuardedBy("this")
    private final Deadline floodLimit = new Deadline();

    PeerHandshake(WireguardInterface tunnel, Peer peer) {
        this.tunnel = tunnel;
        this.peer = peer;
        this.cookie = new PeerCookie(peer.publicKey());
    }

    synchronized PresharedKey presharedKey() {
        return new PresharedKey(preshared.toBytes());
    }

    synchronized void setPresharedKey(PresharedKey key) {
        preshared.destroy();
        preshared = new PresharedKey(key.toBytes());
    }

    /// Our private key has changed: ends everything begun under the old one.
    synchronized void setStaticKeys(@Nullable StaticKeys staticKeys) {
        clear();
        if (staticShared != null) {
            Arrays.fill(staticShared, (byte) 0);
        }
        staticShared = staticKeys == null ? null : staticKeys.agree(peer.publicKey().toBytes());
    }

    /// Timestamps start again, because replay protection is per public key.
    synchronized void peerKeyChanged(@Nullable StaticKeys staticKeys) {
        setStaticKeys(staticKeys);
        cookie = new PeerCookie(peer.publicKey());
        greatestTimestamp = Tai64n.ZERO;
        floodLimit.cancel();
    }

    void allowInitiation() {
        nextInitiation.cancel();
    }

    /// Forgets the handshake in progress, and when we last sent an initiation.
    synchronized void clear() {
        nextInitiation.cancel();
        cookie.forget();
        abandon();
    }

    /// Removes the peer: wipes its keys.
    synchronized void destroy() {
        setStaticKeys(null);
        preshared.destroy();
    }

    /// Whether an initiation was sent less than 5 s ago. Lock-free, because it is called for each
    /// run of packets that waits.
    boolean initiatedRecently(long nowNanos) {
        return nextInitiation.isAhead(nowNanos);
    }

    /// Begins a handshake, unless one began less than 5 s ago.
    synchronized void initiate(StaticKeys self, Endpoint to, long nowNanos, Outbox outbox) {
        if (initiatedRecently(nowNanos) || staticShared == null) {
            return;
        }
        abandon();
        IndexTable.Entry entry = tunnel.indices().allocate(peer);
        OutgoingInitiation begun =
                OutgoingInitiation.create(
                        entry, self, staticShared, tunnel.timestamps().next(), tunnel.random());
        if (begun == null) {
            entry.release();
            return;
        }
        outgoing = begun;
        peer.slots().sentInitiation();
        nextInitiation.set(nowNanos + ProtocolConstants.REKEY_TIMEOUT);
        cookie.addMacs(begun.message(), MessageLayout.INITIATION_MAC1, nowNanos);
        peer.timers().jitter(tunnel.jitterNanos());
        peer.timers().sentInitiation(nowNanos);
        peer.send(begun.message(), to, outbox);
    }

    /// Answers an initiation whose static key is this peer's.
    ///
    /// @return null if answered, else the reason it was not
    synchronized @Nullable Drop respond(IncomingInitiation incoming, Arrival arrival) {
        Tai64n timestamp = staticShared == null ? null : incoming.openTimestamp(staticShared);
        if (timestamp == null) {
            return Drop.HANDSHAKE_REFUSED;
        }
        long now = arrival.nowNanos();
        if (!timestamp.isAfter(greatestTimestamp)) {
            return Drop.REPLAYED_INITIATION;
        }
        if (floodLimit.isAhead(now)) {
            return Drop.INITIATION_FLOOD;
        }
        greatestTimestamp = timestamp;
        floodLimit.set(now + ProtocolConstants.INITIATION_INTERVAL_MIN);
        IndexTable.Entry entry = tunnel.indices().allocate(peer);
        byte[] response = new byte[MessageLayout.RESPONSE_LENGTH];
        TransportKeys keys = incoming.respond(response, entry.index, preshared, tunnel.random());
        if (keys == null) {
            entry.release();
            return Drop.HANDSHAKE_REFUSED;
        }
        cookie.addMacs(response, MessageLayout.RESPONSE_MAC1, now);
        abandonIfOvertaken();
        peer.responded(keypair(keys, entry, incoming.senderIndex(), false, now), arrival);
        peer.send(response, arrival.source(), arrival.outbox());
        return null;
    }

    /// Finishes the handshake of `entry`.
    ///
    /// @return null if finished, else the reason it was not
    synchronized @Nullable Drop complete(IndexTable.Entry entry, byte[] response, Arrival arrival) {
        abandonIfOvertaken();
        OutgoingInitiation begun = outgoing;
        if (begun == null || begun.entry != entry) {
            return Drop.UNEXPECTED;
        }
        TransportKeys keys = begun.accept(response, arrival.self(), preshared);
        if (keys == null) {
            return Drop.HANDSHAKE_REFUSED;
        }
        begun.wipe();
        outgoing = null;
        int remoteIndex = MessageWriter.readInt(response, MessageLayout.SENDER);
        peer.completed(keypair(keys, entry, remoteIndex, true, arrival.nowNanos()), arrival);
        return null;
    }

    synchronized @Nullable Drop acceptCookie(byte[] reply, long nowNanos) {
        return cookie.accept(reply, nowNanos);
    }

    private Keypair keypair(
            TransportKeys keys,
            IndexTable.Entry entry,
            int remoteIndex,
            boolean initiator,
            long nowNanos) {
        Keypair keypair =
                new Keypair(
                        tunnel.aead(),
                        keys,
                        entry,
                        remoteIndex,
                        initiator,
                        nowNanos,
                        tunnel.lanes());
        keys.wipe();
        entry.keypair = keypair;
        return keypair;
    }

    /// The peer may have forgotten the session that its late response would give us.
    @GuardedBy("this")
    private void abandonIfOvertaken() {
        if (peer.slots().isOvertaken()) {
            abandon();
        }
    }

    @GuardedBy("this")
    private void abandon() {
        if (outgoing != null) {
            outgoing.entry.release();
            outgoing.wipe();
            outgoing = null;
        }
    }
}
