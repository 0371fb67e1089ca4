// SPDX-License-Identifier: Apache-2.0
package warren.cli.demo;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/// Packet counts of a LAN capture, classified by tcpdump filters. They inspect UDP only over IPv4,
/// which is all that the demo's LAN carries. Immutable.
///
/// @param frames all frames
/// @param ip all IP packets
/// @param wireguardHandshakes WireGuard messages of types 1 to 3 (whitepaper, section 5.4)
/// @param wireguardData messages of type 4, which carry packets
/// @param probes the agents' path probes, on the same ports
/// @param reconnects packets of the encrypted join exchange, which a node repeats when an
///     overloaded peer seems lost
/// @param marked frames with the marker in plaintext; each contains it once
/// @param dropped packets that the kernel dropped before tcpdump could read them
record CaptureSummary(
        int frames,
        int ip,
        int wireguardHandshakes,
        int wireguardData,
        int probes,
        int reconnects,
        int arp,
        int marked,
        int dropped) {
    /// The first payload bytes: in WireGuard messages, the type and three zero bytes.
    private static final String BETWEEN_TUNNELS =
            "udp src port 51820 and udp dst port 51820 and udp[8:4] = ";

    /// The first bytes of a path probe: `docs/internals/protocols.md`.
    private static final String PROBE = "0x5a577270";

    static CaptureSummary in(Path capture, String marker, int dropped)
            throws IOException, InterruptedException {
        String bytes = Files.readString(capture, StandardCharsets.ISO_8859_1);
        int handshakes = 0;
        for (int type = 1; type <= 3; type++) {
            handshakes += count(capture, BETWEEN_TUNNELS + (type << 24));
        }
        return new CaptureSummary(
                count(capture, ""),
                count(capture, "ip or ip6"),
                handshakes,
                count(capture, BETWEEN_TUNNELS + (4 << 24)),
                count(capture, BETWEEN_TUNNELS + PROBE),
                count(capture, "tcp port 51821"),
                count(capture, "arp"),
                (int) Pattern.compile(marker, Pattern.LITERAL).matcher(bytes).results().count(),
                dropped);
    }

    private static int count(Path capture, String filter) throws IOException, InterruptedException {
        String lines = Tool.run(List.of("tcpdump", "-ntqr", capture.toString(), filter));
        return (int) lines.lines().count();
    }

    int wireguard() {
        return wireguardHandshakes + wireguardData;
    }

    int otherIp() {
        return ip - wireguard() - probes - reconnects;
    }

    int otherFrames() {
        return frames - ip - arp;
    }
}
