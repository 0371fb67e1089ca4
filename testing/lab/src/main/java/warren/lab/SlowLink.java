// SPDX-License-Identifier: Apache-2.0
package warren.lab;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import warren.linux.Poll;
import warren.linux.namespace.NetworkNamespace;
import warren.linux.tun.Tun;

/// A link of 20 Mbit/s with a round trip of 50 ms, between interfaces `slow` on two machines. It
/// runs in this JVM, because not every kernel has netem.
final class SlowLink implements AutoCloseable {
    private static final long NANOS_PER_BYTE = 400;
    private static final long DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

    /// The modem's buffer. It is oversized, as many are.
    private static final long QUEUE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final int MTU = 1500;

    private record Packet(long arrivalNanos, MemorySegment bytes) {}

    private final List<Tun> ends;
    private final List<Thread> threads;
    private final double loss;
    private volatile boolean closed;

    /// @param loss the share of packets lost in each direction
    SlowLink(Machine one, Machine other, double loss) {
        this.loss = loss;
        this.ends = List.of(open(one), open(other));
        this.threads =
                List.of(
                        Thread.ofPlatform()
                                .daemon()
                                .start(() -> carry(ends.getFirst(), ends.getLast())),
                        Thread.ofPlatform()
                                .daemon()
                                .start(() -> carry(ends.getLast(), ends.getFirst())));
    }

    private static Tun open(Machine machine) {
        try (NetworkNamespace namespace = NetworkNamespace.open(machine.network())) {
            Tun tun = namespace.run(() -> Tun.open("slow"));
            machine.sh("ip link set slow txqueuelen 5000 up");
            return tun;
        } catch (IOException e) {
            throw new LabException("slow link: " + e.getMessage(), e);
        }
    }

    private void carry(Tun from, Tun to) {
        Random random = new Random(Long.getLong("warren.seed", 1) + ends.indexOf(from));
        Queue<Packet> flying = new ArrayDeque<>();
        long idleNanos = System.nanoTime();
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment buffer = arena.allocate(MTU);
            Poll poll = new Poll(arena, 1);
            int _ = poll.add(from.fd(), Poll.READ);
            while (!closed) {
                int _ = poll.await(flying.isEmpty() ? 100 : 1);
                long nowNanos = System.nanoTime();
                for (int length; (length = from.read(buffer, 0, MTU)) > 0; ) {
                    long waitNanos = Math.max(0, idleNanos - nowNanos);
                    if (waitNanos < QUEUE_NANOS && random.nextDouble() >= loss) {
                        idleNanos = nowNanos + waitNanos + length * NANOS_PER_BYTE;
                        byte[] copy = buffer.asSlice(0, length).toArray(JAVA_BYTE);
                        flying.add(
                                new Packet(idleNanos + DELAY_NANOS, MemorySegment.ofArray(copy)));
                    }
                }
                while (!flying.isEmpty() && flying.element().arrivalNanos - nowNanos <= 0) {
                    MemorySegment bytes = flying.remove().bytes;
                    boolean _ = to.write(buffer.copyFrom(bytes), 0, (int) bytes.byteSize());
                }
            }
        } catch (IOException e) {
            throw new LabException("slow link: " + e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        closed = true;
        Await.until("the slow link stops", () -> threads.stream().noneMatch(Thread::isAlive));
        ends.forEach(Tun::close);
    }
}
