// SPDX-License-Identifier: Apache-2.0
package warren.websocket;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.SecureRandom;

/// A reusable buffer for one frame (RFC 6455, section 5.2). Unfragmented binary messages bypass the
/// Java-WebSocket library, whose bytewise masking takes several times as long as TLS. Not
/// thread-safe.
final class Frame {
    private static final int FINAL = 0x80;
    private static final int BINARY = 0x02;
    private static final int CONTROL = 0x08;
    private static final int MASKED = 0x80;

    /// Special values of the 7-bit length field: the real length follows in two or in eight bytes.
    private static final int LENGTH_16 = 126;

    private static final int LENGTH_64 = 127;

    private static final int MAX_HEADER = 14;

    private static final VarHandle INTS =
            MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.nativeOrder());
    private static final VarHandle LONGS =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());

    /// Only clients mask, so a server never creates the generator.
    private static final class Masks {
        static final SecureRandom RANDOM = new SecureRandom();

        private Masks() {}
    }

    private ByteBuffer buffer = ByteBuffer.allocate(MAX_HEADER);
    private int start;
    private int end;

    /// @return false at the end of the stream
    boolean read(InputStream in, int maxLength) throws IOException {
        if (in.readNBytes(buffer.clear().array(), 0, 2) < 2) {
            return false;
        }
        int code = buffer.get(1) & ~MASKED & 0xff;
        start = 2 + (code == LENGTH_64 ? 8 : code == LENGTH_16 ? 2 : 0) + (isMasked() ? 4 : 0);
        if (in.readNBytes(buffer.array(), 2, start - 2) < start - 2) {
            return false;
        }
        long length =
                code == LENGTH_64
                        ? buffer.getLong(2)
                        : code == LENGTH_16 ? buffer.getChar(2) : code;
        if (length < 0 || length > maxLength) {
            throw new ProtocolException("frame too long");
        }
        end = start + (int) length;
        reserve(end);
        return in.readNBytes(buffer.array(), start, end - start) == end - start;
    }

    private void reserve(int capacity) {
        if (buffer.capacity() < capacity) {
            buffer = ByteBuffer.allocate(capacity).put(0, buffer, 0, MAX_HEADER);
        }
    }

    private boolean isMasked() {
        return (buffer.get(1) & MASKED) != 0;
    }

    boolean isWholeBinary() {
        return buffer.get(0) == (byte) (FINAL | BINARY);
    }

    boolean isFragment() {
        return (buffer.get(0) & (FINAL | CONTROL)) == 0;
    }

    /// The frame as it arrived. Valid until the next read, like [#payload].
    ByteBuffer raw() {
        return buffer.limit(end).position(0);
    }

    /// Returns the payload after unmasking it in place. Call this only once per frame, because a
    /// second call would mask the payload again.
    ByteBuffer payload() {
        applyMask();
        return buffer.limit(end).position(start);
    }

    /// Writes a binary message of less than 64 KiB.
    void write(OutputStream out, ByteBuffer message, boolean masked) throws IOException {
        int length = message.remaining();
        reserve(MAX_HEADER + length);
        buffer.clear()
                .put((byte) (FINAL | BINARY))
                .put((byte) ((masked ? MASKED : 0) | Math.min(length, LENGTH_16)));
        if (length >= LENGTH_16) {
            buffer.putShort((short) length);
        }
        if (masked) {
            buffer.putInt(Masks.RANDOM.nextInt());
        }
        start = buffer.position();
        end = buffer.put(message).position();
        applyMask();
        out.write(buffer.array(), 0, end);
    }

    private void applyMask() {
        if (!isMasked()) {
            return;
        }
        byte[] bytes = buffer.array();
        long key = Integer.toUnsignedLong((int) INTS.get(bytes, start - 4));
        long twice = key << 32 | key;
        int first = start;
        int longs = (end - first) / Long.BYTES;
        for (int i = 0; i < longs; i++) {
            int at = first + i * Long.BYTES;
            LONGS.set(bytes, at, (long) LONGS.get(bytes, at) ^ twice);
        }
        for (int at = first + longs * Long.BYTES; at < end; at++) {
            bytes[at] ^= bytes[first - 4 + (at - first) % 4];
        }
    }
}
