// SPDX-License-Identifier: Apache-2.0
package warren.linux.ruleset;

import java.io.IOException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import warren.linux.netlink.AttributeReader;

/// Translates the expressions of one nftables rule. It never claims more than it knows: an unknown
/// test may match any packet, and an unknown statement may drop it. Single use.
///
/// The numbers are those of `include/uapi/linux/netfilter/nf_tables.h`.
final class RuleDecoder {
    /// Finds the objects to which a rule refers.
    interface Context {
        SetContent set(String name) throws IOException;

        /// The names of the links, by index.
        Map<Integer, String> links() throws IOException;
    }

    private static final int NFTA_EXPR_NAME = 1;
    private static final int NFTA_EXPR_DATA = 2;
    private static final int NFT_REG_VERDICT = 0;
    private static final int NFT_REG32_00 = 8;
    private static final int NFT_CMP_EQ = 0;
    private static final int NFT_CMP_NEQ = 1;
    private static final int NFT_CMP_LT = 2;
    private static final int NFT_CMP_LTE = 3;
    private static final int NFT_CMP_GT = 4;
    private static final int NFT_CMP_GTE = 5;
    private static final int NFT_LOOKUP_F_INV = 1;
    private static final int NFT_CT_MARK = 3;
    private static final int NFT_FIB_RESULT_ADDRTYPE = 3;
    private static final int NFTA_FIB_F_DADDR = 2;
    private static final int NFT_OBJECT_COUNTER = 1;
    private static final int NFT_OBJECT_SYNPROXY = 10;

    private final Context context;
    private final boolean ipv6;
    private final List<Match> matches = new ArrayList<>();

    /// The result. A verdict map adds a rule for each of its verdicts.
    private final List<FilterRule> rules = new ArrayList<>();

    /// By the offset of the register, in 32-bit words.
    private final Map<Integer, Operand> registers = new HashMap<>();

    private int lastLoaded = -1;

    private RuleDecoder(Context context, boolean ipv6) {
        this.context = context;
        this.ipv6 = ipv6;
    }

    /// @param ipv6 whether the rule's table has the family `ip6`
    static List<FilterRule> decode(AttributeReader expressions, boolean ipv6, Context context)
            throws IOException {
        RuleDecoder decoder = new RuleDecoder(context, ipv6);
        while (decoder.rules.isEmpty() && expressions.next()) {
            Attributes expression = new Attributes(expressions.nested());
            decoder.add(expression.string(NFTA_EXPR_NAME), expression.nested(NFTA_EXPR_DATA));
        }
        if (expressions.malformed() != null) {
            return List.of(FilterRule.UNREADABLE);
        }
        if (decoder.rules.isEmpty()) {
            decoder.end(Verdict.CONTINUE);
        }
        return decoder.rules;
    }

    /// In `payload`, `meta`, `ct`, `fib` and `immediate`, attribute 1 is the destination register.
    /// The first three have none if they change the packet instead.
    private void add(String name, Attributes data) throws IOException {
        switch (name) {
            case "payload" ->
                    load(data, 1, Operand.payload(data.number(2), data.number(3), data.number(4)));
            case "meta" -> load(data, 1, Operand.meta(data.number(2)));
            case "ct" -> load(data, 1, conntrack(data.number(2)));
            case "fib" -> load(data, 1, route(data.number(2), data.number(3)));
            case "bitwise" -> load(data, 2, operand(data, 1).masked(data.data(4), data.data(5)));
            case "byteorder" -> load(data, 2, Operand.unknown(operand(data, 1).field()));
            case "immediate" -> immediate(data);
            case "cmp" -> compare(operand(data, 1), data.number(2), data.data(3));
            case "range" -> {
                Range range = Range.of(data.data(3), data.data(4));
                test(operand(data, 1), range, data.data(3).length, data.number(2) != 0);
            }
            case "lookup" -> lookup(data);
            case "match" ->
                    matches.addAll(
                            Xtables.matches(data.string(1), data.number(2), data.bytes(3), ipv6));
            case "target" -> end(Xtables.verdict(data.string(1)));
            case "objref" -> object(data.number(1));
            case "counter", "log", "notrack", "last", "dup", "nat", "masq", "redir" -> {}
            case "limit",
                    "quota",
                    "connlimit",
                    "dynset",
                    "exthdr",
                    "rt",
                    "socket",
                    "osf",
                    "numgen",
                    "hash",
                    "xfrm",
                    "tunnel",
                    "inner",
                    "flow_offload" -> {
                registers.clear();
                matches.add(Match.unknown(Field.OTHER));
            }
            default -> end(Verdict.DROP);
        }
    }

    /// The keys up to the mark are the state, the direction and the status.
    private static Operand conntrack(int key) {
        return key >= 0 && key <= NFT_CT_MARK ? Operand.unknown(Field.CONNECTION) : Operand.OTHER;
    }

