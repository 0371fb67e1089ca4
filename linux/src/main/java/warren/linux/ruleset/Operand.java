// SPDX-License-Identifier: Apache-2.0
package warren.linux.ruleset;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// What an expression of nftables has loaded into a register: the start of a field. Immutable.
///
/// @param bytes the length of the loaded data
/// @param maskedBits how many of the last bits a mask has cleared
record Operand(Field field, int bytes, int maskedBits, Encoding encoding) {
    /// How the register represents the field.
    enum Encoding {
        PLAIN,
        /// The index of a link, in host byte order.
        LINK_INDEX,
        /// An `RTN_` constant, in host byte order.
        ADDRESS_TYPE,
        /// The source port, followed by the destination port.
        BOTH_PORTS,
        /// The result of an unknown computation on the field.
        UNKNOWN
    }

    static final Operand OTHER = unknown(Field.OTHER);

    // Numbers of `include/uapi/linux/netfilter/nf_tables.h` and `rtnetlink.h`.
    private static final int NFT_PAYLOAD_LL_HEADER = 0;
    private static final int NFT_PAYLOAD_NETWORK_HEADER = 1;
    private static final int NFT_PAYLOAD_TRANSPORT_HEADER = 2;
    private static final int RTN_LOCAL = 2;

    /// The fields of each header, by offset.
    private static final Map<Integer, Map<Integer, Field>> HEADERS =
            Map.of(
                    NFT_PAYLOAD_LL_HEADER,
                    Map.of(0, Field.CONNECTION, 6, Field.CONNECTION, 12, Field.ETHERTYPE),
                    NFT_PAYLOAD_NETWORK_HEADER,
                    Map.of(
                            6, Field.IPV6_NEXT_HEADER,
                            8, Field.IPV6_SOURCE,
                            9, Field.IPV4_PROTOCOL,
                            12, Field.IPV4_SOURCE,
                            16, Field.IPV4_DESTINATION,
                            24, Field.IPV6_DESTINATION),
                    NFT_PAYLOAD_TRANSPORT_HEADER,
                    Map.of(0, Field.SOURCE_PORT, 2, Field.DESTINATION_PORT));

    static Operand of(Field field) {
        return new Operand(field, field.bytes, 0, Encoding.PLAIN);
    }

    static Operand unknown(Field field) {
        return new Operand(field, 0, 0, Encoding.UNKNOWN);
    }

    static Operand payload(int header, int offset, int bytes) {
        Field field = HEADERS.getOrDefault(header, Map.of()).getOrDefault(offset, Field.OTHER);
        if (field == Field.SOURCE_PORT && bytes == Integer.BYTES) {
            return new Operand(field, bytes, 0, Encoding.BOTH_PORTS);
        }
        if (bytes > 0 && bytes <= field.bytes) {
            return new Operand(field, bytes, 0, Encoding.PLAIN);
        }
        return field == Field.CONNECTION ? unknown(field) : OTHER;
    }

    /// @param key one of `enum nft_meta_keys`
    static Operand meta(int key) {
        return switch (key) {
            case 1 -> of(Field.ETHERTYPE);
            case 4 -> new Operand(Field.INPUT_LINK, Integer.BYTES, 0, Encoding.LINK_INDEX);
            case 5 -> new Operand(Field.OUTPUT_LINK, Integer.BYTES, 0, Encoding.LINK_INDEX);
            case 6 -> of(Field.INPUT_LINK);
            case 7 -> of(Field.OUTPUT_LINK);
            case 15 -> of(Field.FAMILY);
            case 16 -> of(Field.PROTOCOL);
            // The mark, the packet type, and the type, bridge and group of either link.
            case 3, 19, 8, 9, 17, 18, 21, 22 -> unknown(Field.CONNECTION);
            default -> OTHER;
        };
    }

    /// The result of `(this & mask) ^ xor`, which is known only for the mask of a prefix.
    Operand masked(byte[] mask, byte[] xor) {
        BigInteger kept = new BigInteger(1, mask);
        int cleared = 8 * bytes - kept.bitCount();
        boolean isPrefix = mask.length == bytes && kept.getLowestSetBit() == cleared;
        return encoding == Encoding.PLAIN && isPrefix && new BigInteger(1, xor).signum() == 0
                ? new Operand(field, bytes, Math.max(maskedBits, cleared), encoding)
                : unknown(field);
    }

    /// The condition that the first `length` bytes of the register are among `values`.
    ///
    /// @param links the names of the links, by index
    Match among(List<Range> values, int length, boolean negated, Map<Integer, String> links) {
        if (length == 0 || length > bytes) {
            return Match.unknown(field);
        }
        List<Range> decoded = new ArrayList<>();
        for (Range value : values) {
            boolean isSingle = length == bytes && value.first().equals(value.last());
            int host = hostOrder(value.first().intValue());
            String link = encoding == Encoding.LINK_INDEX && isSingle ? links.get(host) : null;
            if (encoding == Encoding.PLAIN && maskedBits == 0) {
                decoded.add(
                        length == field.bytes ? value : value.extended(8 * (field.bytes - length)));
            } else if (encoding == Encoding.PLAIN && isSingle && isAligned(value.first())) {
                BigInteger start = value.first().shiftRight(maskedBits);
                decoded.add(
                        new Range(start, start).extended(maskedBits + 8 * (field.bytes - length)));
            } else if (link != null) {
                decoded.add(Range.link(link));
            } else if (encoding == Encoding.ADDRESS_TYPE && isSingle && host == RTN_LOCAL) {
                decoded.add(Range.of(1));
            } else {
                return Match.unknown(field);
            }
        }
        return new Match(field, decoded, negated);
    }

    private boolean isAligned(BigInteger value) {
        return value.signum() == 0 || value.getLowestSetBit() >= maskedBits;
    }

    private static int hostOrder(int bigEndian) {
        return ByteBuffer.allocate(Integer.BYTES)
                .putInt(bigEndian)
                .order(ByteOrder.nativeOrder())
                .getInt(0);
    }
}
