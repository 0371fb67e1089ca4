// SPDX-License-Identifier: Apache-2.0
package warren.cluster.probe;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.WireReader;
import warren.cluster.node.WireWriter;
import warren.net.Endpoint;
import warren.net.IpAddress;

/// A probe request to a peer, or its reply. Immutable.
///
/// @param size the length of the request's datagram, without IP and UDP headers
/// @param counter identifies the request; its reply repeats it
/// @param seen in a reply, the address and port from which the request came; null in a request
public record Probe(int size, long counter, @Nullable Endpoint seen) {
    /// The length of every reply and of the shortest request. So a reply is never longer than its
    /// request.
    public static final int LENGTH = 57;

    /// The first four bytes. WireGuard ignores such datagrams: its own messages begin with a type
    /// byte of 1 to 4.
    public static final int MAGIC = 0x5a577270;

    private static final int MAC_LENGTH = 16;
    private static final int MAC_AT = LENGTH - MAC_LENGTH;
    private static final int REQUEST = 1;
    private static final int REPLY = 2;
    private static final byte[] V4_MAPPED = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, -1, -1};

    /// Returns the whole datagram.
    public byte[] seal(ProbeKey key) {
        WireWriter out =
                new WireWriter(LENGTH)
                        .u32(MAGIC)
                        .u8(seen == null ? REQUEST : REPLY)
                        .u16(size)
                        .u64(key.ownTag())
                        .u64(counter);
        if (seen == null) {
            out.put(new byte[16]).u16(0);
        } else {
            out.put(seen.address().isV4() ? V4_MAPPED : new byte[0])
                    .put(seen.address().toBytes())
                    .u16(seen.port());
        }
        out.put(key.mac(out.toBytes()));
        return seen == null ? Arrays.copyOf(out.toBytes(), size) : out.toBytes();
    }

    /// Returns the tag of the alleged sender, see [ProbeKey#peerTag]. If the datagram is not a
    /// probe, the result is arbitrary.
    public static long tag(byte[] datagram) {
        return new WireReader(datagram, Math.min(7, datagram.length), datagram.length).u64();
    }

    /// The bytes of a datagram that [#read] needs; null if it is not a complete probe. The rest of
    /// a request is padding.
    public static byte @Nullable [] head(byte[] datagram) {
        if (datagram.length < LENGTH) {
            return null;
        }
        int size = ((datagram[5] & 0xff) << 8) | (datagram[6] & 0xff);
        return datagram.length == (datagram[4] == REQUEST ? size : LENGTH)
                ? Arrays.copyOf(datagram, LENGTH)
                : null;
    }

    /// Parses and authenticates a datagram. Returns null if it is not a whole probe of the peer.
    public static @Nullable Probe open(byte[] datagram, ProbeKey key) {
        byte[] head = head(datagram);
        return head == null ? null : read(head, key);
    }

    /// Like [#open], for the bytes that [#head] returned.
    public static @Nullable Probe read(byte[] head, ProbeKey key) {
        WireReader in = new WireReader(head);
        int magic = in.u32();
        int kind = in.u8();
        int size = in.u16();
        long tag = in.u64();
        long counter = in.u64();
        byte[] address = in.take(16);
        int port = in.u16();
        byte[] mac = in.take(MAC_LENGTH);
        if (in.failed()
                || magic != MAGIC
                || tag != key.peerTag()
                || !key.hasMac(Arrays.copyOf(head, MAC_AT), mac)) {
            return null;
        }
        return switch (kind) {
            case REQUEST -> new Probe(size, counter, null);
            case REPLY -> port == 0 ? null : new Probe(size, counter, endpoint(address, port));
            default -> null;
        };
    }

    private static Endpoint endpoint(byte[] address, int port) {
        try { // InetAddress unmaps IPv4
            return Endpoint.of(IpAddress.of(InetAddress.getByAddress(address)), port);
        } catch (UnknownHostException e) {
            throw new IllegalStateException("16 bytes are always an address", e);
        }
    }
}
