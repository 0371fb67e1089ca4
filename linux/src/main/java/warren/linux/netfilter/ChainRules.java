// SPDX-License-Identifier: Apache-2.0
package warren.linux.netfilter;

import static warren.linux.netfilter.NftConstants.NFTA_CHAIN_NAME;
import static warren.linux.netfilter.NftConstants.NFTA_CHAIN_POLICY;
import static warren.linux.netfilter.NftConstants.NFTA_CHAIN_TABLE;
import static warren.linux.netfilter.NftConstants.NFTA_DATA_VERDICT;
import static warren.linux.netfilter.NftConstants.NFTA_EXPR_DATA;
import static warren.linux.netfilter.NftConstants.NFTA_EXPR_NAME;
import static warren.linux.netfilter.NftConstants.NFTA_IMMEDIATE_DATA;
import static warren.linux.netfilter.NftConstants.NFTA_RULE_CHAIN;
import static warren.linux.netfilter.NftConstants.NFTA_RULE_EXPRESSIONS;
import static warren.linux.netfilter.NftConstants.NFTA_RULE_TABLE;
import static warren.linux.netfilter.NftConstants.NFTA_VERDICT_CHAIN;
import static warren.linux.netfilter.NftConstants.NFT_MSG_GETCHAIN;
import static warren.linux.netfilter.NftConstants.NFT_MSG_GETRULE;
import static warren.linux.netfilter.NftConstants.NFT_MSG_NEWCHAIN;
import static warren.linux.netfilter.NftConstants.NF_ACCEPT;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.linux.netlink.AttributeReader;
import warren.linux.netlink.NetlinkMessage;
import warren.linux.netlink.PayloadWriter;

/// Reads what the rules of one chain do.
record ChainRules(Nftables nftables, NftChain chain) {
    boolean acceptsAllAfter(int leadingRules) throws IOException {
        PayloadWriter query =
                head().string(NFTA_CHAIN_TABLE, chain.table())
                        .string(NFTA_CHAIN_NAME, chain.name());
        byte[] policy =
                nftables.ask(
                                "nftables chain " + chain.name(),
                                NFT_MSG_GETCHAIN,
                                NFT_MSG_NEWCHAIN,
                                query)
                        .get(NFTA_CHAIN_POLICY);
        return Arrays.equals(policy, new byte[] {0, 0, 0, NF_ACCEPT})
                && rules().size() <= leadingRules;
    }

    @Nullable String firstJump() throws IOException {
        List<NetlinkMessage> rules = rules();
        if (rules.isEmpty()) {
            return null;
        }
        AttributeReader expressions =
                TableFingerprint.list(Nftables.values(rules.getFirst()), NFTA_RULE_EXPRESSIONS);
        while (expressions.next()) {
            AttributeReader expression = expressions.nested();
            String name = expression.seek(NFTA_EXPR_NAME) ? expression.string() : "";
            if (!name.equals("counter")) {
                return name.equals("immediate") ? target(expression) : null;
            }
        }
        return null;
    }

    private static @Nullable String target(AttributeReader expression) {
        AttributeReader level = expression;
        for (int type : List.of(NFTA_EXPR_DATA, NFTA_IMMEDIATE_DATA, NFTA_DATA_VERDICT)) {
            if (!level.seek(type)) {
                return null;
            }
            level = level.nested();
        }
        return level.seek(NFTA_VERDICT_CHAIN) ? level.string() : null;
    }

    private List<NetlinkMessage> rules() throws IOException {
        return nftables.dump(
                NFT_MSG_GETRULE,
                head().string(NFTA_RULE_TABLE, chain.table())
                        .string(NFTA_RULE_CHAIN, chain.name()));
    }

    private PayloadWriter head() {
        return PayloadWriter.netfilter(chain.familyNumber());
    }
}
