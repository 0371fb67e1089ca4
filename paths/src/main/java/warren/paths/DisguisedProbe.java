// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import warren.cluster.probe.Probe;
import warren.cluster.probe.ProbeKey;

/// A probe with the first four bytes and the length of a WireGuard message, so that a firewall that
/// filters WireGuard drops the probe too. The tunnel of an older release discards it as invalid.
///
/// ```
/// WireGuard message type (1) | zero (3) | probe (57) | zero padding
/// ```
public final class DisguisedProbe {
    private static final int HEADER = 4;
    private static final int RESPONSE_LENGTH = 92;

    // Message types, from section 5.4 of the WireGuard whitepaper.
    private static final byte INITIATION = 1;
    private static final byte RESPONSE = 2;
    private static final byte DATA = 4;

    private DisguisedProbe() {}

    /// Whether a probe of this length is sent in disguise.
    static boolean hasLength(int length) {
        return length == ProbeLengths.HANDSHAKE || length == ProbeLengths.DATA;
    }

    /// Returns the datagram for a request or a reply. A reply is never longer than its request.
    public static byte[] seal(Probe probe, ProbeKey key) {
        boolean data = probe.size() == ProbeLengths.DATA;
        boolean request = probe.seen() == null;
        return ByteBuffer.allocate(data || request ? probe.size() : RESPONSE_LENGTH)
                .put(data ? DATA : request ? INITIATION : RESPONSE)
                .put(HEADER, probe.seal(key), 0, Probe.LENGTH)
                .array();
    }

    /// The bytes that [Probe#read] needs; null if the datagram is not a complete disguised probe.
    public static byte @Nullable [] head(byte[] datagram) {
        ByteBuffer in = ByteBuffer.wrap(datagram);
        if (datagram.length < RESPONSE_LENGTH || in.getInt(HEADER) != Probe.MAGIC) {
            return null;
        }
        byte[] head = Arrays.copyOfRange(datagram, HEADER, HEADER + Probe.LENGTH);
        // Only a reply has this length, and Probe.head accepts only a reply without its padding.
        if (datagram.length == RESPONSE_LENGTH) {
            return Probe.head(head);
        }
        return hasLength(datagram.length) && in.getShort(HEADER + 5) == datagram.length
                ? head
                : null;
    }
}
