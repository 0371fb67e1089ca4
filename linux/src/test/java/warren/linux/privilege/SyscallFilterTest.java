// SPDX-License-Identifier: Apache-2.0
package warren.linux.privilege;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.net.StandardProtocolFamily;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import warren.linux.errno.Errno;
import warren.linux.libc.CFunction;
import warren.linux.libc.FileCalls;
import warren.linux.libc.Native;
import warren.linux.libc.Outcome;
import warren.linux.libc.SocketCalls;
import warren.linux.testing.Programs;

final class SyscallFilterTest {
    /// Prints what a thread can do before and after another thread has installed the filter.
    public static void main(String[] arguments) throws Exception {
        try (ExecutorService older = Executors.newSingleThreadExecutor()) {
            System.out.println(older.submit(SyscallFilterTest::allowed).get());
            SyscallFilter.install();
            System.out.println(older.submit(SyscallFilterTest::allowed).get());
        }
    }

    private static List<String> allowed() {
        Map<String, Callable<?>> attempts = new TreeMap<>();
        attempts.put("unix", () -> SocketChannel.open(StandardProtocolFamily.UNIX));
        attempts.put("tcp", () -> SocketChannel.open(StandardProtocolFamily.INET));
        attempts.put("program", () -> new ProcessBuilder("true").start().waitFor());
        attempts.put("stream pair", () -> pair(SocketCalls.SOCK_STREAM | SocketCalls.SOCK_CLOEXEC));
        attempts.put("datagram pair", () -> pair(SocketCalls.SOCK_DGRAM));
        attempts.put("tun persist", () -> reachesKernel(0x4004_54cb));
        attempts.put("tun owner", () -> reachesKernel(0x4004_54cc));
        attempts.put("tun name", () -> reachesKernel(0x8004_54d2L));
        return attempts.keySet().stream().filter(it -> succeeds(attempts.get(it))).toList();
    }

    private static int reachesKernel(long request) throws IOException {
        int result = FileCalls.ioctl(-1, request, 0);
        return result == -Errno.EBADF ? 0 : Outcome.check(result, "ioctl");
    }

    private static int pair(int type) throws IOException {
        CFunction socketpair =
                Native.load(List.of("libc.so.6"))
                        .orElseThrow()
                        .function("socketpair")
                        .orElseThrow();
        try (Arena arena = Arena.ofConfined()) {
            return Outcome.check(
                    (int)
                            socketpair.call(
                                    SocketCalls.AF_UNIX, type, 0, arena.allocate(8).address()),
                    "socketpair");
        }
    }

    private static boolean succeeds(Callable<?> attempt) {
        try {
            var _ = attempt.call();
            return true;
        } catch (Exception _) {
            return false;
        }
    }

    @Test
    void noThreadCanOpenAUnixSocketOrRunAProgram() throws Exception {
        Process child = Programs.startJava(getClass(), "");

        assertEquals(
                List.of(
                        "[datagram pair, program, stream pair, tcp, tun name, tun owner, tun persist, unix]",
                        "[stream pair, tcp, tun name]"),
                child.inputReader(UTF_8).lines().toList());
        assertEquals(0, child.waitFor());
    }
}
