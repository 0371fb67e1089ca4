// SPDX-License-Identifier: Apache-2.0
package warren.linux.ruleset;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import warren.linux.netlink.AttributeReader;
import warren.linux.netlink.PayloadReader;

/// The attributes of an object of nftables, by type. A missing attribute reads as empty.
final class Attributes {
    // Numbers of `include/uapi/linux/netfilter.h` and `nf_tables.h`.
    private static final int NFTA_DATA_VALUE = 1;
    private static final int NFTA_DATA_VERDICT = 2;
    private static final int NFTA_VERDICT_CODE = 1;
    private static final int NFTA_VERDICT_CHAIN = 2;
    private static final int NF_ACCEPT = 1;
    private static final int NFT_CONTINUE = -1;
    private static final int NFT_BREAK = -2;
    private static final int NFT_JUMP = -3;
    private static final int NFT_GOTO = -4;
    private static final int NFT_RETURN = -5;

    private static final byte[] EMPTY = {};

    private final Map<Integer, byte[]> values = new HashMap<>();

    Attributes(AttributeReader attributes) {
        while (attributes.next()) {
            values.put(attributes.type(), attributes.bytes());
        }
    }

    boolean has(int type) {
        return values.containsKey(type);
    }

    byte[] bytes(int type) {
        return values.getOrDefault(type, EMPTY);
    }

    /// A 32-bit number in network byte order; -1 if there is none.
    int number(int type) {
        byte[] value = bytes(type);
        return value.length == Integer.BYTES ? ByteBuffer.wrap(value).getInt() : -1;
    }

    /// Whether a set of flags is present and includes one of `flags`.
    boolean hasFlag(int type, int flags) {
        return has(type) && (number(type) & flags) != 0;
    }

    String string(int type) {
        byte[] value = bytes(type);
        return new String(value, 0, Math.max(0, value.length - 1), StandardCharsets.UTF_8);
    }

    AttributeReader list(int type) {
        return PayloadReader.of(bytes(type)).attributes();
    }

    Attributes nested(int type) {
        return new Attributes(list(type));
    }

    /// A constant, such as the operand of a comparison.
    byte[] data(int type) {
        return nested(type).bytes(NFTA_DATA_VALUE);
    }

    Verdict verdict(int type) {
        Attributes verdict = nested(type).nested(NFTA_DATA_VERDICT);
        if (verdict.bytes(NFTA_VERDICT_CODE).length != Integer.BYTES) {
            return Verdict.DROP;
        }
        return switch (verdict.number(NFTA_VERDICT_CODE)) {
            case NF_ACCEPT -> Verdict.ACCEPT;
            case NFT_CONTINUE, NFT_BREAK -> Verdict.CONTINUE;
            case NFT_JUMP -> new Verdict(Verdict.Kind.JUMP, verdict.string(NFTA_VERDICT_CHAIN));
            case NFT_GOTO -> new Verdict(Verdict.Kind.GOTO, verdict.string(NFTA_VERDICT_CHAIN));
            case NFT_RETURN -> Verdict.RETURN;
            default -> Verdict.DROP;
        };
    }
}
