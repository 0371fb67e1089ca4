// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.relay;

import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import warren.wireguard.Blake2s;
import warren.wireguard.MessageLayout;

/// Datagrams as the relay sees them: types, indices and mac1 are right, all else is zeros.
final class Messages {
    private Messages() {}

    static byte[] initiation(Member to, int sender) {
        byte[] message = message(1, MessageLayout.INITIATION_LENGTH, sender);
        int end = MessageLayout.INITIATION_MAC1;
        new Blake2s()
                .beginKeyed(MessageLayout.MAC, to.mac1Keys.getFirst())
                .update(message, 0, end)
                .finish(message, end);
        return message;
    }

    static byte[] response(int sender, int receiver) {
        byte[] message = message(2, MessageLayout.RESPONSE_LENGTH, sender);
        MemorySegment.ofArray(message).set(MessageLayout.LE32, 8, receiver);
        return message;
    }

    static byte[] cookieReply(int receiver) {
        return message(3, MessageLayout.COOKIE_REPLY_LENGTH, receiver);
    }

    static byte[] data(int receiver, int length) {
        return message(4, length, receiver);
    }

    private static byte[] message(int type, int length, int firstIndex) {
        byte[] message = new byte[Math.max(8, length)];
        MemorySegment.ofArray(message).set(MessageLayout.LE32, 0, type);
        MemorySegment.ofArray(message).set(MessageLayout.LE32, 4, firstIndex);
        return Arrays.copyOf(message, length);
    }
}
