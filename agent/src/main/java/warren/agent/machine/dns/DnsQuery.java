// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.dns;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import warren.net.IpAddress;

/// A DNS query with one question, and the responses to it (RFC 1035 section 4). Immutable.
///
/// `docs/adr/0018-a-dns-codec-of-our-own.md` explains why this is not a library.
public final class DnsQuery {
    public static final int A = 1;
    public static final int PTR = 12;
    public static final int MX = 15;
    public static final int AAAA = 28;

    private static final int OPT = 41;
    private static final int OPT_LENGTH = 11;
    private static final int CLASS_IN = 1;
    private static final int MAX_LABEL = 63;
    private static final int MAX_NAME = 255;
    private static final int RECORD_HEADER = 12;

    /// The UDP payload limit without an OPT record, and the one we advertise (RFC 6891).
    private static final int PLAIN_SIZE = 512;

    private static final int EDNS_SIZE = 1232;

    /// The QR bit and the opcode.
    private static final int NOT_A_QUERY = 0xf800;

    private static final int RECURSION_DESIRED = 0x0100;
    private static final int TRUNCATED = 0x0200;

    /// QR, AA and RA.
    private static final int RESPONSE = 0x8480;

    /// A compression pointer to the name in the question.
    private static final int QUESTION_NAME = 0xc000 | DnsHeader.LENGTH;

    private static final int TTL_SECONDS = 5;

    private final byte[] bytes;
    private final int questionEnd;
    private final String name;
    private final boolean tcp;

    private DnsQuery(byte[] bytes, int questionEnd, String name, boolean tcp) {
        this.bytes = bytes;
        this.questionEnd = questionEnd;
        this.name = name;
        this.tcp = tcp;
    }

    /// Null unless the bytes are a standard query with one question. Keeps the array.
    public static @Nullable DnsQuery parse(byte[] bytes, boolean tcp) {
        if (bytes.length < DnsHeader.LENGTH
                || (DnsHeader.u16(bytes, 2) & NOT_A_QUERY) != 0
                || DnsHeader.u16(bytes, 4) != 1) {
            return null;
        }
        StringBuilder name = new StringBuilder();
        int at = DnsHeader.LENGTH;
        while (at < bytes.length && bytes[at] != 0) {
            int length = bytes[at] & 0xff;
            int next = at + 1 + length;
            if (length > MAX_LABEL || next >= bytes.length || next - DnsHeader.LENGTH >= MAX_NAME) {
                return null; // also a compression pointer, which the first name cannot contain
            }
            String label = new String(bytes, at + 1, length, ISO_8859_1);
            name.append(name.isEmpty() ? "" : ".").append(label.replace('.', '\0'));
            at = next;
        }
        int end = at + 5;
        return end > bytes.length
                ? null
                : new DnsQuery(bytes, end, name.toString().toLowerCase(Locale.ROOT), tcp);
    }

    /// A recursive query with ID 0, for a name that [ContainerNames#isDomainName] accepts.
    public static DnsQuery of(String name, int type, boolean tcp) {
        byte[] labels = encode(name);
        ByteBuffer out = ByteBuffer.allocate(DnsHeader.LENGTH + labels.length + 4);
        out.putInt(RECURSION_DESIRED).putShort((short) 1).position(DnsHeader.LENGTH);
        out.put(labels).putShort((short) type).putShort((short) CLASS_IN);
        return new DnsQuery(out.array(), out.capacity(), name, tcp);
    }

    /// In lower case, without the final dot. A dot inside a label becomes NUL and matches no name.
    public String name() {
        return name;
    }

    /// The record type; 0 for any class other than IN.
    public int type() {
        return DnsHeader.u16(bytes, questionEnd - 2) == CLASS_IN
                ? DnsHeader.u16(bytes, questionEnd - 4)
                : 0;
    }

    boolean isTcp() {
        return tcp;
    }

    int id() {
        return DnsHeader.id(bytes);
    }

