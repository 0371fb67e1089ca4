// SPDX-License-Identifier: Apache-2.0
package warren.wireguard;

import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.IpPrefix;
import warren.net.PrivateKey;
import warren.net.PublicKey;

/// One WireGuard interface without its TUN device and socket: peers, keys, routes, sessions,
/// timers. Thread-safe. `now` is nanoseconds of any monotonic clock, the same one in every call.
///
/// Locks, outermost first; none is taken while a later one is held:
///
/// | lock                        | guards                      | held during                    |
/// |-----------------------------|-----------------------------|--------------------------------|
/// | state (read)                | static keys, up, peers      | a handshake message, in or out |
/// | state (write)               | the same                    | configuration                  |
/// | one peer's [PeerHandshake]  | its handshakes              | the key agreements of that peer|
/// | one peer's [KeypairSlots]   | its slots                   | a change of slots              |
/// | one keypair's lane, receive | keys, replay window         | a run of packets               |
/// | indices, staged packets, routes, cookies, limiter | themselves | a few instructions       |
///
/// Established sessions take only the locks of the last two rows.
public final class WireguardInterface {
    private final Aead aead;
    private final int lanes;
    private final RandomSource random;
    private final TimestampSource timestamps;
    private final InstantSource wallClock;
    private final Drops drops = new Drops();
    private final IndexTable indices;
    private final AllowedIps<Peer> allowedIps = new AllowedIps<>();
    private final HandshakeReceiver receiver;

    private final ReentrantReadWriteLock stateLock = new ReentrantReadWriteLock();
    private final Lock reading = stateLock.readLock();
    private final Lock writing = stateLock.writeLock();

    // changed under the state lock; reads need no lock
    private final ConcurrentHashMap<PublicKey, Peer> peers = new ConcurrentHashMap<>();
    private volatile @Nullable StaticKeys staticKeys;
    private volatile boolean up;
    private volatile Predicate<IpAddress> inside = _ -> false;

    /// A tunnel that is down and has no key and no peers.
    ///
    /// @param lanes how many lanes may seal packets of one session at the same time: see [Outbox]
    /// @param timestamps of our initiations
    /// @param wallClock only for [Peer#lastHandshake()]
    public WireguardInterface(
            Aead aead,
            int lanes,
            RandomSource random,
            TimestampSource timestamps,
            InstantSource wallClock) {
        this.aead = aead;
        this.lanes = lanes;
        this.random = random;
        this.timestamps = timestamps;
        this.wallClock = wallClock;
        this.indices = new IndexTable(random);
        this.receiver = new HandshakeReceiver(this);
    }

    // --- configuration, any control thread

    /// Sets the predicate for addresses that are reached through the tunnel itself: no endpoint may
    /// have such an address. Called when a peer's address changes, on any thread; by default no
    /// address is inside.
    public void avoid(Predicate<IpAddress> inside) {
        this.inside = inside;
    }

    /// Null while there is no private key.
    public @Nullable PublicKey publicKey() {
        StaticKeys self = staticKeys;
        return self == null ? null : self.publicKey;
    }

    /// A copy, which the caller destroys; null while there is none.
    public @Nullable PrivateKey privateKey() {
        reading.lock();
        try {
            return staticKeys == null ? null : staticKeys.copyPrivateKey();
        } finally {
            reading.unlock();
        }
    }

    /// Sets the private key, or removes it if `key` is all zeros. Ends all handshakes and sessions
    /// of the old key, and removes the peer whose public key is our own. Setting the same key
    /// changes nothing.
    ///
    /// @param key copied
    public void setPrivateKey(PrivateKey key) {
        replaceStaticKeys(key, Peer::setStaticKeys);
    }

    /// Like [#setPrivateKey], but established sessions keep sending until they are renewed or
    /// expire.
    public void rotatePrivateKey(PrivateKey key) {
        replaceStaticKeys(key, (peer, keys) -> peer.handshake().setStaticKeys(keys));
    }

