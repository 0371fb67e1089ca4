// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.discovery;

import java.util.HexFormat;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.Share;
import warren.cluster.node.WireReader;
import warren.cluster.node.WireWriter;
import warren.cluster.policy.WorkerPolicy;

/// The datagrams with which a node fetches a description from the container's node.
///
/// ```
/// request: 16 | short ID (6) | hash (4) | offset (2)
/// piece:   17 | short ID (6) | hash (4) | offset (2) | total length (2) | up to 1024 bytes
/// ```
public sealed interface DescriptionMessage {
    /// With all headers, a piece fits the smallest MTU of the tunnel.
    int PIECE_BYTES = 1024;

    default WorkerPolicy.Input input() {
        return switch (this) {
            case Request _ -> WorkerPolicy.Input.REQUEST;
            case Piece _ -> WorkerPolicy.Input.RESPONSE;
        };
    }

    byte[] encode();

    /// Asks for the piece that starts at `offset`.
    record Request(String id, int hash, int offset) implements DescriptionMessage {
        private static final int KIND = 16;

        @Override
        public byte[] encode() {
            return header(KIND).toBytes();
        }

        private WireWriter header(int kind) {
            return new WireWriter().u8(kind).put(HexFormat.of().parseHex(id)).u32(hash).u16(offset);
        }
    }

    /// The response to a request.
    @SuppressWarnings("ArrayRecordComponent") // pieces are never compared
    record Piece(Request request, int total, byte[] bytes) implements DescriptionMessage {
        private static final int KIND = 17;

        @Override
        public byte[] encode() {
            return request.header(KIND).u16(total).put(bytes).toBytes();
        }
    }

    /// Null if the datagram is malformed, or of another kind.
    static @Nullable DescriptionMessage parse(byte[] datagram) {
        WireReader in = new WireReader(datagram);
        int kind = in.u8();
        if (kind != Request.KIND && kind != Piece.KIND) {
            return null;
        }
        var request =
                new Request(
                        HexFormat.of().formatHex(in.take(Share.ID_LENGTH / 2)), in.u32(), in.u16());
        if (kind == Request.KIND) {
            return in.failed() ? null : request;
        }
        int total = in.u16();
        byte[] bytes = in.take(in.remaining());
        boolean valid =
                !in.failed()
                        && bytes.length > 0
                        && request.offset + bytes.length <= total
                        && total <= Description.MAX_BYTES;
        return valid ? new Piece(request, total, bytes) : null;
    }
}
