// SPDX-License-Identifier: Apache-2.0
package warren.wireguard;

import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import warren.net.Endpoint;
import warren.net.IpPrefix;
import warren.net.PresharedKey;
import warren.net.PublicKey;

/// One remote public key: its configuration, counters, handshakes and sessions. Thread-safe;
/// [WireguardInterface] documents the order of locks.
public final class Peer {
    /// How long a replaced endpoint is not learnt again. The peer keeps sending from it until it
    /// learns of the change, and those packets must not revert the endpoint.
    private static final long HOLD_DOWN_NANOS = TimeUnit.SECONDS.toNanos(1);

    private record ReplacedEndpoint(Endpoint endpoint, long untilNanos) {}

    private final WireguardInterface tunnel;
    private volatile PublicKey publicKey;
    private final PeerHandshake handshake;
    private final KeypairSlots slots = new KeypairSlots();
    private final PeerTimers timers = new PeerTimers();
    private final StagedPackets staged;
    private final LongAdder receivedBytes = new LongAdder();
    private final LongAdder sentBytes = new LongAdder();

    private final AtomicReference<@Nullable Endpoint> endpoint = new AtomicReference<>();
    private volatile @Nullable ReplacedEndpoint replaced;

    /// Whether the endpoint would be reached through the tunnel itself: then nothing is sent.
    private volatile boolean inside;

    private volatile @Nullable Instant lastHandshake;
    private volatile boolean removed;

    /// When to give up an unanswered handshake.
    private final Deadline attemptsEnd = new Deadline();

    /// Whether a received packet has already triggered a rekey since the last completed handshake.
    private volatile boolean renewedOnReceive;

    Peer(WireguardInterface tunnel, PublicKey publicKey) {
        this.tunnel = tunnel;
        this.publicKey = publicKey;
        this.handshake = new PeerHandshake(tunnel, this);
        this.staged = new StagedPackets(tunnel.drops());
    }

    public PublicKey publicKey() {
        return publicKey;
    }

    // --- configuration, any control thread

    /// The address to send to; null until configured or learnt from an authenticated datagram.
    public @Nullable Endpoint endpoint() {
        return endpoint.get();
    }

    public void setEndpoint(Endpoint endpoint, long nowNanos) {
        Endpoint before = this.endpoint.getAndSet(endpoint);
        if (before != null && !before.withoutSource().equals(endpoint.withoutSource())) {
            replaced = new ReplacedEndpoint(before.withoutSource(), nowNanos + HOLD_DOWN_NANOS);
        }
        checkEndpoint();
    }

    /// Rechecks whether the endpoint is routed through the tunnel. Call it after route changes.
    public void checkEndpoint() {
        Endpoint known = endpoint.get();
        inside = known != null && tunnel.isInside(known.address());
    }

    /// Forgets the sticky source address. Call it after a local address or route has changed.
    public void forgetSource() {
        Endpoint known = endpoint.get();
        if (known != null) {
            // Keeps an endpoint learnt concurrently: its source is valid.
            var _ = endpoint.compareAndSet(known, known.withoutSource());
        }
    }

    /// A copy, which the caller destroys.
    public PresharedKey presharedKey() {
        return handshake.presharedKey();
    }

    /// Takes effect with the next handshake; the session in use does not change.
    public void setPresharedKey(PresharedKey key) {
        handshake.setPresharedKey(key);
    }

    /// Seconds; 0 is off.
    public int persistentKeepalive() {
        return timers.persistentSeconds();
    }

    /// @param seconds 0 (off) to 65535; turning it on sends the first keepalive at once
    public void setPersistentKeepalive(int seconds, long nowNanos, Outbox outbox) {
        if (seconds < 0 || seconds > 0xffff) {
            throw new IllegalArgumentException("keepalive " + seconds + " is not within 0..65535");
        }
        boolean turnedOn = seconds != 0 && timers.persistentSeconds() == 0;
        timers.persistentSeconds(seconds, nowNanos);
        if (turnedOn && isActive()) {
            sendKeepalive(outbox);
        }
    }

