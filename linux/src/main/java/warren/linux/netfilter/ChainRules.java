// SPDX-License-Identifier: Apache-2.0
package warren.linux.netfilter;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.linux.netlink.AttributeReader;
import warren.linux.netlink.NetlinkMessage;
import warren.linux.netlink.PayloadWriter;

/// Reads what the rules of one chain do.
record ChainRules(Nftables nftables, NftChain chain) {
    // Numbers of `include/uapi/linux/netfilter.h` and `nf_tables.h`.
    static final int NFT_MSG_NEWCHAIN = 3;
    private static final int NFTA_CHAIN_POLICY = 5;
    private static final int NFTA_RULE_TABLE = 1;
    static final int NFTA_EXPR_DATA = 2;
    static final int NFTA_IMMEDIATE_DATA = 2;
    private static final int NFTA_DATA_VERDICT = 2;
    private static final int NFTA_VERDICT_CHAIN = 2;
    private static final byte NF_ACCEPT = 1;

    boolean acceptsAllAfter(int leadingRules) throws IOException {
        PayloadWriter query =
                head().string(NftChain.NFTA_CHAIN_TABLE, chain.table())
                        .string(NftChain.NFTA_CHAIN_NAME, chain.name());
        byte[] policy =
                nftables.ask(
                                "nftables chain " + chain.name(),
                                Nftables.NFT_MSG_GETCHAIN,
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
                TableFingerprint.list(
                        Nftables.values(rules.getFirst()), TableFingerprint.NFTA_RULE_EXPRESSIONS);
        while (expressions.next()) {
            AttributeReader expression = expressions.nested();
            String name =
                    expression.seek(TableFingerprint.NFTA_EXPR_NAME) ? expression.string() : "";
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
                TableFingerprint.NFT_MSG_GETRULE,
                head().string(NFTA_RULE_TABLE, chain.table())
                        .string(TableFingerprint.NFTA_RULE_CHAIN, chain.name()));
    }

    private PayloadWriter head() {
        return PayloadWriter.netfilter(chain.familyNumber());
    }
}
