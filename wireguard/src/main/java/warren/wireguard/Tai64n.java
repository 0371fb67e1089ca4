// SPDX-License-Identifier: Apache-2.0
package warren.wireguard;

import java.nio.ByteBuffer;

/// A TAI64N label (whitepaper section 5.4.2), which protects the handshake against replay. Twelve
/// bytes that sort by time: 2^62 plus TAI seconds, then nanoseconds, big-endian.
///
/// Receivers only compare labels, as bytes; a received label may have invalid nanoseconds.
/// Immutable.
///
/// @param seconds the first eight bytes, an unsigned number
/// @param nanos the last four bytes, an unsigned number
public record Tai64n(long seconds, int nanos) implements Comparable<Tai64n> {
    public static final int LENGTH = 12;

    /// Smaller than every label of a clock: stands for "nothing received" and "nothing sent".
    public static final Tai64n ZERO = new Tai64n(0, 0);

    /// 2^62, plus the 10 seconds that TAI was ahead of UTC in 1970. Leap seconds since then are
    /// ignored, like in the other implementations.
    private static final long EPOCH = (1L << 62) + 10;

    private static final int NANOS_PER_SECOND = 1_000_000_000;

    /// @param nanos 0 to 999,999,999
    static Tai64n ofUnix(long seconds, int nanos) {
        return new Tai64n(EPOCH + seconds, nanos);
    }

    /// Reads the label at `bytes[at, at + 12)`.
    public static Tai64n read(byte[] bytes, int at) {
        ByteBuffer in = ByteBuffer.wrap(bytes, at, LENGTH);
        return new Tai64n(in.getLong(), in.getInt());
    }

    /// The 12 bytes in a new array.
    public byte[] toBytes() {
        return ByteBuffer.allocate(LENGTH).putLong(seconds).putInt(nanos).array();
    }

    public boolean isAfter(Tai64n other) {
        return compareTo(other) > 0;
    }

    @Override
    public int compareTo(Tai64n other) {
        int bySeconds = Long.compareUnsigned(seconds, other.seconds);
        return bySeconds != 0 ? bySeconds : Integer.compareUnsigned(nanos, other.nanos);
    }

    /// The smallest valid label after this one.
    Tai64n next() {
        return Integer.compareUnsigned(nanos, NANOS_PER_SECOND - 1) < 0
                ? new Tai64n(seconds, nanos + 1)
                : new Tai64n(seconds + 1, 0);
    }

    Tai64n plusSeconds(long more) {
        return new Tai64n(seconds + more, nanos);
    }
}
