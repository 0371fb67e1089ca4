// SPDX-License-Identifier: Apache-2.0
package warren.websocket;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.ProtocolException;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Takes the head of an HTTP message from a stream, and nothing after it.
final class HttpHead {
    static final int MAX_LENGTH = 8 << 10;

    private static final int BLANK_LINE = 0x0d0a0d0a;
    private static final Pattern STATUS = Pattern.compile("HTTP/1[.][01] ([0-9]{3})[ \r]");

    private HttpHead() {}

    static byte[] read(InputStream in) throws IOException {
        ByteArrayOutputStream head = new ByteArrayOutputStream();
        for (int last = 0; last != BLANK_LINE; ) {
            int next = in.read();
            if (next < 0) {
                throw new EOFException("connection closed");
            }
            if (head.size() == MAX_LENGTH) {
                throw new ProtocolException("HTTP headers too long");
            }
            head.write(next);
            last = last << 8 | next;
        }
        return head.toByteArray();
    }

    /// The status code of a response.
    static int status(byte[] head) throws ProtocolException {
        Matcher line = STATUS.matcher(new String(head, ISO_8859_1));
        if (!line.lookingAt()) {
            throw new ProtocolException("the response is not HTTP");
        }
        return Integer.parseInt(line.group(1));
    }

    /// The comma-separated values of all headers with this name, in lower case.
    static List<String> values(byte[] head, String name) {
        String prefix = name.toLowerCase(Locale.ROOT) + ":";
        return new String(head, ISO_8859_1)
                .toLowerCase(Locale.ROOT)
                .lines()
                .filter(line -> line.startsWith(prefix))
                .flatMap(line -> Stream.of(line.substring(prefix.length()).split(",", -1)))
                .map(String::strip)
                .toList();
    }
}
