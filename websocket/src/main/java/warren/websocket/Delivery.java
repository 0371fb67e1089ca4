// SPDX-License-Identifier: Apache-2.0
package warren.websocket;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.BooleanSupplier;
import warren.linux.udp.SendBatch;
import warren.websocket.LoopbackPort.Route;

/// Forwards the datagrams received on one stream to 127.0.0.1. Datagrams that the UDP socket cannot
/// send without blocking are dropped. Confined to the receiving thread.
final class Delivery implements DatagramStream.Receiver, RunReader.Sink {
    private static final int LOCALHOST = 0x7f000001;
    private static final int MESSAGES = 16;

    private final Arena arena;
    private final LoopbackPort port;
    private final SendBatch batch;
    private final Route tunnel;
    private final Route relay;
    private final BooleanSupplier admit;
    private MemorySegment memory;
    private RunReader runs;

    private Delivery(
            Arena arena, LoopbackPort port, Route tunnel, Route relay, BooleanSupplier admit) {
        this.arena = arena;
        this.port = port;
        this.memory = arena.allocate(WebSocketConnection.MAX_MESSAGE);
        this.runs = new RunReader(memory, this);
        this.batch = new SendBatch(arena, MESSAGES);
        this.tunnel = tunnel;
        this.relay = relay;
        this.admit = admit;
    }

    /// Runs the stream on a platform thread, which wakes faster than a virtual one, and waits for
    /// it. An interrupt closes the stream.
    static void run(
            DatagramStream stream,
            LoopbackPort port,
            Route tunnel,
            Route relay,
            BooleanSupplier admit)
            throws IOException {
        FutureTask<Boolean> receiving =
                new FutureTask<>(
                        () -> {
                            try (Arena arena = Arena.ofConfined()) {
                                stream.run(new Delivery(arena, port, tunnel, relay, admit));
                                return true;
                            }
                        });
        try (stream) {
            Thread.ofPlatform().name("websocket-receive").daemon().start(receiving);
            boolean _ = receiving.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof IOException failure) {
                throw failure;
            }
            throw new IllegalStateException(e);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public boolean receive(ByteBuffer datagrams) throws IOException {
        if (datagrams.remaining() > runs.room()) {
            flush();
            if (memory.byteSize() < BatchingSocket.MAX_READ) { // most connections never need it
                memory = arena.allocate(BatchingSocket.MAX_READ + memory.byteSize());
                runs = new RunReader(memory, this);
            }
        }
        return runs.read(datagrams, batch.segmentationWorks() ? SendBatch.SEGMENTS_MAX : 1);
    }

    @Override
    public void flush() throws IOException {
        runs.finish();
        send();
    }

    @Override
    public void accept(int channel, int offset, int length, int size) throws IOException {
        for (int at = 0; at < length; at += size) {
            if (!admit.getAsBoolean()) {
                return;
            }
        }
        if (batch.room() == 0) {
            send();
        }
        Route route = channel == Datagrams.TUNNEL ? tunnel : relay;
        int slot = batch.add(memory, offset, length);
        batch.destination(
                slot,
                Integer.SIZE,
                0,
                LOCALHOST,
                port.destinationPort(route, memory, offset, length));
        batch.source(slot, 0, route.address(), 0);
        if (length > size) {
            batch.segment(slot, size);
        }
    }

    private void send() throws IOException {
        if (batch.count() > 0) {
            boolean _ = port.socket().send(batch);
            batch.clear();
        }
    }
}
