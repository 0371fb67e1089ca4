// SPDX-License-Identifier: Apache-2.0
package warren.lab;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.locks.LockSupport;
import warren.linux.errno.Errno;
import warren.linux.libc.FileCalls;
import warren.linux.namespace.NetworkNamespace;

/// Holds back the IP packets that leave by one port of a bridge. They take a detour through a TAP
/// interface and this JVM, because not every kernel has netem. Neighbour discovery is not delayed,
/// since a distant host's router is still near.
final class DelayLine implements AutoCloseable {
    // <linux/if_tun.h> and <linux/if.h>
    private static final long TUNSETIFF = 0x4004_54caL;
    private static final short IFF_TAP_NO_PI = 0x1002;
    private static final int IFREQ_SIZE = 40;
    private static final int IFREQ_FLAGS = 16;

    private static final int LARGEST_FRAME = 65_536;

    /// A filter with `classid` and no action lets a packet pass.
    private static final String DETOUR =
            """
            ip link set $tap addrgenmode none
            ip link set $tap txqueuelen 5000 up
            tc qdisc add dev $tap clsact
            tc qdisc add dev $port clsact
            redirect='u32 match u32 0 0 action mirred egress redirect dev'
            tc filter add dev $tap ingress $redirect $port
            filter="tc filter add dev $port egress"
            $filter prio 1 u32 match u32 0 0 indev $tap classid 1:1
            for type in 135 136; do
                $filter prio 2 protocol ipv6 u32 match ip6 protocol 58 0xff match u8 $type 0xff at 40 classid 1:1
            done
            $filter prio 3 protocol ip $redirect $tap
            $filter prio 4 protocol ipv6 $redirect $tap
            """;

    private record Frame(long dueNanos, MemorySegment bytes) {}

    private final Machine bridge;
    private final String port;
    private final int tap;
    private final Thread carrier;
    private volatile boolean closed;

    DelayLine(Machine bridge, String port, Duration delay) {
        this.bridge = bridge;
        this.port = port;
        String name = "slow-" + port;
        try (NetworkNamespace namespace = NetworkNamespace.open(bridge.network())) {
            tap = namespace.run(() -> openTap(name));
        } catch (IOException e) {
            throw new LabException("delay line: " + e.getMessage(), e);
        }
        try {
            bridge.sh(DETOUR.replace("$tap", name).replace("$port", port));
        } catch (LabException e) {
            FileCalls.close(tap);
            throw e;
        }
        carrier = Thread.ofPlatform().daemon().start(() -> carry(delay.toNanos()));
    }

    private static int openTap(String name) throws IOException {
        int flags = FileCalls.O_RDWR | FileCalls.O_NONBLOCK | FileCalls.O_CLOEXEC;
        int fd = FileCalls.open("/dev/net/tun", flags, 0);
        if (fd < 0) {
            throw new IOException("open /dev/net/tun: " + Errno.describe(-fd));
        }
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment request = arena.allocate(IFREQ_SIZE, Long.BYTES);
            request.setString(0, name);
            request.set(JAVA_SHORT, IFREQ_FLAGS, IFF_TAP_NO_PI);
            int result = FileCalls.ioctl(fd, TUNSETIFF, request);
            if (result < 0) {
                FileCalls.close(fd);
                throw new IOException("create " + name + ": " + Errno.describe(-result));
            }
        }
        return fd;
    }

    private void carry(long delayNanos) {
        Queue<Frame> held = new ArrayDeque<>();
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment buffer = arena.allocate(LARGEST_FRAME);
            while (!closed) {
                LockSupport.parkNanos(Duration.ofMillis(2).toNanos());
                long nowNanos = System.nanoTime();
                for (int length; (length = FileCalls.read(tap, buffer, 0, LARGEST_FRAME)) > 0; ) {
                    byte[] copy = buffer.asSlice(0, length).toArray(JAVA_BYTE);
                    held.add(new Frame(nowNanos + delayNanos, MemorySegment.ofArray(copy)));
                }
                while (!held.isEmpty() && held.element().dueNanos - nowNanos <= 0) {
                    MemorySegment bytes = held.remove().bytes;
                    int _ = FileCalls.write(tap, buffer.copyFrom(bytes), 0, (int) bytes.byteSize());
                }
            }
        }
    }

    /// The packets that are still held back are lost.
    @Override
    public void close() {
        try {
            bridge.sh("tc qdisc delete dev " + port + " clsact");
        } finally {
            closed = true;
            Await.until("the delay line stops", () -> !carrier.isAlive());
            FileCalls.close(tap);
        }
    }
}
