// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.dns;

import java.nio.ByteBuffer;

/// The fixed header of a DNS message. It is all that Warren parses of a forwarded response.
public final class DnsHeader {
    public static final int NOERROR = 0;
    public static final int SERVFAIL = 2;
    public static final int NXDOMAIN = 3;
    static final int NOTIMP = 4;
    static final int REFUSED = 5;

    static final int LENGTH = 12;
    static final int MAX_MESSAGE = 65535;

    private DnsHeader() {}

    public static int code(byte[] response) {
        return response[3] & 0xf;
    }

    public static int answerCount(byte[] response) {
        return u16(response, 6);
    }

    /// Whether the query should be tried on another server.
    static boolean isServerFailure(byte[] response) {
        int code = code(response);
        return code == SERVFAIL || code == NOTIMP || code == REFUSED;
    }

    /// -1 if the bytes are shorter than a header.
    static int id(byte[] message) {
        return message.length < LENGTH ? -1 : u16(message, 0);
    }

    static byte[] withId(byte[] message, int id) {
        return ByteBuffer.wrap(message.clone()).putShort((short) id).array();
    }

    static int u16(byte[] message, int offset) {
        return ((message[offset] & 0xff) << 8) | (message[offset + 1] & 0xff);
    }
}
