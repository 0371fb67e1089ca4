// SPDX-License-Identifier: Apache-2.0
package warren.linux.udp;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Objects;
import warren.linux.errno.Errno;

/// Datagrams to send together. The loop fills it (`clear`, then `add`, maybe `append`,
/// `destination` and maybe `source` for each), passes it to [UdpSocket#send] until nothing is
/// [#remaining], and then checks each slot's result. A slot is one message: one datagram or, after
/// [#segment], several that the kernel splits.
///
/// The payload is not copied, so it must stay in place until it is sent. Confined to the sending
/// loop.
public final class SendBatch {
    /// `UDP_MAX_SEGMENTS` of `include/linux/udp.h` before Linux 6.9, larger since.
    public static final int SEGMENTS_MAX = 64;

    /// The maximum size of one message: the largest UDP payload over IPv4.
    public static final int BYTES_MAX = 65_507;

    private static final int WHOLE = -1;

    private final MessageHeaders headers;
    private final int[] bits;
    private final int[] errors;
    private final boolean[] sourceGone;
    private final int[] segmentSize;
    private final int[] length;
    private final long[] sourceControl;
    private int count;

    // A message's pieces have consecutive numbers.
    private final int[] firstPiece;
    private final long[] pieceAddress;
    private final int[] pieceLength;
    private int pieces;

    private int next;

    /// How many bytes of the next message were sent in datagrams of their own; -1 if the kernel
    /// splits it.
    private int splitAt = WHOLE;

    private boolean segmentationWorks = true;

    /// @param arena owned by the loop; must outlive this object
    /// @param capacity the maximum number of messages, and of pieces
    public SendBatch(Arena arena, int capacity) {
        headers = new MessageHeaders(arena, capacity);
        bits = new int[capacity];
        errors = new int[capacity];
        sourceGone = new boolean[capacity];
        segmentSize = new int[capacity];
        length = new int[capacity];
        sourceControl = new long[capacity];
        firstPiece = new int[capacity];
        pieceAddress = new long[capacity];
        pieceLength = new int[capacity];
    }

    public void clear() {
        count = 0;
        pieces = 0;
        next = 0;
        splitAt = WHOLE;
    }

    public int count() {
        return count;
    }

    /// How many more pieces it can hold, and therefore how many more messages.
    public int room() {
        return headers.capacity() - pieces;
    }

    /// Adds a message and returns its slot. Call [#destination] next.
    ///
    /// @param buffer native memory
    public int add(MemorySegment buffer, long offset, int length) {
        Objects.checkFromIndexSize(offset, length, buffer.byteSize());
        int slot = Objects.checkIndex(count, headers.capacity());
        firstPiece[slot] = pieces;
        this.length[slot] = length;
        addPiece(slot, buffer.address() + offset, length);
        segmentSize[slot] = 0;
        sourceControl[slot] = 0;
        headers.controlLength(slot, 0);
        bits[slot] = 0;
        errors[slot] = 0;
        sourceGone[slot] = false;
        count++;
        return slot;
    }

    /// Extends the message of the last slot with another buffer.
    ///
    /// @param buffer native memory
    public void append(MemorySegment buffer, long offset, int length) {
        Objects.checkFromIndexSize(offset, length, buffer.byteSize());
        int slot = Objects.checkIndex(count - 1, count);
        long address = buffer.address() + offset;
        this.length[slot] += length;
        int last = pieces - 1;
        if (pieceAddress[last] + pieceLength[last] == address) {
            pieceLength[last] += length;
            headers.piece(last, pieceAddress[last], pieceLength[last]);
        } else {
            addPiece(slot, address, length);
        }
    }

    private void addPiece(int slot, long address, int length) {
        int piece = Objects.checkIndex(pieces, headers.capacity());
        pieceAddress[piece] = address;
        pieceLength[piece] = length;
        headers.piece(piece, address, length);
        pieces++;
        headers.pieces(slot, firstPiece[slot], pieces - firstPiece[slot]);
    }

    /// @param addressBits 32 or 128, the family of the socket that will send it
    public void destination(int slot, int addressBits, long high, long low, int port) {
        bits[Objects.checkIndex(slot, count)] = addressBits;
        headers.name(slot, addressBits, high, low, port);
    }

    /// The interface of a link-local IPv6 destination.
    public void scope(int slot, int scopeId) {
        if (bits[Objects.checkIndex(slot, count)] == MessageHeaders.V6_BITS) {
            headers.scope(slot, scopeId);
        }
    }

    /// Sends from this local address of the destination's family, instead of the one that routing
    /// would choose. Call it after [#destination].
    ///
    /// @param ifindex the outgoing interface; 0 leaves that to routing
    public void source(int slot, long high, long low, int ifindex) {
        int family = bits[Objects.checkIndex(slot, count)];
        long at = headers.controlOffset(slot);
        sourceControl[slot] = PacketInfo.write(headers.controls(), at, family, high, low, ifindex);
        headers.controlLength(slot, sourceControl[slot]);
    }

