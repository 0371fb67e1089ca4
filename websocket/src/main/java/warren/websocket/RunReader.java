// SPDX-License-Identifier: Apache-2.0
package warren.websocket;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import warren.linux.udp.SendBatch;

/// Copies the [Datagrams] of consecutive messages to one buffer, and groups them into runs. A run
/// is a sequence of datagrams that is sent as one unit with UDP segmentation offload. Only
/// WireGuard transport messages are grouped, because [Delivery] would send a whole run to the probe
/// port if its first datagram were a probe. Not thread-safe.
final class RunReader {
    /// Receives a run of datagrams for one channel. All have `size` bytes, but the last may be
    /// shorter.
    interface Sink {
        void accept(int channel, int offset, int length, int size) throws IOException;
    }

    private final MemorySegment memory;
    private final Sink sink;

    // The current run, and whether it may grow.
    private int channel;
    private int start;
    private int end;
    private int size;
    private boolean open;

    RunReader(MemorySegment memory, Sink sink) {
        this.memory = memory;
        this.sink = sink;
    }

    /// How long the next message may be.
    long room() {
        return memory.byteSize() - end;
    }

    /// Reads the rest of a heap buffer, which must not exceed the [#room].
    ///
    /// @param maxRun the most datagrams in one run
    /// @return false if the message is malformed; its datagrams up to there were read
    boolean read(ByteBuffer message, int maxRun) throws IOException {
        while (message.remaining() > Datagrams.HEADER) {
            int header = Short.toUnsignedInt(message.getShort());
            int length = header & 0x7fff;
            if (length == 0 || length > Math.min(Datagrams.MAX_LENGTH, message.remaining())) {
                return false;
            }
            boolean transport = message.get(message.position()) == Datagrams.TRANSPORT;
            if (!open || !transport || header >> 15 != channel || length > size) {
                endRun();
                channel = header >> 15;
                size = length;
            }
            int from = message.arrayOffset() + message.position();
            MemorySegment.copy(message.array(), from, memory, ValueLayout.JAVA_BYTE, end, length);
            message.position(message.position() + length);
            end += length;
            open =
                    transport
                            && length == size
                            && end - start + size <= Math.min(maxRun * size, SendBatch.BYTES_MAX);
        }
        return !message.hasRemaining();
    }

    /// Passes on the last run. The next message overwrites the memory.
    void finish() throws IOException {
        endRun();
        start = 0;
        end = 0;
        open = false;
    }

    private void endRun() throws IOException {
        if (end > start) {
            sink.accept(channel, start, end - start, size);
        }
        start = end;
    }
}
