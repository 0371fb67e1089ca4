// SPDX-License-Identifier: Apache-2.0
package warren.linux.netfilter;

import static warren.linux.netfilter.NftConstants.NFPROTO_IPV4;
import static warren.linux.netfilter.NftConstants.NFTA_CMP_DATA;
import static warren.linux.netfilter.NftConstants.NFTA_CMP_OP;
import static warren.linux.netfilter.NftConstants.NFTA_CMP_SREG;
import static warren.linux.netfilter.NftConstants.NFTA_DATA_VALUE;
import static warren.linux.netfilter.NftConstants.NFTA_EXPR_DATA;
import static warren.linux.netfilter.NftConstants.NFTA_EXPR_NAME;
import static warren.linux.netfilter.NftConstants.NFTA_IMMEDIATE_DATA;
import static warren.linux.netfilter.NftConstants.NFTA_IMMEDIATE_DREG;
import static warren.linux.netfilter.NftConstants.NFTA_LIST_ELEM;
import static warren.linux.netfilter.NftConstants.NFTA_META_DREG;
import static warren.linux.netfilter.NftConstants.NFTA_META_KEY;
import static warren.linux.netfilter.NftConstants.NFTA_NAT_FAMILY;
import static warren.linux.netfilter.NftConstants.NFTA_NAT_REG_ADDR_MIN;
import static warren.linux.netfilter.NftConstants.NFTA_NAT_TYPE;
import static warren.linux.netfilter.NftConstants.NFTA_NG_DREG;
import static warren.linux.netfilter.NftConstants.NFTA_NG_MODULUS;
import static warren.linux.netfilter.NftConstants.NFTA_NG_TYPE;
import static warren.linux.netfilter.NftConstants.NFTA_PAYLOAD_BASE;
import static warren.linux.netfilter.NftConstants.NFTA_PAYLOAD_DREG;
import static warren.linux.netfilter.NftConstants.NFTA_PAYLOAD_LEN;
import static warren.linux.netfilter.NftConstants.NFTA_PAYLOAD_OFFSET;
import static warren.linux.netfilter.NftConstants.NFTA_RULE_EXPRESSIONS;
import static warren.linux.netfilter.NftConstants.NFT_CMP_EQ;
import static warren.linux.netfilter.NftConstants.NFT_META_NFPROTO;
import static warren.linux.netfilter.NftConstants.NFT_NAT_DNAT;
import static warren.linux.netfilter.NftConstants.NFT_NG_RANDOM;
import static warren.linux.netfilter.NftConstants.NFT_PAYLOAD_NETWORK_HEADER;
import static warren.linux.netfilter.NftConstants.NFT_REG_1;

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
                                    NFTA_RULE_EXPRESSIONS,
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
                                NFTA_IMMEDIATE_DATA,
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
        expression.nested(attribute, it -> it.bytes(NFTA_DATA_VALUE, bytes));
    }

    private static void expression(PayloadWriter rule, String name, Consumer<PayloadWriter> data) {
        rule.nested(
                NFTA_LIST_ELEM, it -> it.string(NFTA_EXPR_NAME, name).nested(NFTA_EXPR_DATA, data));
    }
}