    private static Operand route(int result, int flags) {
        return result == NFT_FIB_RESULT_ADDRTYPE && flags == NFTA_FIB_F_DADDR
                ? new Operand(
                        Field.LOCAL_DESTINATION, Integer.BYTES, 0, Operand.Encoding.ADDRESS_TYPE)
                : Operand.unknown(Field.CONNECTION);
    }

    private void immediate(Attributes data) {
        if (data.number(1) == NFT_REG_VERDICT) {
            end(data.verdict(2));
        } else {
            registers.clear();
        }
    }

    private void object(int type) {
        if (type == NFT_OBJECT_SYNPROXY) {
            end(Verdict.DROP);
        } else if (type != NFT_OBJECT_COUNTER) {
            matches.add(Match.unknown(Field.OTHER));
        }
    }

    /// Registers 1 to 4 have 16 bytes each, and overlap the 4-byte registers.
    private static int offset(int register) {
        return register >= NFT_REG32_00 ? register - NFT_REG32_00 : 4 * (register - 1);
    }

    private void load(Attributes data, int register, Operand operand) {
        if (!data.has(register)) {
            return;
        }
        int start = offset(data.number(register));
        int end = start + (operand.bytes() == 0 ? 4 : Math.ceilDiv(operand.bytes(), 4));
        registers
                .entrySet()
                .removeIf(
                        it ->
                                it.getKey() < end
                                        && it.getKey() + Math.ceilDiv(it.getValue().bytes(), 4)
                                                > start);
        registers.put(start, operand);
        lastLoaded = start;
    }

    private Operand operand(Attributes data, int register) {
        return registers.getOrDefault(offset(data.number(register)), Operand.OTHER);
    }

    private void compare(Operand operand, int operator, byte[] constant) throws IOException {
        BigInteger value = new BigInteger(1, constant);
        if (operand.encoding() == Operand.Encoding.BOTH_PORTS
                && operator == NFT_CMP_EQ
                && constant.length == Integer.BYTES) {
            matches.add(Match.of(Field.SOURCE_PORT, Range.of(value.longValue() >> 16), false));
            matches.add(
                    Match.of(Field.DESTINATION_PORT, Range.of(value.longValue() & 0xffff), false));
            return;
        }
        Range range =
                switch (operator) {
                    case NFT_CMP_LT, NFT_CMP_GTE ->
                            new Range(BigInteger.ZERO, value.subtract(BigInteger.ONE));
                    case NFT_CMP_LTE, NFT_CMP_GT -> new Range(BigInteger.ZERO, value);
                    default -> new Range(value, value);
                };
        boolean negated =
                operator == NFT_CMP_NEQ || operator == NFT_CMP_GT || operator == NFT_CMP_GTE;
        test(operand, range, constant.length, negated);
    }

    private void test(Operand operand, Range range, int length, boolean negated)
            throws IOException {
        matches.add(operand.among(List.of(range), length, negated, links(operand)));
    }

    private Map<Integer, String> links(Operand operand) throws IOException {
        return operand.encoding() == Operand.Encoding.LINK_INDEX ? context.links() : Map.of();
    }

    /// The attributes are the set, the key's register, a map's destination register, and flags.
    private void lookup(Attributes data) throws IOException {
        Operand key = offset(data.number(2)) == lastLoaded ? operand(data, 2) : concatenation();
        if (data.has(3) && data.number(3) != NFT_REG_VERDICT) {
            matches.add(Match.unknown(key.field()));
            load(data, 3, Operand.unknown(key.field()));
            return;
        }
        if (!data.has(3) && key.encoding() == Operand.Encoding.UNKNOWN) {
            matches.add(Match.unknown(key.field()));
            return;
        }
        SetContent set = context.set(data.string(1));
        if (!data.has(3)) {
            List<Range> all = set.keys().values().stream().flatMap(List::stream).toList();
            boolean negated = data.hasFlag(5, NFT_LOOKUP_F_INV);
            matches.add(key.among(all, set.keyBytes(), negated, links(key)));
            return;
        }
        for (Map.Entry<Verdict, List<Range>> entry : set.keys().entrySet()) {
            matches.add(key.among(entry.getValue(), set.keyBytes(), false, links(key)));
            end(entry.getKey());
            matches.removeLast();
        }
    }

    /// A key of several fields, such as `ip saddr . tcp dport`.
    private Operand concatenation() {
        boolean ofConnection =
                !registers.isEmpty()
                        && registers.values().stream().allMatch(RuleDecoder::isOfConnection);
        return ofConnection ? Operand.unknown(Field.CONNECTION) : Operand.OTHER;
    }

    private static boolean isOfConnection(Operand operand) {
        return operand.field() != Field.OTHER && operand.field() != Field.SOURCE_PORT;
    }

    private void end(Verdict verdict) {
        rules.add(new FilterRule(matches, verdict));
    }
}