    /// Routes `prefix` to this peer, taking it from whichever peer has exactly this prefix.
    public void allow(IpPrefix prefix) {
        tunnel.allow(this, prefix);
    }

    /// Removes `prefix` if it belongs to this peer.
    public void disallow(IpPrefix prefix) {
        tunnel.allowedIps().remove(prefix, this);
    }

    public void disallowAll() {
        tunnel.allowedIps().removeAll(this);
    }

    /// Sorted.
    public List<IpPrefix> allowedIps() {
        return tunnel.allowedIps().prefixes(this);
    }

    // --- statistics

    /// UDP payload bytes of authenticated datagrams received, handshakes and keepalives included.
    public long receivedBytes() {
        return receivedBytes.sum();
    }

    /// UDP payload bytes handed out for sending, handshakes and keepalives included, even if the
    /// socket then refused them.
    public long sentBytes() {
        return sentBytes.sum();
    }

    /// Wall time of the last completed handshake; null before the first with this public key.
    public @Nullable Instant lastHandshake() {
        return lastHandshake;
    }

    // --- data path

    /// Seals packets `from` to `to` (exclusive) of `batch` in place. All are inner IP packets
    /// routed to this peer. Each becomes a whole transport message that starts sixteen bytes before
    /// its old offset. After each packet the batch has room for padding (up to 15 bytes) and tag.
    /// Without a usable session, copies the packets, stages them, and begins a handshake through
    /// `outbox` if none is running.
    ///
    /// Any thread may call it. Threads whose outboxes have the same lane are serialised per
    /// session.
    ///
    /// @param mtu of the TUN device: padding does not grow a packet beyond it
    public SealOutcome seal(
            PacketBatch batch, int from, int to, int mtu, long nowNanos, Outbox outbox) {
        if (!isActive()) {
            return SealOutcome.DOWN;
        }
        if (!hasEndpoint()) {
            tunnel.drops().add(Drop.NO_ENDPOINT, to - from);
            return SealOutcome.NO_ENDPOINT;
        }
        Keypair keypair = slots.current();
        if (keypair != null && keypair.seal(batch, from, to, mtu, nowNanos, outbox.lane())) {
            sent(keypair, batch, from, to, nowNanos, outbox);
            return SealOutcome.SEALED;
        }
        staged.add(batch, from, to);
        // a session began meanwhile: its flush may have missed these packets
        if (canSend(nowNanos)) {
            outbox.flush(this);
        } else {
            initiate(false, nowNanos, outbox);
        }
        return SealOutcome.STAGED;
    }

    /// Seals as many staged packets as fit into `batch`, overwriting it from its start.
    ///
    /// @return the number of transport messages in `batch`, to be sent to [#endpoint()]; 0 if
    ///     nothing is staged or there is still no session
    public int sealStaged(PacketBatch batch, int mtu, long nowNanos, Outbox outbox) {
        if (!isActive() || staged.isEmpty() || !hasEndpoint()) {
            return 0;
        }
        if (!canSend(nowNanos)) {
            initiate(false, nowNanos, outbox);
            return 0;
        }
        staged.moveTo(batch);
        if (batch.count == 0) {
            return 0;
        }
        Keypair keypair = slots.current();
        if (keypair == null || !keypair.seal(batch, 0, batch.count, mtu, nowNanos, outbox.lane())) {
            staged.add(batch, 0, batch.count); // the session ended since canSend
            return 0;
        }
        sent(keypair, batch, 0, batch.count, nowNanos, outbox);
        return batch.count;
    }

    /// Validates a decrypted payload: trims it to the IP packet inside, or to length zero.
    void admit(PacketBatch batch, int index) {
        long offset = batch.offset[index];
        int present = batch.length[index];
        int length = IpHeader.packetLength(batch.memory, offset, present);
        batch.length[index] = length;
        if (length == 0) {
            tunnel.drops().add(Drop.MALFORMED_PACKET);
        } else if (tunnel.allowedIps().bySource(batch.memory, offset, length) != this) {
            batch.length[index] = 0;
            tunnel.drops().add(Drop.SOURCE_NOT_ALLOWED);
        }
    }

