// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static warren.agent.reconcile.WiredNode.permit;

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
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import warren.agent.base.config.Settings.FastPathMode;
import warren.agent.machine.kernel.VxlanInterface;
import warren.control.FastPathStatus;
import warren.lab.Await;

/// Sends the same packets through a node with and without the fast path. Both must forward the same
/// ones, byte for byte, on the same links.
@Tag("root")
class FastPathDifferentialTest {
    private static final long SEED = Long.getLong("warren.seed", 1);

    /// How the node reaches its VXLAN peer.
    enum Lan {
        DIRECT,
        GATEWAY,
        IPV6_GATEWAY,
        BRIDGE,
        BRIDGE_PORT,
        MACVLAN_ON_BRIDGE;

        void applyTo(WiredNode node) throws IOException {
            switch (this) {
                case DIRECT -> {}
                case GATEWAY -> node.routeLan("192.0.2.9");
                case IPV6_GATEWAY -> node.routeLan("fe80::9");
                case BRIDGE, BRIDGE_PORT -> node.bridgeLan(this == BRIDGE_PORT);
                case MACVLAN_ON_BRIDGE -> node.stackLanOnBridge();
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void forwardsWhatTheRulesetForwards(Lan lan, @TempDir Path directory) throws IOException {
        assertSameOutput(directory, lan, 20_000);
    }

    static void assertSameOutput(Path directory, Lan lan, int count) throws IOException {
        try (WiredNode normal = new WiredNode(FastPathMode.OFF, directory);
                WiredNode fast = new WiredNode(FastPathMode.AUTO, directory)) {
            for (WiredNode node : List.of(normal, fast)) {
                lan.applyTo(node);
                // The packets go to port 80, and come from ports above 5000.
                node.protect(
                        "10.100.200.3",
                        permit("/tcp", "10.100.200.2"),
                        permit(":80", "10.100.200.9"),
                        permit(":5000-9000", "10.100.200.10"),
                        permit(":1-30000/udp", "*"));
            }
            FastPathStatus status = fast.fastPath.status();
            assertEquals(WiredNode.CONTAINERS.size() - 1, status.containers(), status::summary);
            boolean oldKernel = System.getProperty("os.version").startsWith("5.10.");
            assertEquals(oldKernel, status.summary().contains("VXLAN needs"), status::summary);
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
                        if (!WiredNode.isArp(link, bytes)) {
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

    /// Checks and clears what is random in a VXLAN packet: the outer ID and source port.
    private static String comparable(String link, byte[] bytes) {
        ByteBuffer frame = ByteBuffer.wrap(bytes);
        if (link.equals(WiredNode.LAN)
                && bytes.length > 50
                && frame.getChar(36) == VxlanInterface.PORT) {
            assertEquals(0, RandomPackets.checksum(frame, 14, 20));
            assertEquals(1, frame.getChar(34) / 512, "a source port from 512 to 1023");
            frame.putChar(18, '\0').putChar(24, '\0').putChar(34, '\0');
        }
        return HexFormat.of().formatHex(bytes, 0, Math.min(bytes.length, 140))
                + " "
                + Arrays.hashCode(bytes);
    }
}
