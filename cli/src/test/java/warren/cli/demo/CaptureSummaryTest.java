// SPDX-License-Identifier: Apache-2.0
package warren.cli.demo;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tagged `root` because only root runs install tcpdump.
@Tag("root")
final class CaptureSummaryTest {
    @TempDir private Path directory;

    private CaptureSummary in(byte[]... frames) throws IOException, InterruptedException {
        Path capture = Files.write(directory.resolve("frames.pcap"), Frames.pcap(List.of(frames)));
        return CaptureSummary.in(capture, Ping.MARKER, 7);
    }

    private static void assertCounts(
            CaptureSummary summary, int wireguard, int otherIp, int arp, int otherFrames) {
        assertEquals(wireguard, summary.wireguard(), "wireguard");
        assertEquals(otherIp, summary.otherIp(), "other IP");
        assertEquals(arp, summary.arp(), "ARP");
        assertEquals(otherFrames, summary.otherFrames(), "other frames");
        assertEquals(wireguard + otherIp + arp + otherFrames, summary.frames());
    }

    @Test
    void distinguishesHandshakesFromData() throws Exception {
        CaptureSummary summary =
                in(
                        Frames.udp(51820, 51820, Frames.wireguard(1)),
                        Frames.udp(51820, 51820, Frames.wireguard(2)),
                        Frames.udp(51820, 51820, Frames.wireguard(4)));
        assertCounts(summary, 3, 0, 0, 0);
        assertEquals(2, summary.wireguardHandshakes());
        assertEquals(1, summary.wireguardData());
        assertEquals(7, summary.dropped());
    }

    @Test
    void countsPathProbesSeparately() throws Exception {
        byte[] probe = {0x5a, 0x57, 0x72, 0x70, 1};
        CaptureSummary summary = in(Frames.udp(51820, 51820, probe), Frames.udp(53, 51820, probe));
        assertEquals(1, summary.probes());
        assertEquals(1, summary.otherIp());
        assertEquals(2, summary.ip());
    }

    @Test
    void onlyTcpOnTheJoinPortIsAReconnect() throws Exception {
        byte[] tcp = Frames.udp(40000, 51821, new byte[20]);
        tcp[14 + 9] = 6;
        CaptureSummary summary = in(tcp, Frames.udp(40000, 51821, new byte[20]));
        assertEquals(1, summary.reconnects());
        assertEquals(1, summary.otherIp());
    }

    @Test
    void wireguardNeedsBothPortsAndValidHeader() throws Exception {
        byte[] fragment = Frames.udp(51820, 51820, Frames.wireguard(4));
        fragment[14 + 7] = 1;
        byte[] tcp = Frames.udp(51820, 51820, Frames.wireguard(4));
        tcp[14 + 9] = 6;
        CaptureSummary summary =
                in(
                        Frames.udp(51820, 53, Frames.wireguard(4)),
                        Frames.udp(53, 51820, Frames.wireguard(4)),
                        Frames.udp(51820, 51820, Frames.wireguard(0)),
                        Frames.udp(51820, 51820, Frames.wireguard(5)),
                        Frames.udp(51820, 51820, Ping.marker()),
                        Frames.udp(51820, 51820, new byte[] {4, 0, 0}),
                        fragment,
                        tcp);
        assertCounts(summary, 0, 8, 0, 0);
    }

    @Test
    void countsArpAndUnknownFramesSeparately() throws Exception {
        CaptureSummary summary =
                in(Frames.ethernet(0x0806, "who has"), Frames.ethernet(0x88cc, "LLDP"));
        assertCounts(summary, 0, 0, 1, 1);
    }

    @Test
    void findsMarkerOnlyWherePresent() throws Exception {
        assertEquals(
                2,
                in(
                                Frames.ethernet(0x0800, Ping.MARKER + "xx"),
                                Frames.ethernet(0x0800, "xx" + Ping.MARKER))
                        .marked());
        assertEquals(0, in(Frames.ethernet(0x0800, "warren-plaintexwarren-plaintex")).marked());
    }
}
