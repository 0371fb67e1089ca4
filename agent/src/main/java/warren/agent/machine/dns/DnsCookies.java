// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.dns;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Handles the cookies (RFC 7873) among a query's EDNS options. Pure.
///
/// To a client, the agent and the upstream servers are one server. Once that server has returned a
/// cookie, c-ares discards responses without one for two minutes. So the agent removes a cookie
/// that asks for the server's, and no response has one. A client can still get a server cookie
/// while the agent is stopped. Such a cookie is forwarded, and the agent's own responses echo it.
final class DnsCookies {
    private static final int COOKIE = 10;
    private static final int OPTION_HEADER = 4;

    /// Eight bytes from the client, and 8 to 32 from the server.
    private static final int MIN_WITH_SERVER = OPTION_HEADER + 16;

    private static final int MAX_WITH_SERVER = OPTION_HEADER + 40;

    private DnsCookies() {}

    /// Malformed options stay unchanged, for the upstream server to refuse.
    static byte[] forUpstream(byte[] options) {
        List<byte[]> all = split(options);
        if (all.isEmpty()) {
            return options;
        }
        ByteBuffer out = ByteBuffer.allocate(options.length);
        all.stream().filter(it -> !isCookie(it) || hasServerCookie(it)).forEach(out::put);
        return Arrays.copyOf(out.array(), out.position());
    }

    /// The option for the agent's own response; empty if it needs none.
    static byte[] toEcho(byte[] options) {
        return split(options).stream()
                .filter(DnsCookies::hasServerCookie)
                .findFirst()
                .orElse(new byte[0]);
    }

    private static boolean isCookie(byte[] option) {
        return DnsHeader.u16(option, 0) == COOKIE;
    }

    private static boolean hasServerCookie(byte[] option) {
        return isCookie(option)
                && option.length >= MIN_WITH_SERVER
                && option.length <= MAX_WITH_SERVER;
    }

    /// Each option with its header; none if any is malformed.
    private static List<byte[]> split(byte[] options) {
        List<byte[]> all = new ArrayList<>();
        int at = 0;
        while (at < options.length) {
            int left = options.length - at - OPTION_HEADER;
            if (left < 0 || left < DnsHeader.u16(options, at + 2)) {
                return List.of();
            }
            int end = at + OPTION_HEADER + DnsHeader.u16(options, at + 2);
            all.add(Arrays.copyOfRange(options, at, end));
            at = end;
        }
        return all;
    }
}