    /// Makes the message consist of several datagrams of `size` bytes, of which the last may be
    /// shorter; at most [#SEGMENTS_MAX] and [#BYTES_MAX]. Each piece must begin with a datagram. If
    /// the kernel or a route cannot split, the datagrams are sent one by one. Call it after
    /// [#source].
    public void segment(int slot, int size) {
        segmentSize[Objects.checkIndex(slot, count)] = size;
        writeControls(slot);
    }

    /// Whether the kernel still splits messages. Once it has refused, make each datagram a message
    /// of its own.
    public boolean segmentationWorks() {
        return segmentationWorks;
    }

    /// How many datagrams the slot contains.
    public int datagrams(int slot) {
        int size = segmentSize[Objects.checkIndex(slot, count)];
        return size == 0 ? 1 : (length[slot] + size - 1) / size;
    }

    private void writeControls(int slot) {
        long used = sourceControl[slot];
        if (segmentSize[slot] > 0) {
            long at = headers.controlOffset(slot) + used;
            used += Segmentation.write(headers.controls(), at, segmentSize[slot]);
        }
        headers.controlLength(slot, used);
    }

    /// Messages not yet tried.
    public int remaining() {
        return count - next;
    }

    /// The errno if the slot was not sent, else 0.
    public int error(int slot) {
        return errors[Objects.checkIndex(slot, count)];
    }

    /// Whether the slot's source address is no longer usable. The message was sent (or failed)
    /// without it, and the caller should forget that source.
    public boolean sourceGone(int slot) {
        return sourceGone[Objects.checkIndex(slot, count)];
    }

    /// Continues sending after the last call. Returns 0, or `-EAGAIN` if the socket is full, or
    /// another `-errno` that no single message caused.
    int send(int fd) {
        while (next < count) {
            int sent = headers.send(fd, next, splitAt == WHOLE ? count : next + 1);
            if (sent > 0) {
                advance(sent);
                continue;
            }
            switch (-sent) {
                case Errno.EAGAIN, Errno.EBADF, Errno.ENOTSOCK, Errno.EFAULT -> {
                    return sent;
                }
                default -> refused(-sent);
            }
        }
        return 0;
    }

    private void advance(int sent) {
        if (splitAt == WHOLE) {
            next += sent;
        } else {
            splitOn(splitAt + segmentSize[next]);
        }
    }

    private void refused(int errno) {
        if (splitAt == WHOLE && segmentSize[next] > 0 && isUnsplittable(errno)) {
            segmentationWorks &= errno != Errno.EIO;
            headers.controlLength(next, sourceControl[next]);
            splitOn(0);
            return; // try the same message again, datagram by datagram
        }
        if (sourceControl[next] > 0 && isStaleSource(errno)) {
            sourceControl[next] = 0;
            sourceGone[next] = true;
            if (splitAt == WHOLE) {
                writeControls(next);
            } else {
                headers.controlLength(next, 0);
            }
            return; // try the same message again, with a source that routing chooses
        }
        errors[next] = errno;
        next++;
        splitAt = WHOLE;
    }

    /// Continues with the datagram of the next message that starts at `at`.
    private void splitOn(int at) {
        splitAt = at;
        if (at < length[next]) {
            int piece = firstPiece[next];
            int start = at;
            while (start >= pieceLength[piece]) {
                start -= pieceLength[piece];
                piece++;
            }
            int size = Math.min(pieceLength[piece] - start, segmentSize[next]);
            headers.piece(piece, pieceAddress[piece] + start, size);
            headers.pieces(next, piece, 1);
            return;
        }
        next++;
        splitAt = WHOLE;
    }

    /// EIO: the device or the route computes no checksums. EINVAL and, since Linux 6.14, EMSGSIZE:
    /// the datagrams do not fit the path and would have to be fragmented.
    private static boolean isUnsplittable(int errno) {
        return errno == Errno.EIO || errno == Errno.EINVAL || errno == Errno.EMSGSIZE;
    }

    /// The send errors after the source address was removed from the host or its interface, see
    /// `ip(7)`: EINVAL for the address, the others for the interface and for missing routes.
    private static boolean isStaleSource(int errno) {
        return switch (errno) {
            case Errno.EINVAL,
                    Errno.EADDRNOTAVAIL,
                    Errno.ENODEV,
                    Errno.ENXIO,
                    Errno.ENETUNREACH,
                    Errno.EHOSTUNREACH,
                    Errno.ENETDOWN ->
                    true;
            default -> false;
        };
    }
}
