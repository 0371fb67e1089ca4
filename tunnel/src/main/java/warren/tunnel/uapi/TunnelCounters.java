// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.uapi;

import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The response to `counters=1`, Warren's extension of the UAPI. Readers skip unknown lines.
///
/// @param drops dropped packets by reason, in lower case
public record TunnelCounters(long handshakes, Map<String, Long> drops) {
    private static final Pattern LINE = Pattern.compile("(?:handshakes|drop_(\\w+))=(\\d{1,18})");

    public TunnelCounters {
        drops = Map.copyOf(drops);
    }

    void write(UapiOutput out) {
        out.text("handshakes=" + handshakes + "\n");
        drops.forEach((reason, count) -> out.text("drop_" + reason + "=" + count + "\n"));
        out.line(UapiKey.ERRNO, 0);
        out.end();
    }

    static TunnelCounters read(UapiInput in) throws IOException {
        long handshakes = 0;
        Map<String, Long> drops = new TreeMap<>();
        while (in.next() == UapiInput.Kind.LINE && in.consumed() <= UapiLimits.COUNTERS_BYTES) {
            String line = in.text();
            if (line.equals("errno=0")) {
                return new TunnelCounters(handshakes, drops);
            }
            Matcher match = LINE.matcher(line);
            if (match.matches()) {
                long count = Long.parseLong(match.group(2));
                if (match.group(1) == null) {
                    handshakes = count;
                } else {
                    drops.put(match.group(1), count);
                }
            }
        }
        throw new IOException("the device does not report counters");
    }
}
