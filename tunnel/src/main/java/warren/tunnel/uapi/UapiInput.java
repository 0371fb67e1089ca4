// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.uapi;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Reads the lines of a UAPI stream one at a time. Lines carry keys, so buffers are wiped after
/// use. Confined to the thread that reads the connection.
final class UapiInput implements AutoCloseable {
    enum Kind {
        /// A complete line that is not empty.
        LINE,
        /// An empty line: the end of a request or response.
        BLANK,
        /// The end of the stream between two lines.
        END,
        /// The end of the stream in the middle of a line.
        CUT,
        /// A line longer than [UapiLimits#LINE_BYTES]; stop reading.
        TOO_LONG
    }

    private static final int UNKNOWN = -2;

    /// The value of each byte as a hexadecimal digit, or -1.
    private static final int[] HEX_DIGITS =
            IntStream.range(0, 256).map(c -> Character.digit(c, 16)).toArray();

    private final InputStream in;
    private final byte[] buffer = new byte[8192];
    private final byte[] line = new byte[UapiLimits.LINE_BYTES];
    private int position;
    private int limit;
    private int length;
    private long consumed;

    /// The position of the first `=` in the line; -1 if it has none.
    private int equalsSign = UNKNOWN;

    UapiInput(InputStream in) {
        this.in = in;
    }

    /// Wipes the current line and moves to the next.
    Kind next() throws IOException {
        Arrays.fill(line, 0, length, (byte) 0);
        length = 0;
        equalsSign = UNKNOWN;
        while (true) {
            if (position == limit && !refill()) {
                return length == 0 ? Kind.END : Kind.CUT;
            }
            int end = position;
            while (end < limit && buffer[end] != '\n') {
                end++;
            }
            int count = end - position;
            if (count > line.length - length) {
                return Kind.TOO_LONG;
            }
            System.arraycopy(buffer, position, line, length, count);
            length += count;
            int next = Math.min(end + 1, limit);
            Arrays.fill(buffer, position, next, (byte) 0);
            consumed += next - position;
            position = next;
            if (end < limit) {
                return length == 0 ? Kind.BLANK : Kind.LINE;
            }
        }
    }

    /// Skips the next lines if they are exactly `lines`, and returns whether it did. Never reads
    /// from the stream, so it also returns false if those lines have not arrived yet.
    boolean skip(byte[] lines) {
        int end = position + lines.length;
        if (end > limit || !Arrays.equals(buffer, position, end, lines, 0, lines.length)) {
            return false;
        }
        position = end;
        consumed += lines.length;
        return true;
    }

    /// Appends the current line and its newline; only for lines that are not secret.
    void copyLineTo(ByteArrayOutputStream out) {
        out.write(line, 0, length);
        out.write('\n');
    }

    /// Bytes read since the start of the stream, for a caller that limits a request.
    long consumed() {
        return consumed;
    }

    /// Whether the current line is exactly `text`.
    boolean is(String text) {
        if (length != text.length()) {
            return false;
        }
        for (int i = 0; i < length; i++) {
            if (line[i] != text.charAt(i)) {
                return false;
            }
        }
        return true;
    }

    /// Whether the current line is of the form `key=value`.
    boolean isPair() {
        return equalsSign() >= 0;
    }

    /// The name before the `=`; null if it is unknown.
    @Nullable UapiKey key() {
        return UapiKey.of(line, Math.max(0, equalsSign()));
    }

    /// The whole line; only for lines that are not secret.
    String text() {
        return new String(line, 0, length, StandardCharsets.ISO_8859_1);
    }

    /// The text after the `=`; only for values that are not secret.
    String value() {
        int from = equalsSign() + 1;
        return new String(line, from, length - from, StandardCharsets.ISO_8859_1);
    }

    /// Passes [#key32()] to a constructor that copies it, and then wipes it; null if it is invalid.
    <T> @Nullable T key32(Function<byte[], T> constructor) {
        byte[] bytes = key32();
        if (bytes == null) {
            return null;
        }
        T result = constructor.apply(bytes);
        Arrays.fill(bytes, (byte) 0);
        return result;
    }

    /// The value as 32 bytes of hexadecimal, which the caller wipes; null if it is anything else.
    byte @Nullable [] key32() {
        int from = equalsSign() + 1;
        if (length - from != 64) {
            return null;
        }
        byte[] key = new byte[32];
        int wrong = 0;
        for (int i = 0; i < 32; i++) {
            int high = HEX_DIGITS[line[from + 2 * i] & 0xff];
            int low = HEX_DIGITS[line[from + 2 * i + 1] & 0xff];
            wrong |= high | low; // negative if one was not a digit
            key[i] = (byte) (high << 4 | low);
        }
        return wrong < 0 ? null : key;
    }

    /// Wipes the buffers; the stream's owner closes the stream.
    @Override
    public void close() {
        Arrays.fill(buffer, (byte) 0);
        Arrays.fill(line, (byte) 0);
        position = limit;
    }

    private int equalsSign() {
        if (equalsSign == UNKNOWN) {
            equalsSign = findEqualsSign();
        }
        return equalsSign;
    }

    private int findEqualsSign() {
        for (int i = 0; i < length; i++) {
            if (line[i] == '=') {
                return i;
            }
        }
        return -1;
    }

    private boolean refill() throws IOException {
        int count = in.read(buffer, 0, buffer.length);
        position = 0;
        limit = Math.max(count, 0);
        return count > 0;
    }
}