    /// Records a run of authenticated messages that are not replays.
    void received(
            Keypair keypair,
            boolean payload,
            long bytes,
            Endpoint source,
            long nowNanos,
            Outbox outbox) {
        roam(source, nowNanos);
        receivedBytes.add(bytes);
        if (slots.confirm(keypair)) {
            handshakeCompleted(keypair);
            if (!staged.isEmpty()) {
                outbox.flush(this);
            }
        }
        Keypair current = slots.current();
        if (!renewedOnReceive && current != null && current.needsRenewalAfterReceiving(nowNanos)) {
            renewedOnReceive = true;
            initiate(false, nowNanos, outbox);
        }
        if (payload) {
            timers.receivedPayload(nowNanos);
        } else {
            timers.received(nowNanos);
        }
    }

    // --- handshakes, called by PeerHandshake and WireguardInterface

    PeerHandshake handshake() {
        return handshake;
    }

    KeypairSlots slots() {
        return slots;
    }

    PeerTimers timers() {
        return timers;
    }

    Drops drops() {
        return tunnel.drops();
    }

    void send(byte[] message, Endpoint to, Outbox outbox) {
        sentBytes.add(message.length);
        outbox.send(new Datagram(to, message, this));
    }

    /// Notes that we have answered an initiation.
    void responded(Keypair keypair, Arrival arrival) {
        slots.addResponded(keypair, arrival.source());
        sessionBegun(MessageLayout.INITIATION_LENGTH, arrival);
        timers.sentHandshake(arrival.nowNanos());
    }

    /// Notes that our initiation was answered. We must send something at once: it tells the
    /// responder that the initiator has the keys.
    void completed(Keypair keypair, Arrival arrival) {
        slots.addInitiated(keypair, arrival.source());
        sessionBegun(MessageLayout.RESPONSE_LENGTH, arrival);
        handshakeCompleted(keypair);
        sendKeepalive(arrival.outbox());
    }

    // --- lifecycle, called by WireguardInterface

    void start(long nowNanos, Outbox outbox) {
        int seconds = timers.persistentSeconds();
        if (seconds != 0) {
            timers.persistentSeconds(seconds, nowNanos);
            sendKeepalive(outbox);
        } else if (!staged.isEmpty()) {
            outbox.flush(this);
        }
    }

    /// Ends handshakes and sessions; staged packets are dropped.
    void stop() {
        timers.stop();
        attemptsEnd.cancel();
        staged.clear(false);
        handshake.clear();
        slots.clear();
    }

    boolean isRemoved() {
        return removed;
    }

    void remove() {
        removed = true;
        disallowAll();
        stop();
        handshake.destroy();
    }

    /// Our private key has changed: old sessions only receive packets in flight.
    void setStaticKeys(@Nullable StaticKeys staticKeys) {
        handshake.setStaticKeys(staticKeys);
        slots.endSending();
    }

    void setPublicKey(PublicKey key, @Nullable StaticKeys staticKeys) {
        synchronized (slots) {
            publicKey = key;
            lastHandshake = null;
        }
        handshake.peerKeyChanged(staticKeys);
    }

    /// Starts a handshake now if there is a session to replace or a packet is waiting.
    void restartHandshake(long nowNanos, Outbox outbox) {
        handshake.allowInitiation();
        if (canSend(nowNanos) || !staged.isEmpty()) {
            initiate(false, nowNanos, outbox);
        }
    }

