// SPDX-License-Identifier: Apache-2.0
package warren.linux.conntrack;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.NoSuchElementException;
import java.util.StringTokenizer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import warren.linux.sysctl.Sysctl;
import warren.net.IpAddress;

/// The part of a conntrack entry that says who has talked to whom. Immutable.
///
/// @param request see [Connection#request]
/// @param replied see [Connection#replied]
/// @param bytes of both directions; 0 unless accounting was on when the entry was created
public record TrackedFlow(Flow request, Flow reply, boolean replied, long bytes) {
    private static final Path LISTING = Path.of("/proc/thread-self/net/nf_conntrack");

    /// Older kernels walk the table from its start for each page of that file.
    private static final int MAX_IN_LISTING = 128;

    /// Lists the entries of the calling thread's network namespace.
    ///
    /// The kernel walks the whole host's table for that. Over netlink it locks each bucket, which
    /// takes six times as long as for the file in `/proc`. But that file is optional, and Ubuntu
    /// lacks it.
    ///
    /// @return false if the table is empty
    @CanIgnoreReturnValue
    public static boolean scan(Consumer<TrackedFlow> receiver) throws IOException {
        Integer entries = Sysctl.net("netfilter", "nf_conntrack_count").find();
        if (entries == null || entries == 0) {
            return false;
        }
        if (entries > MAX_IN_LISTING || !Files.exists(LISTING)) {
            try (ConnectionTable table = ConnectionTable.open()) {
                table.scan(
                        it ->
                                receiver.accept(
                                        new TrackedFlow(
                                                it.request(),
                                                it.reply(),
                                                it.replied(),
                                                it.bytes())));
            }
            return true;
        }
        for (String line : Files.readAllLines(LISTING, StandardCharsets.ISO_8859_1)) {
            TrackedFlow flow = parse(line);
            if (flow != null) {
                receiver.accept(flow);
            }
        }
        return true;
    }

    /// Reads a line of `ct_seq_show` in `net/netfilter/nf_conntrack_standalone.c`; null if it is
    /// malformed.
    ///
    /// ```
    /// ipv4 2 udp 17 29 src=A dst=B sport=1 dport=2 packets=1 bytes=29 [UNREPLIED] src=B dst=A …
    /// ```
    static @Nullable TrackedFlow parse(String line) {
        int first = line.indexOf(" src=");
        int second = line.indexOf(" src=", first + 1);
        if (second < 0) {
            return null;
        }
        try {
            var words = new StringTokenizer(line, " ");
            for (int i = 0; i < 3; i++) {
                String _ = words.nextToken();
            }
            int protocol = Integer.parseInt(words.nextToken());
            var request = new Direction(line, first, second);
            var reply = new Direction(line, second, line.length());
            return new TrackedFlow(
                    request.flow(protocol),
                    reply.flow(protocol),
                    !request.isUnreplied
                            && !line.startsWith("SYN_RECV", first - "SYN_RECV".length()),
                    request.bytes + reply.bytes);
        } catch (IllegalArgumentException | NoSuchElementException _) {
            return null;
        }
    }

    /// The fields of one direction of a line, read in one pass. A missing number is 0.
    private static final class Direction {
        String source = "";
        String destination = "";
        int sourcePort;
        int destinationPort;
        long bytes;
        boolean isUnreplied;

        /// @param start the index of the space before the first field
        Direction(String line, int start, int end) {
            for (int space = start; space < end; ) {
                int next = line.indexOf(' ', space + 1);
                next = next < 0 ? end : next;
                int equals = line.indexOf('=', space, next);
                int value = equals + 1;
                switch (line.substring(space + 1, equals < 0 ? next : equals)) {
                    case "src" -> source = line.substring(value, next);
                    case "dst" -> destination = line.substring(value, next);
                    case "sport", "id" -> sourcePort = Integer.parseInt(line, value, next, 10);
                    case "dport" -> destinationPort = Integer.parseInt(line, value, next, 10);
                    case "bytes" -> bytes = Long.parseLong(line, value, next, 10);
                    case "[UNREPLIED]" -> isUnreplied = true;
                    default -> {}
                }
                space = next;
            }
        }

        Flow flow(int protocol) {
            return new Flow(
                    protocol,
                    IpAddress.parse(source),
                    sourcePort,
                    IpAddress.parse(destination),
                    destinationPort);
        }
    }
}
