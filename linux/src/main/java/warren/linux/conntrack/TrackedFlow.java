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
        int second = line.lastIndexOf(" src=");
        if (second < 0) {
            return null;
        }
        String request = line.substring(0, second + 1);
        String reply = line.substring(second) + " ";
        try {
            var words = new StringTokenizer(request);
            for (int i = 0; i < 3; i++) {
                String _ = words.nextToken();
            }
            int protocol = Integer.parseInt(words.nextToken());
            return new TrackedFlow(
                    flow(protocol, request),
                    flow(protocol, reply),
                    !request.contains("[UNREPLIED]") && !request.contains(" SYN_RECV "),
                    Long.parseLong(field(request, " bytes="))
                            + Long.parseLong(field(reply, " bytes=")));
        } catch (IllegalArgumentException | NoSuchElementException _) {
            return null;
        }
    }

    private static Flow flow(int protocol, String fields) {
        return new Flow(
                protocol,
                IpAddress.parse(field(fields, " src=")),
                Integer.parseInt(field(fields, fields.contains(" id=") ? " id=" : " sport=")),
                IpAddress.parse(field(fields, " dst=")),
                Integer.parseInt(field(fields, " dport=")));
    }

    /// "0" if the field is missing.
    ///
    /// @param fields ends with a space
    private static String field(String fields, String name) {
        int start = fields.indexOf(name) + name.length();
        return start < name.length() ? "0" : fields.substring(start, fields.indexOf(' ', start));
    }
}
