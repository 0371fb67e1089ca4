// SPDX-License-Identifier: Apache-2.0
package warren.linux.netfilter;

import static java.nio.charset.StandardCharsets.UTF_8;
import static warren.linux.netfilter.NftConstants.NFPROTO_INET;
import static warren.linux.netfilter.NftConstants.NFTA_EXPR_NAME;
import static warren.linux.netfilter.NftConstants.NFTA_RULE_CHAIN;
import static warren.linux.netfilter.NftConstants.NFTA_RULE_EXPRESSIONS;
import static warren.linux.netfilter.NftConstants.NFTA_SET_ELEM_LIST_ELEMENTS;
import static warren.linux.netfilter.NftConstants.NFTA_SET_ELEM_LIST_SET;
import static warren.linux.netfilter.NftConstants.NFTA_SET_NAME;
import static warren.linux.netfilter.NftConstants.NFTA_SET_TIMEOUT;
import static warren.linux.netfilter.NftConstants.NFTA_TABLE_NAME;
import static warren.linux.netfilter.NftConstants.NFT_MSG_GETCHAIN;
import static warren.linux.netfilter.NftConstants.NFT_MSG_GETRULE;
import static warren.linux.netfilter.NftConstants.NFT_MSG_GETSET;
import static warren.linux.netfilter.NftConstants.NFT_MSG_GETSETELEM;
import static warren.linux.netfilter.NftConstants.NFT_MSG_GETTABLE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import warren.linux.netlink.AttributeReader;
import warren.linux.netlink.PayloadReader;
import warren.linux.netlink.PayloadWriter;

/// Hashes what affects packet handling in one `inet` table: its flags, chains, rules and set
/// elements, but not the values of counters or elements that expire. Single use.
final class TableFingerprint {
    private static final byte[] COUNTER = "counter\0".getBytes(UTF_8);
    private static final byte[] EMPTY = {};

    private final Nftables nftables;
    private final byte[] table;
    private final MessageDigest digest;

    TableFingerprint(Nftables nftables, String table) {
        this.nftables = nftables;
        this.table = (table + '\0').getBytes(UTF_8);
        try {
            this.digest = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    String compute() throws IOException {
        List<Map<Integer, byte[]>> tables = dump(NFT_MSG_GETTABLE, query());
        if (tables.isEmpty()) {
            return "";
        }
        tables.getFirst().values().forEach(digest::update);
        dump(NFT_MSG_GETCHAIN, query()).forEach(chain -> chain.values().forEach(digest::update));
        nftables.scan(NFT_MSG_GETRULE, query(), rule -> addRule(Nftables.values(rule)));
        for (Map<Integer, byte[]> set : dump(NFT_MSG_GETSET, query())) {
            if (!set.containsKey(NFTA_SET_TIMEOUT)) {
                addSet(set.getOrDefault(NFTA_SET_NAME, EMPTY));
            }
        }
        return HexFormat.of().formatHex(digest.digest());
    }

    boolean hasRules() throws IOException {
        return !dump(NFT_MSG_GETRULE, query()).isEmpty();
    }

    private void addRule(Map<Integer, byte[]> rule) {
        digest.update(rule.getOrDefault(NFTA_RULE_CHAIN, EMPTY));
        for (AttributeReader each = list(rule, NFTA_RULE_EXPRESSIONS); each.next(); ) {
            if (!Arrays.equals(Nftables.values(each.nested()).get(NFTA_EXPR_NAME), COUNTER)) {
                digest.update(each.bytes());
            }
        }
    }

    /// A hash set changes its order when the kernel resizes it, and may then repeat elements.
    private void addSet(byte[] name) throws IOException {
        Set<ByteBuffer> elements = new TreeSet<>();
        for (var part : dump(NFT_MSG_GETSETELEM, query().bytes(NFTA_SET_ELEM_LIST_SET, name))) {
            for (AttributeReader each = list(part, NFTA_SET_ELEM_LIST_ELEMENTS); each.next(); ) {
                elements.add(ByteBuffer.wrap(each.bytes()));
            }
        }
        digest.update(name);
        elements.forEach(digest::update);
    }

    static AttributeReader list(Map<Integer, byte[]> attributes, int type) {
        return PayloadReader.of(attributes.getOrDefault(type, EMPTY)).attributes();
    }

    private PayloadWriter query() {
        return PayloadWriter.netfilter(NFPROTO_INET).bytes(NFTA_TABLE_NAME, table);
    }

    /// The kernel filters only some kinds of dump by table.
    private List<Map<Integer, byte[]>> dump(int type, PayloadWriter query) throws IOException {
        return nftables.dump(type, query).stream()
                .map(Nftables::values)
                .filter(attributes -> Arrays.equals(attributes.get(NFTA_TABLE_NAME), table))
                .toList();
    }
}