    /// Gives a peer another public key, and keeps its configuration, counters and sessions. If it
    /// is in use, a handshake starts at once; equal keys do only that. Does nothing if `from` is
    /// unknown, or if `to` belongs to another peer or this tunnel.
    public void rotatePeerKey(PublicKey from, PublicKey to, long nowNanos, Outbox outbox) {
        writing.lock();
        try {
            Peer peer = peers.get(from);
            if (peer == null
                    || Objects.equals(to, publicKey())
                    || peers.getOrDefault(to, peer) != peer) {
                return;
            }
            if (!from.equals(to)) {
                peers.remove(from);
                peer.setPublicKey(to, staticKeys);
                peers.put(to, peer);
            }
            peer.restartHandshake(nowNanos, outbox);
        } finally {
            writing.unlock();
        }
    }

    private void replaceStaticKeys(PrivateKey key, BiConsumer<Peer, @Nullable StaticKeys> update) {
        writing.lock();
        try {
            StaticKeys before = staticKeys;
            StaticKeys after = key.isZero() ? null : new StaticKeys(key);
            if (before != null && after != null && before.publicKey.equals(after.publicKey)) {
                after.destroy();
                return;
            }
            staticKeys = after;
            if (after != null) {
                removePeer(after.publicKey);
            }
            peers.values().forEach(peer -> update.accept(peer, after));
            if (before != null) {
                before.destroy();
            }
        } finally {
            writing.unlock();
        }
    }

    /// A snapshot, in no particular order.
    public List<Peer> peers() {
        return List.copyOf(peers.values());
    }

    public @Nullable Peer peer(PublicKey key) {
        return peers.get(key);
    }

    /// The peer with this key, created if missing; null if the key is our own.
    public @Nullable Peer addPeer(PublicKey key) {
        writing.lock();
        try {
            StaticKeys self = staticKeys;
            if (self != null && self.publicKey.equals(key)) {
                return null;
            }
            Peer known = peers.get(key);
            if (known != null) {
                return known;
            }
            Peer peer = new Peer(this, key);
            peer.setStaticKeys(self);
            peers.put(key, peer);
            return peer;
        } finally {
            writing.unlock();
        }
    }

    /// Removes the peer with its routes, sessions and staged packets.
    ///
    /// @return whether there was one
    public boolean removePeer(PublicKey key) {
        writing.lock();
        try {
            Peer peer = peers.remove(key);
            if (peer != null) {
                peer.remove();
            }
            return peer != null;
        } finally {
            writing.unlock();
        }
    }

    public void removePeers() {
        writing.lock();
        try {
            peers().forEach(peer -> removePeer(peer.publicKey()));
        } finally {
            writing.unlock();
        }
    }

    public boolean isUp() {
        return up;
    }

    /// Starts responding and sending. Each peer with a persistent keepalive gets one at once.
    public void up(long nowNanos, Outbox outbox) {
        writing.lock();
        try {
            up = true;
            peers.values().forEach(peer -> peer.start(nowNanos, outbox));
        } finally {
            writing.unlock();
        }
    }

    /// Ends all sessions and handshakes, drops staged packets, stops all timers.
    public void down() {
        writing.lock();
        try {
            up = false;
            peers.values().forEach(Peer::stop);
        } finally {
            writing.unlock();
        }
    }

    // --- data path

    /// The peer that receives the inner IP packet `index` of `batch`, by its destination address.
    /// If no allowed IP matches, returns null and counts a drop. Lock-free, allocates nothing.
    public @Nullable Peer route(PacketBatch batch, int index) {
        Peer peer =
                allowedIps.byDestination(batch.memory, batch.offset[index], batch.length[index]);
        if (peer == null) {
            drops.add(Drop.NO_ROUTE);
        }
        return peer;
    }

    /// The peer whose allowed IPs contain `address`; the longest prefix wins.
    public @Nullable Peer route(IpAddress address) {
        return allowedIps.lookup(address);
    }

