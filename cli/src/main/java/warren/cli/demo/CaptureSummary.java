// SPDX-License-Identifier: Apache-2.0
package warren.cli.demo;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/// What a capture of the LAN holds, as tcpdump's filters tell its frames apart. They look into UDP
/// over IPv4 alone, and the demo's LAN has nothing else. Immutable.
///
/// @param frames all of them
/// @param ip all IP packets
/// @param wireguardHandshakes WireGuard's messages of the types 1 to 3 (whitepaper, section 5.4)
/// @param wireguardData those of type 4, which carry packets
/// @param probes what the agents measure paths with, on the same ports
/// @param reconnects packets of the encrypted join exchange, which a node repeats when an
///     overloaded peer seems lost
/// @param marked frames in which the marker can be read: it is in each once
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
    /// With what the payload begins: in WireGuard's messages with the type and three zero bytes.
    private static final String BETWEEN_TUNNELS =
            "udp src port 51820 and udp dst port 51820 and udp[8:4] = ";

    /// The first bytes of a path probe: `docs/protocols.md`.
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
