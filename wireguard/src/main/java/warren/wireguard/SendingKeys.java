// SPDX-License-Identifier: Apache-2.0
package warren.wireguard;

import static warren.wireguard.ProtocolConstants.REJECT_AFTER_MESSAGES;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The sending direction of a session: one counter, and a key for each lane (see [Outbox]), so that
/// lanes encrypt at the same time. Threads that seal in the same lane are serialised.
///
/// Thread-safe. A lane is held for a run of packets. Closing frees native memory, so it waits for
/// the run: no wiped key is ever used. Allocates only when a lane is first used.
final class SendingKeys {
    /// Stands for "no counter": greater than any that a session may use.
    private static final long NONE_LEFT = -1;

    private final Aead aead;

    /// The material for the keys of further lanes; empty if there is one lane. Wiped once no lane
    /// can create a key any more.
    private final byte[] secret;

    private final Lane[] lanes;

    /// The counter of the next packet, in any lane.
    private final AtomicLong nextCounter = new AtomicLong();

    private volatile boolean ended;

    /// @param key copied
    SendingKeys(Aead aead, byte[] key, int lanes) {
        this.aead = aead;
        this.secret = lanes == 1 ? new byte[0] : key.clone();
        this.lanes = new Lane[lanes];
        Arrays.setAll(this.lanes, _ -> new Lane());
        synchronized (this.lanes[0]) {
            this.lanes[0].key = aead.key(key);
        }
    }

    /// Pads packets `from` to `to` of `batch`, gives each a counter and encrypts it in place.
    ///
    /// @return false if the keys were ended or the counters are used up; nothing has changed then
    boolean seal(PacketBatch batch, int from, int to, int mtu, int lane) {
        Lane current = lanes[lane];
        synchronized (current) {
            if (current.ended) {
                return false;
            }
            long first = take(to - from);
            if (first == NONE_LEFT) {
                return false;
            }
            for (int i = from; i < to; i++) {
                batch.counter[i] = first + (i - from);
                Keypair.pad(batch, i, mtu);
            }
            current.key().seal(batch, from, to);
            return true;
        }
    }

    /// Whether [#seal] would succeed now, for one packet.
    boolean canSeal() {
        return !ended && Long.compareUnsigned(nextCounter.get(), REJECT_AFTER_MESSAGES) < 0;
    }

    long count() {
        return nextCounter.get();
    }

    /// Stops sealing: once this returns, nothing is sealed any more.
    void end() {
        ended = true;
        for (Lane lane : lanes) {
            synchronized (lane) {
                lane.ended = true;
            }
        }
    }

    /// Ends and wipes the keys. Idempotent.
    void close() {
        end();
        for (Lane lane : lanes) {
            synchronized (lane) {
                if (lane.key != null) {
                    lane.key.close();
                }
            }
        }
        Arrays.fill(secret, (byte) 0);
    }

    /// Acts as if `counter` packets had been sent. For tests.
    void skipTo(long counter) {
        nextCounter.set(counter);
    }

    /// Reserves `packets` consecutive counters and returns the first.
    private long take(int packets) {
        while (true) {
            long first = nextCounter.get();
            if (Long.compareUnsigned(first, REJECT_AFTER_MESSAGES - packets) > 0) {
                // reserves nothing: the counter must not wrap, however often this is called
                return NONE_LEFT;
            }
            if (nextCounter.compareAndSet(first, first + packets)) {
                return first;
            }
        }
    }

    /// Guarded by itself.
    private final class Lane {
        @GuardedBy("this")
        private Aead.@Nullable Key key;

        @GuardedBy("this")
        private boolean ended;

        @GuardedBy("this")
        Aead.Key key() {
            if (key == null) {
                key = aead.key(secret);
            }
            return key;
        }
    }
}
