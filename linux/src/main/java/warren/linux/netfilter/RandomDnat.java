// SPDX-License-Identifier: Apache-2.0
package warren.linux.netfilter;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import warren.linux.netlink.PayloadWriter;
import warren.net.IpAddress;

/// Translates new connections to an IPv4 address into connections to one of several targets, each
/// equally likely. Immutable.
///
/// @param targets if there is none, nothing is translated
public record RandomDnat(IpAddress address, List<IpAddress> targets) {
    // Numbers of `include/uapi/linux/netfilter.h` and `nf_tables.h`.
    static final int NFT_MSG_NEWRULE = 6;
    static final int NFT_MSG_DELRULE = 8;
    private static final int NFPROTO_IPV4 = 2;
    private static final int NFTA_LIST_ELEM = 1;
    private static final int NFT_REG_1 = 1;
    private static final int NFTA_META_DREG = 1;
    private static final int NFTA_META_KEY = 2;
    private static final int NFT_META_NFPROTO = 15;
    private static final int NFTA_PAYLOAD_DREG = 1;
    private static final int NFTA_PAYLOAD_BASE = 2;
    private static final int NFTA_PAYLOAD_OFFSET = 3;
    private static final int NFTA_PAYLOAD_LEN = 4;
    private static final int NFT_PAYLOAD_NETWORK_HEADER = 1;
    private static final int NFTA_CMP_SREG = 1;
    private static final int NFTA_CMP_OP = 2;
    private static final int NFTA_CMP_DATA = 3;
    private static final int NFT_CMP_EQ = 0;
    private static final int NFTA_NG_DREG = 1;
    private static final int NFTA_NG_MODULUS = 2;
    private static final int NFTA_NG_TYPE = 3;
    private static final int NFT_NG_RANDOM = 1;
    private static final int NFTA_IMMEDIATE_DREG = 1;
    private static final int NFTA_NAT_TYPE = 1;
    private static final int NFTA_NAT_FAMILY = 2;
    private static final int NFTA_NAT_REG_ADDR_MIN = 3;
    private static final int NFT_NAT_DNAT = 1;

    /// The requests that append the rules to a chain of an `inet` table. In the syntax of `nft`,
    /// the rules for two targets are:
    ///
    /// ```
    /// ip daddr ADDRESS numgen random mod 2 == 0 dnat ip to FIRST
    /// ip daddr ADDRESS dnat ip to SECOND
    /// ```
    List<PayloadWriter> rules(String table, String chain) {
        List<PayloadWriter> rules = new ArrayList<>();
        for (int i = 0; i < targets.size(); i++) {
            IpAddress target = targets.get(i);
            int choices = targets.size() - i;
            rules.add(
                    Nftables.inChain(table, chain)
                            .nested(
                                    TableFingerprint.NFTA_RULE_EXPRESSIONS,
                                    rule -> {
                                        matchAddress(rule);
                                        if (choices > 1) {
                                            matchOneIn(choices, rule);
                                        }
                                        translate(target, rule);
                                    }));
        }
        return rules;
    }

    private void matchAddress(PayloadWriter rule) {
        int destinationOffset = 16; // RFC 791
        expression(
                rule,
                "meta",
                it -> it.big32(NFTA_META_DREG, NFT_REG_1).big32(NFTA_META_KEY, NFT_META_NFPROTO));
        compare(rule, new byte[] {NFPROTO_IPV4});
        expression(
                rule,
                "payload",
                it ->
                        it.big32(NFTA_PAYLOAD_DREG, NFT_REG_1)
                                .big32(NFTA_PAYLOAD_BASE, NFT_PAYLOAD_NETWORK_HEADER)
                                .big32(NFTA_PAYLOAD_OFFSET, destinationOffset)
                                .big32(NFTA_PAYLOAD_LEN, Integer.BYTES));
        compare(rule, address.toBytes());
    }

    private static void matchOneIn(int choices, PayloadWriter rule) {
        expression(
                rule,
                "numgen",
                it ->
                        it.big32(NFTA_NG_DREG, NFT_REG_1)
                                .big32(NFTA_NG_MODULUS, choices)
                                .big32(NFTA_NG_TYPE, NFT_NG_RANDOM));
        compare(rule, new byte[Integer.BYTES]);
    }

    private static void translate(IpAddress target, PayloadWriter rule) {
        expression(
                rule,
                "immediate",
                it ->
                        value(
                                it.big32(NFTA_IMMEDIATE_DREG, NFT_REG_1),
                                ChainRules.NFTA_IMMEDIATE_DATA,
                                target.toBytes()));
        expression(
                rule,
                "nat",
                it ->
                        it.big32(NFTA_NAT_TYPE, NFT_NAT_DNAT)
                                .big32(NFTA_NAT_FAMILY, NFPROTO_IPV4)
                                .big32(NFTA_NAT_REG_ADDR_MIN, NFT_REG_1));
    }

    private static void compare(PayloadWriter rule, byte[] expected) {
        expression(
                rule,
                "cmp",
                it ->
                        value(
                                it.big32(NFTA_CMP_SREG, NFT_REG_1).big32(NFTA_CMP_OP, NFT_CMP_EQ),
                                NFTA_CMP_DATA,
                                expected));
    }

    private static void value(PayloadWriter expression, int attribute, byte[] bytes) {
        expression.nested(attribute, it -> it.bytes(Nftables.NFTA_DATA_VALUE, bytes));
    }

    private static void expression(PayloadWriter rule, String name, Consumer<PayloadWriter> data) {
        rule.nested(
                NFTA_LIST_ELEM,
                it ->
                        it.string(TableFingerprint.NFTA_EXPR_NAME, name)
                                .nested(ChainRules.NFTA_EXPR_DATA, data));
    }
}
