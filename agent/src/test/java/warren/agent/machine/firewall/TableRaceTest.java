// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.agent.Eventually;
import warren.agent.machine.kernel.PolicyRules;
import warren.agent.machine.process.Tool;
import warren.linux.netfilter.Nftables;
import warren.linux.testing.Namespaces;
import warren.linux.tun.Tun;

/// Loads the table during a flood of forbidden packets. A transaction is atomic, but a packet can
/// pass one chain before the transaction and the next chain after it.
@Tag("root")
class TableRaceTest {
    private static final int LOADS = 10;

    /// Counts the packets that the egress filter or the routing rules would pass.
    private static final String WITNESS =
            """
            table inet witness {
                counter admitted {}
                counter leaked {}
                chain judge { ip saddr 10.100.8.3 ip daddr 10.100.4.2 counter name admitted return; counter name leaked; }
                chain slow { type filter hook prerouting priority 0; }
                chain routed { type filter hook prerouting priority 6; iifname "eth0" meta mark %#x jump judge; }
                chain sent { type filter hook postrouting priority 2100000000; oifname "wr01" ip protocol udp meta mark & 0xff000000 == %#x jump judge; }
            }
            """
                    .formatted(PolicyRules.MARK, FailClosedRules.CHECKED);

    private static final String ROUTES =
            """
            link set eth0 up
            link set tunnel up
            link set wr01 up
            address add 192.0.2.1/24 dev eth0
            route add 10.100.0.0/16 dev tunnel
            route add 10.100.4.2 dev wr01
            route add 10.100.200.2 dev wr01
            """;

    @TempDir Path directory;

    private record Flow(Tun link, MemorySegment packet) {
        void send() throws IOException {
            var _ = link.write(packet, 0, (int) packet.byteSize());
        }
    }

    private interface Step {
        void run() throws IOException;
    }

    /// Each load is that of a new agent. A fast flood finds the gap between the deletion of two
    /// chains, and a slow chain keeps a packet between two hooks. The last command leaves Warren's
    /// table intact.
    @ParameterizedTest
    @CsvSource({
        "delete table inet warren, 0",
        "flush table inet warren, 1000",
        "add table inet other, 1000"
    })
    void noForbiddenPacketIsMarked(String command, int slowRules) throws IOException {
        Step reloads =
                () -> {
                    Nft.SYSTEM.load(
                            "add rule inet witness slow meta l4proto tcp counter\n"
                                    .repeat(slowRules));
                    for (int i = 0; i < LOADS; i++) {
                        Nft.SYSTEM.load(command + "\n");
                        load();
                    }
                    assertOnlyAdmittedPacketsPassed();
                };
        try (var here = Namespaces.createUnnamed()) {
            here.run(
                    () -> {
                        flood(reloads);
                        return true;
                    });
        }
    }

    private void load() throws IOException {
        try (NftTable table = new NftTable(Nft.SYSTEM, directory.resolve("ruleset"))) {
            table.set(Rulesets.FULL);
        }
    }

    private static void assertOnlyAdmittedPacketsPassed() throws IOException {
        try (Nftables nftables = Nftables.open()) {
            long before = nftables.packets("witness", "admitted");
            Eventually.holds(
                    "admitted packets pass",
                    () -> nftables.packets("witness", "admitted") > before);
            assertEquals(0, nftables.packets("witness", "leaked"));
        }
    }

    private void flood(Step during) throws IOException {
        AtomicBoolean done = new AtomicBoolean();
        try (Tun uplink = Tun.open("eth0");
                Tun tunnel = Tun.open("tunnel");
                Tun _ = Tun.open("wr01");
                Arena arena = Arena.ofShared()) {
            Tool.run("", "sh", "-ec", "echo 1 >/proc/sys/net/ipv4/ip_forward");
            Tool.run(ROUTES, "ip", "-batch", "-");
            Nft.SYSTEM.load(WITNESS);
            load();

            List<Flow> flows =
                    List.of(
                            new Flow(uplink, datagram(arena, "192.0.2.2", "10.100.4.2")),
                            new Flow(tunnel, datagram(arena, "10.100.8.3", "10.100.200.2")),
                            new Flow(tunnel, datagram(arena, "10.100.8.3", "10.100.4.2")));
            FutureTask<Void> sender =
                    new FutureTask<>(
                            () -> {
                                while (!done.get()) {
                                    for (Flow flow : flows) {
                                        flow.send();
                                    }
                                }
                                return null;
                            });
            Thread.ofPlatform().start(sender);
            try {
                during.run();
            } finally {
                done.set(true);
                assertDoesNotThrow(() -> sender.get());
            }
        }
    }

    private static MemorySegment datagram(Arena arena, String source, String destination) {
        return arena.allocateFrom(
                ValueLayout.JAVA_BYTE, Packets.of(Packets.UDP, source, destination, 5432, 0, 0));
    }
}
