// SPDX-License-Identifier: Apache-2.0
package warren.linux.wireguard;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import warren.linux.netlink.NetlinkMessage;
import warren.linux.netlink.PayloadReader;
import warren.net.InterfaceState;

/// Messages captured between a kernel (6.1, x86-64) and `wg`, kept in `dump/*.hex`, one message a
/// line. The messages of the kernel have their port zeroed.
final class Captured {
    private static final int NLMSG_DONE = 3;

    private Captured() {}

    static List<byte[]> lines(String name) {
        try (var in = Captured.class.getResourceAsStream("dump/" + name + ".hex")) {
            return new String(in.readAllBytes(), StandardCharsets.US_ASCII)
                    .lines()
                    .map(HexFormat.of()::parseHex)
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// The payloads of a dump.
    static List<PayloadReader> payloads(String name) {
        return lines(name).stream()
                .map(bytes -> NetlinkMessage.parse(bytes).messages().getFirst())
                .filter(message -> message.type() != NLMSG_DONE)
                .map(NetlinkMessage::payload)
                .toList();
    }

    /// The device that well-formed messages describe.
    static InterfaceState decode(List<PayloadReader> messages) {
        StateCodec codec = new StateCodec();
        for (PayloadReader message : messages) {
            codec.read(message);
            if (message.malformed() != null) {
                throw new AssertionError(message.malformed());
            }
        }
        return codec.state();
    }

    static byte[] key(int value) {
        byte[] bytes = new byte[32];
        Arrays.fill(bytes, (byte) value);
        return bytes;
    }
}
