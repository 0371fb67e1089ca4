// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.relay;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import warren.linux.udp.ReceiveBatch;
import warren.linux.udp.SendBatch;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.PublicKey;
import warren.net.limit.TokenBucket;
import warren.wireguard.CookieKeys;

/// A node that may use the relay, and its endpoint. Mutable state is confined to the loop, except
/// for `mac1Keys`.
final class Member {
    /// Enough for a node that contacts hundreds of peers at once. Each handshake costs one hash per
    /// member and an entry in the index table.
    private static final int HANDSHAKES_PER_SECOND = 50;

    private static final long HANDSHAKE_BURST_NANOS = TimeUnit.SECONDS.toNanos(4);

    /// The key under which it is listed. It identifies the member, also after key rotations.
    final PublicKey key;
    final Endpoint endpoint;

    /// The mac1 keys of its current WireGuard key and, during a rotation, its next one.
    volatile List<byte[]> mac1Keys;

    /// The first bytes of a hash of the key. So an attacker cannot choose a key with another
    /// member's id.
    final long id;

    private final TokenBucket handshakes = TokenBucket.ofNanos(HANDSHAKE_BURST_NANOS);

    // The address of this relay that the member sends to. A NAT admits replies only from it.
    private boolean heard;
    private long localHigh;
    private long localLow;

    Member(PublicKey key, Endpoint endpoint) {
        this.key = key;
        this.endpoint = endpoint;
        this.mac1Keys = List.of(CookieKeys.mac1Key(key));
        this.id = ByteBuffer.wrap(mac1Keys.getFirst()).getLong();
    }

    /// Called by the thread that reads the members file.
    void useKeys(List<PublicKey> keys) {
        mac1Keys = keys.stream().map(CookieKeys::mac1Key).toList();
    }

    /// Counts a handshake message from this member; false if it exceeds the rate limit.
    boolean allowHandshake(long nowNanos) {
        return handshakes.take(TimeUnit.SECONDS.toNanos(1) / HANDSHAKES_PER_SECOND, nowNanos);
    }

    void heard(ReceiveBatch batch, int slot) {
        heard = batch.hasLocal(slot);
        localHigh = batch.localHigh(slot);
        localLow = batch.localLow(slot);
    }

    /// Addresses a message to this member.
    void address(SendBatch batch, int slot) {
        IpAddress to = endpoint.address();
        batch.destination(slot, to.bits(), to.high(), to.low(), endpoint.port());
        batch.scope(slot, endpoint.scopeId());
        if (heard) {
            batch.source(slot, localHigh, localLow, endpoint.scopeId());
        }
    }
}