    void onTimer(long nowNanos, Outbox outbox) {
        for (PeerTimers.Due due = timers.takeDue(nowNanos);
                due != null;
                due = timers.takeDue(nowNanos)) {
            switch (due) {
                case RETRY_HANDSHAKE -> retryHandshake(nowNanos, outbox);
                case KEEPALIVE -> addKeepalive(outbox);
                case NEW_HANDSHAKE -> {
                    forgetSource(); // perhaps the source address no longer works
                    initiate(false, nowNanos, outbox);
                }
                case ZERO_KEYS -> {
                    handshake.clear();
                    slots.clear();
                }
                case PERSISTENT_KEEPALIVE -> sendKeepalive(outbox);
            }
        }
    }

    @Override
    public String toString() {
        return publicKey.toString();
    }

    /// Whether there is an endpoint outside the tunnel.
    boolean hasEndpoint() {
        return endpoint.get() != null && !inside;
    }

    private boolean isActive() {
        return tunnel.isUp() && !removed;
    }

    private boolean canSend(long nowNanos) {
        Keypair keypair = slots.current();
        return keypair != null && keypair.canSend(nowNanos);
    }

    /// @param retry whether the retry timer fired; any other request restarts the 90 s
    private void initiate(boolean retry, long nowNanos, Outbox outbox) {
        if (!retry) {
            attemptsEnd.set(nowNanos + ProtocolConstants.REKEY_ATTEMPT_TIME);
        }
        if (!handshake.initiatedRecently(nowNanos)) {
            tunnel.initiate(this, nowNanos, outbox);
        }
    }

    private void retryHandshake(long nowNanos, Outbox outbox) {
        if (!attemptsEnd.isAhead(nowNanos)) {
            timers.handshakeGivenUp(nowNanos);
            staged.clear(true);
            return;
        }
        forgetSource();
        initiate(true, nowNanos, outbox);
    }

    private void sent(
            Keypair keypair, PacketBatch batch, int from, int to, long nowNanos, Outbox outbox) {
        long bytes = 0;
        boolean payload = false;
        for (int i = from; i < to; i++) {
            bytes += batch.length[i];
            payload |= batch.length[i] > MessageLayout.TRANSPORT_MIN_LENGTH;
        }
        sentBytes.add(bytes);
        if (payload) {
            timers.sentPayload(nowNanos);
        } else {
            timers.sentKeepalive(nowNanos);
        }
        if (keypair.needsRenewalAfterSending(nowNanos)) {
            initiate(false, nowNanos, outbox);
        }
    }

    private void sessionBegun(int messageLength, Arrival arrival) {
        roam(arrival.source(), arrival.nowNanos());
        receivedBytes.add(messageLength);
        timers.sessionBegun(arrival.nowNanos());
        timers.received(arrival.nowNanos());
    }

    /// A session that began before the peer's key changed does not authenticate the new key.
    private void handshakeCompleted(Keypair keypair) {
        renewedOnReceive = false;
        synchronized (slots) {
            if (keypair.peerKey().equals(publicKey)) {
                timers.handshakeCompleted();
                lastHandshake = tunnel.wallTime();
            }
        }
    }

    /// Learns the peer's new endpoint, unless it is routed through the tunnel. A host that has lost
    /// its address may send from its address inside the tunnel, where no reply would reach it.
    private void roam(Endpoint source, long nowNanos) {
        Endpoint known = endpoint.get();
        if ((source.equals(known) || isHeldDown(source, nowNanos)) && !inside) {
            return;
        }
        boolean moved = inside || known == null || !known.address().equals(source.address());
        if (!moved || !tunnel.isInside(source.address())) {
            endpoint.set(source);
            inside = false;
        }
    }

    private boolean isHeldDown(Endpoint source, long nowNanos) {
        ReplacedEndpoint last = replaced;
        return last != null
                && last.untilNanos() - nowNanos > 0
                && last.endpoint().equals(source.withoutSource());
    }

    private void sendKeepalive(Outbox outbox) {
        timers.cancelKeepalive();
        addKeepalive(outbox);
    }

    private void addKeepalive(Outbox outbox) {
        staged.addKeepalive();
        outbox.flush(this);
    }
}
