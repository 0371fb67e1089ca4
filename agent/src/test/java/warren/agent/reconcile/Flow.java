// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import warren.lab.Await;

/// A TCP connection or UDP flow through a [WiredNode], with the flags and sequence numbers that
/// conntrack expects. The node must not verify transport checksums.
final class Flow {
    static final int TCP = 6;
    static final int UDP = 17;
    static final String IGNORE_CHECKSUMS = "sysctl -qw net.netfilter.nf_conntrack_checksum=0";

    private static final int SYN = 0x02;
    private static final int ACK = 0x10;
    private static final int PAYLOAD = 1000;
    private static final RandomPackets PACKETS = new RandomPackets(1, false);

    record End(String address, int port) {}

    final End opener;
    final End responder;
    final int protocol;
    private final boolean ipv4;

    /// The next sequence numbers of the opener and the responder.
    private final int[] sequence = {1000, 5000};

    private int sent;

    Flow(End opener, End responder, int protocol, boolean ipv4) {
        this.opener = opener;
        this.responder = responder;
        this.protocol = protocol;
        this.ipv4 = ipv4;
    }

    /// The end that must send the next packet of the handshake; null after the handshake.
    End nextInHandshake() {
        return sent >= (protocol == TCP ? 3 : 1) ? null : sent == 1 ? responder : opener;
    }

    /// The next packet from one end.
    RandomPackets.Packet next(End from) {
        End to = from.equals(opener) ? responder : opener;
        int side = from.equals(opener) ? 0 : 1;
        boolean handshake = protocol == TCP && nextInHandshake() != null;
        ByteBuffer message = ByteBuffer.allocate(20 + (handshake ? 0 : PAYLOAD));
        message.putChar((char) from.port).putChar((char) to.port);
        if (protocol == TCP) {
            int flags = (sent < 2 ? SYN : 0) | (sent > 0 ? ACK : 0);
            message.putInt(sequence[side]).putInt(sent == 0 ? 0 : sequence[1 - side]);
            message.put((byte) 0x50).put((byte) flags).putChar((char) (8 * PAYLOAD));
            sequence[side] += sent < 2 ? 1 : handshake ? 0 : PAYLOAD;
        } else {
            message.putChar((char) message.capacity());
        }
        sent++;
        return PACKETS.between(from.address, to.address, ipv4, protocol, message.array());
    }

    /// A datagram from the opener that is forwarded, but that conntrack ignores for its length.
    RandomPackets.Packet untrackable() {
        ByteBuffer message = ByteBuffer.allocate(20);
        message.putChar((char) opener.port).putChar((char) responder.port).putChar((char) 2000);
        return PACKETS.between(opener.address, responder.address, ipv4, UDP, message.array());
    }

    /// Sends the next packet from one end, and returns whether the node has forwarded it.
    boolean send(WiredNode node, End from) {
        return forwards(node, from, next(from));
    }

    /// Sends the handshake, and returns whether the node has forwarded all of it.
    boolean open(WiredNode node) {
        boolean forwarded = true;
        while (nextInHandshake() != null) {
            forwarded &= send(node, nextInHandshake());
        }
        return forwarded;
    }

    /// A packet to an unprotected container follows on the same link. Once that has arrived, the
    /// kernel has handled the first packet too.
    static boolean forwards(WiredNode node, End from, RandomPackets.Packet packet) {
        node.inject(packet);
        node.inject(PACKETS.between(from.address, WiredNode.SHAPED, true, 253, new byte[20]));
        List<String> links = new ArrayList<>();
        Await.until(
                "the packet after it arrives",
                Duration.ofSeconds(30),
                () -> {
                    try {
                        node.drain(
                                (link, bytes) -> {
                                    if (!WiredNode.isArp(link, bytes)) {
                                        links.add(link);
                                    }
                                });
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                    return links.contains(WiredNode.SHAPED);
                });
        return links.size() > 1;
    }

    @Override
    public String toString() {
        return "%s %s to %s, IPv%d, after %d packets"
                .formatted(protocol == TCP ? "TCP" : "UDP", opener, responder, ipv4 ? 4 : 6, sent);
    }
}