    /// The session that datagram `index` of `batch` names by its receiver index. The datagram's
    /// [MessageKind] must be `TRANSPORT`. If there is no such session, returns null and counts a
    /// drop. Lock-free, allocates nothing.
    public @Nullable Keypair keypair(PacketBatch batch, int index) {
        int receiverIndex =
                batch.memory.get(
                        MessageLayout.LE32,
                        batch.offset[index] + (long) MessageLayout.TRANSPORT_RECEIVER);
        IndexTable.Entry entry = indices.find(receiverIndex);
        Keypair keypair = entry == null ? null : entry.keypair;
        if (keypair == null) {
            drops.add(Drop.UNKNOWN_INDEX);
        }
        return keypair;
    }

    /// Handles datagram `index` of `batch`, of any kind but `TRANSPORT`, and puts replies into
    /// `outbox`. Malformed datagrams are counted. Blocks at most for several key agreements; never
    /// blocks the data path of other peers.
    ///
    /// @param underLoad whether handshakes arrive faster than we can answer them. Then we do a key
    ///     agreement only for senders that echo a cookie and so prove their address
    public void receiveHandshake(
            PacketBatch batch,
            int index,
            Endpoint source,
            long nowNanos,
            boolean underLoad,
            Outbox outbox) {
        reading.lock();
        try {
            StaticKeys self = staticKeys;
            Drop drop =
                    self == null || !up
                            ? Drop.NOT_READY
                            : receiver.receive(
                                    batch,
                                    index,
                                    new Arrival(self, source, nowNanos, outbox),
                                    underLoad);
            if (drop != null) {
                drops.add(drop);
            }
        } finally {
            reading.unlock();
        }
    }

    // --- time

    /// Runs the timers that are due. Call it again at the returned time, or earlier. Events of the
    /// data path set deadlines at least five seconds ahead, configuration at least one, so a loop
    /// that also wakes every second is never late.
    ///
    /// @return the next deadline, on the clock of `nowNanos`
    public long onTimer(long nowNanos, Outbox outbox) {
        long next = nowNanos + ProtocolConstants.IDLE_CHECK;
        if (up) {
            for (Peer peer : peers.values()) {
                peer.onTimer(nowNanos, outbox);
                next = peer.timers().next(next);
            }
        }
        return next;
    }

    /// How many handshake initiations and responses were accepted.
    public long handshakes() {
        return receiver.handshakes();
    }

    public Drops drops() {
        return drops;
    }

    /// Begins a handshake with `peer` if the tunnel is up and has a private key.
    void initiate(Peer peer, long nowNanos, Outbox outbox) {
        reading.lock();
        try {
            StaticKeys self = staticKeys;
            Endpoint endpoint = peer.endpoint();
            if (self != null && up && endpoint != null && peer.hasEndpoint() && !peer.isRemoved()) {
                peer.handshake().initiate(self, endpoint, nowNanos, outbox);
            }
        } finally {
            reading.unlock();
        }
    }

    void allow(Peer peer, IpPrefix prefix) {
        reading.lock(); // a removed peer must not get routes
        try {
            if (!peer.isRemoved()) {
                allowedIps.insert(prefix, peer);
            }
        } finally {
            reading.unlock();
        }
    }

    boolean isInside(IpAddress address) {
        return inside.test(address);
    }

    AllowedIps<Peer> allowedIps() {
        return allowedIps;
    }

    IndexTable indices() {
        return indices;
    }

    Aead aead() {
        return aead;
    }

    int lanes() {
        return lanes;
    }

    RandomSource random() {
        return random;
    }

    TimestampSource timestamps() {
        return timestamps;
    }

    Instant wallTime() {
        return wallClock.instant();
    }

    /// 0 to [ProtocolConstants#REKEY_TIMEOUT_JITTER_MAX].
    long jitterNanos() {
        byte[] randomBytes = new byte[4];
        random.fill(randomBytes);
        long fraction = Integer.toUnsignedLong(MessageWriter.readInt(randomBytes, 0));
        return (fraction * ProtocolConstants.REKEY_TIMEOUT_JITTER_MAX) >>> Integer.SIZE;
    }
}