    /// A copy of the message with another ID, and with its cookies as [DnsCookies] describes.
    byte[] forUpstream(int id) {
        byte[] options = options();
        byte[] kept = DnsCookies.forUpstream(options);
        int start = bytes.length - options.length;
        ByteBuffer out = ByteBuffer.allocate(start + kept.length).put(bytes, 0, start).put(kept);
        if (kept.length != options.length) {
            out.putShort(start - 2, (short) kept.length);
        }
        return DnsHeader.withId(out.array(), id);
    }

    /// The data of the OPT record. Empty if anything follows it, such as a signature that covers
    /// it.
    private byte[] options() {
        int start = questionEnd + OPT_LENGTH;
        return hasEdns() && start + DnsHeader.u16(bytes, start - 2) == bytes.length
                ? Arrays.copyOfRange(bytes, start, bytes.length)
                : new byte[0];
    }

    /// The longest response that the client accepts.
    int maxResponse() {
        if (tcp) {
            return DnsHeader.MAX_MESSAGE;
        }
        return hasEdns() ? Math.max(PLAIN_SIZE, DnsHeader.u16(bytes, questionEnd + 3)) : PLAIN_SIZE;
    }

    /// Whether an OPT record directly follows the question.
    private boolean hasEdns() {
        return DnsHeader.u16(bytes, 6) == 0
                && DnsHeader.u16(bytes, 8) == 0
                && DnsHeader.u16(bytes, 10) != 0
                && questionEnd + OPT_LENGTH <= bytes.length
                && bytes[questionEnd] == 0
                && DnsHeader.u16(bytes, questionEnd + 1) == OPT;
    }

    /// A response without records. With `NOERROR` it means that the name has none of this type.
    public byte[] respond(int code) {
        return respond(code, List.of());
    }

    /// @param addresses all of the queried family
    public byte[] respondWithAddresses(List<IpAddress> addresses) {
        return respond(DnsHeader.NOERROR, addresses.stream().map(IpAddress::toBytes).toList());
    }

    /// @param target a name that [ContainerNames#isDomainName] accepts
    public byte[] respondWithName(String target) {
        return respond(DnsHeader.NOERROR, List.of(encode(target)));
    }

    private static byte[] encode(String name) {
        ByteBuffer out = ByteBuffer.allocate(name.length() + 2);
        for (String label : name.split("\\.", -1)) {
            byte[] text = label.getBytes(ISO_8859_1);
            out.put((byte) text.length).put(text);
        }
        return Arrays.copyOf(out.array(), out.position() + 1);
    }

    /// Includes as many records as fit, and sets TC if that is not all.
    private byte[] respond(int code, List<byte[]> records) {
        boolean edns = hasEdns();
        int limit = maxResponse();
        byte[] cookie = DnsCookies.toEcho(options());
        int length = questionEnd + (edns ? OPT_LENGTH + cookie.length : 0);
        int count = 0;
        while (count < records.size()
                && length + RECORD_HEADER + records.get(count).length <= limit) {
            length += RECORD_HEADER + records.get(count++).length;
        }
        int flags =
                RESPONSE
                        | (DnsHeader.u16(bytes, 2) & RECURSION_DESIRED)
                        | (count < records.size() ? TRUNCATED : 0);
        ByteBuffer out = ByteBuffer.allocate(length);
        out.put(bytes, 0, 2).putShort((short) (flags | code));
        out.putShort((short) 1).putShort((short) count);
        out.putShort((short) 0).putShort((short) (edns ? 1 : 0));
        out.put(bytes, DnsHeader.LENGTH, questionEnd - DnsHeader.LENGTH);
        for (byte[] data : records.subList(0, count)) {
            out.putShort((short) QUESTION_NAME).putShort((short) type()).putShort((short) CLASS_IN);
            out.putInt(TTL_SECONDS).putShort((short) data.length).put(data);
        }
        if (edns) {
            out.put((byte) 0).putShort((short) OPT).putShort((short) EDNS_SIZE);
            out.putInt(0).putShort((short) cookie.length).put(cookie);
        }
        return out.array();
    }
}
