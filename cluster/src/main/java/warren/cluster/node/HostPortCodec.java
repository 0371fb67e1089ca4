// SPDX-License-Identifier: Apache-2.0
package warren.cluster.node;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.ArrayList;
import java.util.List;
import warren.net.IpAddress;

/// Lists of hosts and ports in tokens and records. Each entry is a kind, the host and a port of 16
/// bits.
///
/// ```
/// 4 | 4 bytes                  | port
/// 6 | 16 bytes                 | port
/// 0 | length | ASCII host name | port
/// ```
public final class HostPortCodec {
    private static final int NAME = 0;
    private static final int V4 = 4;
    private static final int V6 = 6;

    private HostPortCodec() {}

    public static void write(WireWriter out, List<HostPort> hosts) {
        for (HostPort host : hosts) {
            if (host.isLiteral()) {
                IpAddress address = host.address();
                out.u8(address.isV4() ? V4 : V6).put(address.toBytes());
            } else {
                out.u8(NAME).u8(host.host().length()).put(host.host().getBytes(US_ASCII));
            }
            out.u16(host.port());
        }
    }

    /// Reads to the end of `in`, which fails if an entry is invalid or if there are more than
    /// `limit`.
    public static List<HostPort> read(WireReader in, int limit) {
        List<HostPort> hosts = new ArrayList<>();
        while (in.remaining() > 0 && hosts.size() < limit) {
            String host = host(in);
            int port = in.u16();
            if (in.failed()) {
                return List.of();
            }
            try {
                hosts.add(new HostPort(host, port));
            } catch (IllegalArgumentException _) { // an invalid name, or port 0
                in.fail();
                return List.of();
            }
        }
        if (!in.isDone()) {
            in.fail();
        }
        return hosts;
    }

    private static String host(WireReader in) {
        int kind = in.u8();
        switch (kind) {
            case V4, V6 -> {
                byte[] address = in.take(kind == V4 ? 4 : 16);
                return in.failed() ? "" : IpAddress.of(address).toString();
            }
            case NAME -> {
                String name = new String(in.take(in.u8()), US_ASCII);
                if (name.indexOf(':') >= 0 || name.matches("[0-9.]*")) {
                    in.fail(); // an address has a shorter form, and only one encoding is valid
                }
                return name;
            }
            default -> {
                in.fail();
                return "";
            }
        }
    }
}
