// SPDX-License-Identifier: Apache-2.0
package warren.websocket;

import java.nio.ByteBuffer;

/// The datagrams in a message: each has a channel (1 bit), a length (15 bits) and its bytes.
final class Datagrams {
    /// The two channels, which lead to the entry point's tunnel and to its relay. A client cannot
    /// address any other destination.
    static final int TUNNEL = 0;

    static final int RELAY = 1;

    static final int HEADER = 2;

    /// The maximum length of a datagram. Paths over WebSocket have an MTU of 1280, but a few larger
    /// packets may be sent before the route with that MTU is installed.
    static final int MAX_LENGTH = 1536;

    /// Two WireGuard message types. The type is a message's first byte (whitepaper, section 5.4).
    static final int COOKIE_REPLY = 3;

    static final int TRANSPORT = 4;

    private Datagrams() {}

    static void write(ByteBuffer message, int channel, byte[] bytes, int length) {
        message.putShort((short) (channel << 15 | length)).put(bytes, 0, length);
    }
}
