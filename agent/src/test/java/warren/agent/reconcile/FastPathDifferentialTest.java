// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import warren.agent.config.FastPathMode;
import warren.agent.kernel.VxlanDevice;
import warren.control.FastPathStatus;
import warren.lab.Await;

/// Sends the same packets through a node with and without the fast path. Both must forward the same
/// ones, byte for byte, on the same links.
@Tag("root")
class FastPathDifferentialTest {
    private static final long SEED = Long.getLong("warren.seed", 1);

    @Test
    void forwardsWhatTheRulesetForwards(@TempDir Path directory) throws IOException {
        assertSameOutput(directory, 20_000);
    }

    static void assertSameOutput(Path directory, int count) throws IOException {
        try (WiredNode normal = new WiredNode(FastPathMode.OFF, directory);
                WiredNode fast = new WiredNode(FastPathMode.AUTO, directory)) {
            FastPathStatus status = fast.fastPath.status();
            assertEquals(WiredNode.CONTAINERS.size() - 1, status.containers(), status::summary);
            boolean oldKernel = System.getProperty("os.version").startsWith("5.10.");
            assertEquals(oldKernel, status.summary().contains("VXLAN needs"), status::summary);
            for (WiredNode node : List.of(normal, fast)) {
                node.protect("10.100.200.3", "n10.100.200.2/tcp, *:1-30000/udp");
            }
            Map<String, Integer> surplus = new TreeMap<>(); // on the fast path
            RandomPackets packets = new RandomPackets(SEED, true);
            for (int i = 0; i < count; i++) {
                RandomPackets.Packet packet = packets.next();
                normal.inject(packet);
                fast.inject(packet);
                collect(normal, -1, surplus);
                collect(fast, 1, surplus);
            }

            // A busy kernel hands packets to a thread.
            Await.until(
                    "both agree, with seed " + SEED,
                    Duration.ofSeconds(10),
                    () -> {
                        collect(normal, -1, surplus);
                        collect(fast, 1, surplus);
                        return surplus.isEmpty();
                    },
                    () ->
                            surplus.size()
                                    + " differ: "
                                    + surplus.entrySet().stream()
                                            .limit(8)
                                            .map(it -> "\n" + it)
                                            .toList());
            long bypassed = normal.forwarded() - fast.forwarded();
            // Without the fast path for VXLAN, only about 4.5% of the packets qualify.
            int threshold = count / (oldKernel ? 40 : 20);
            assertTrue(bypassed > threshold, "only " + bypassed + " took the fast path");
        }
    }

    private static void collect(WiredNode node, int sign, Map<String, Integer> surplus) {
        try {
            node.drain(
                    (link, bytes) -> {
                        if (!isArp(link, bytes)) {
                            surplus.merge(
                                    link + " " + comparable(link, bytes),
                                    sign,
                                    (a, b) -> a + b == 0 ? null : a + b);
                        }
                    });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// The node repeats these on a timer.
    private static boolean isArp(String link, byte[] frame) {
        return !link.equals(WiredNode.TUNNEL) && ByteBuffer.wrap(frame).getChar(12) == 0x0806;
    }

    /// Checks and clears what is random in a VXLAN packet: the outer ID and source port.
    private static String comparable(String link, byte[] bytes) {
        ByteBuffer frame = ByteBuffer.wrap(bytes);
        if (link.equals(WiredNode.LAN)
                && bytes.length > 50
                && frame.getChar(36) == VxlanDevice.PORT) {
            assertEquals(0, RandomPackets.checksum(frame, 14, 20));
            assertEquals(1, frame.getChar(34) / 512, "a source port from 512 to 1023");
            frame.putChar(18, '\0').putChar(24, '\0').putChar(34, '\0');
        }
        return HexFormat.of().formatHex(bytes, 0, Math.min(bytes.length, 140))
                + " "
                + Arrays.hashCode(bytes);
    }
}
