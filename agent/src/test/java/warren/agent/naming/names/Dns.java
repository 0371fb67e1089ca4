// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.names;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.net.IpAddress;

/// A DNS client's codec, independent of the one under test.
public final class Dns {
    private Dns() {}

    /// A query as glibc sends it, with an OPT record for 1200 bytes.
    ///
    /// @param type A, AAAA, PTR or MX
    public static byte[] query(String name, String type) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.writeBytes(new byte[] {0x12, 0x34, 1, 0x20, 0, 1, 0, 0, 0, 0, 0, 1});
        for (String label : name.split("[.]", -1)) {
            out.write(label.length());
            out.writeBytes(label.getBytes(ISO_8859_1));
        }
        out.writeBytes(new byte[] {0, 0, (byte) number(type), 0, 1});
        out.writeBytes(new byte[] {0, 0, 41, 4, (byte) 0xb0, 0, 0, 0, 0, 0, 0});
        return out.toByteArray();
    }

    private static int number(String type) {
        return switch (type) {
            case "A" -> 1;
            case "PTR" -> 12;
            case "MX" -> 15;
            case "AAAA" -> 28;
            default -> throw new IllegalArgumentException(type);
        };
    }

    /// The response code's name, if it is not NOERROR, and the records' data, in order.
    public static String read(byte @Nullable [] answer) {
        if (answer == null) {
            return "nothing";
        }
        ByteBuffer in = ByteBuffer.wrap(answer);
        int code = in.getShort(2) & 0xf;
        if (in.getShort(0) != 0x1234 || in.getShort(2) >= 0) {
            return "not an answer";
        }
        int records = in.getShort(6);
        in.position(12);
        skipName(in);
        in.position(in.position() + 4);
        List<String> found = new ArrayList<>();
        for (int i = 0; i < records; i++) {
            skipName(in);
            int type = in.getShort();
            in.position(in.position() + 6);
            byte[] data = new byte[in.getShort()];
            in.get(data);
            found.add(type == 12 ? name(data) : IpAddress.of(data).toString());
        }
        return switch (code) {
            case 0 -> String.join(" ", found);
            case 2 -> "SERVFAIL";
            case 3 -> "NXDOMAIN";
            default -> "code " + code;
        };
    }

    private static void skipName(ByteBuffer in) {
        int length = in.get();
        while (length > 0) {
            in.position(in.position() + length);
            length = in.get();
        }
        if (length < 0) { // a pointer ends it
            in.get();
        }
    }

    private static String name(byte[] data) {
        StringBuilder name = new StringBuilder();
        for (int at = 0; data[at] != 0; at += 1 + data[at]) {
            name.append(new String(data, at + 1, data[at], ISO_8859_1)).append('.');
        }
        return name.toString();
    }
}
