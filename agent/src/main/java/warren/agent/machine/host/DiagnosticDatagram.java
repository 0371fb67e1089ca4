// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.host;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;
import warren.control.MemberQuestion;

/// The format of diagnostic requests and responses on the [AgentSocket].
///
/// ```
/// u8 1 for a request, 2 for its response | u64 number | JSON
/// ```
public final class DiagnosticDatagram {
    private static final int HEADER = 9;
    private static final byte REQUEST = 1;
    private static final byte RESPONSE = 2;
    private static final byte[] ECHO =
            new MemberQuestion(MemberQuestion.Ask.ECHO, "", null, null).json();

    private DiagnosticDatagram() {}

    public static byte[] request(long number, byte[] json) {
        return encode(REQUEST, number, json);
    }

    public static byte[] response(long number, byte[] json) {
        return encode(RESPONSE, number, json);
    }

    private static byte[] encode(byte kind, long number, byte[] json) {
        return ByteBuffer.allocate(HEADER + json.length)
                .put(kind)
                .putLong(number)
                .put(json)
                .array();
    }

    public static boolean isRequest(byte[] datagram) {
        return datagram.length > HEADER && datagram[0] == REQUEST;
    }

    public static boolean isResponse(byte[] datagram) {
        return datagram.length > HEADER && datagram[0] == RESPONSE;
    }

    public static long number(byte[] datagram) {
        return ByteBuffer.wrap(datagram).getLong(1);
    }

    public static byte[] json(byte[] datagram) {
        return Arrays.copyOfRange(datagram, HEADER, datagram.length);
    }

    /// The JSON of an echo request whose datagram has at least this length.
    public static byte[] echo(int length) {
        return padded(ECHO, length - HEADER);
    }

    /// Whether the JSON is a result of [#echo].
    public static boolean isEcho(byte[] json) {
        return Arrays.equals(json, padded(ECHO, json.length));
    }

    /// Whether the JSON is a request of this kind, as agents write it.
    public static boolean asks(byte[] json, MemberQuestion.Ask kind) {
        return new String(json, StandardCharsets.ISO_8859_1)
                .startsWith("{\"ask\":\"" + kind.name().toLowerCase(Locale.ROOT) + "\"");
    }

    /// Appends spaces, which JSON ignores. Never shortens.
    public static byte[] padded(byte[] json, int length) {
        byte[] padded = Arrays.copyOf(json, Math.max(length, json.length));
        Arrays.fill(padded, json.length, padded.length, (byte) ' ');
        return padded;
    }
}
