// SPDX-License-Identifier: Apache-2.0
package warren.linux.ruleset;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import warren.linux.netlink.AttributeReader;
import warren.linux.netlink.NetlinkConstants;
import warren.linux.netlink.NetlinkMessage;
import warren.linux.netlink.NetlinkRequest;
import warren.linux.netlink.NetlinkSocket;
import warren.linux.netlink.PayloadReader;
import warren.linux.netlink.PayloadWriter;
import warren.linux.route.Rtnetlink;

/// Reads the rules of nftables in the calling thread's network namespace. It reads only the chains
/// that the caller asks for and the sets that they use, and each of them once. Confined to one
/// thread.
public final class RulesetReader implements AutoCloseable {
    /// How many rules one reader reads, so that a blocklist cannot stall its caller. The rest of a
    /// chain becomes [FilterRule#UNREADABLE].
    public static final int MAX_RULES = 10_000;

    /// The same for the elements of sets, where a range counts twice.
    public static final int MAX_ELEMENTS = 20_000;

    /// A chain or set of this size is read even after the limits are reached.
    private static final int SMALL = 64;

    // Numbers of `include/uapi/linux/netfilter/nfnetlink.h` and `nf_tables.h`.
    private static final int NFNL_SUBSYS_NFTABLES = 10;
    private static final int NFT_MSG_GETCHAIN = 4;
    private static final int NFT_MSG_GETRULE = 7;
    private static final int NFT_MSG_GETSET = 10;
    private static final int NFT_MSG_GETSETELEM = 13;
    private static final int NFTA_RULE_EXPRESSIONS = 4;
    private static final int NFTA_SET_FLAGS = 3;
    private static final int NFTA_SET_KEY_LEN = 5;
    private static final int NFTA_SET_ELEM_LIST_ELEMENTS = 3;
    private static final int NFT_SET_INTERVAL = 0x4;
    private static final int NFT_SET_TIMEOUT = 0x10;
    private static final int NFT_SET_EVAL = 0x20;

    /// A chain or a set.
    private record Name(int family, String table, String name) {
        /// Requests for rules, sets and elements all use these two attributes.
        NetlinkRequest request(int message) {
            return RulesetReader.request(
                    message, PayloadWriter.netfilter(family).string(1, table).string(2, name));
        }
    }

    /// Ends a dump that has reached its limit.
    private static final class LimitReached extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    private final Map<Name, List<FilterRule>> chains = new HashMap<>();
    private final Map<Name, SetContent> sets = new HashMap<>();
    private NetlinkSocket socket = NetlinkSocket.open(NetlinkConstants.NETLINK_NETFILTER);
    private @Nullable Map<Integer, String> links;
    private int rulesLeft = MAX_RULES;
    private int elementsLeft = MAX_ELEMENTS;

    private RulesetReader() throws IOException {}

    public static RulesetReader open() throws IOException {
        return new RulesetReader();
    }

    public List<BaseChain> baseChains() throws IOException {
        List<BaseChain> all = new ArrayList<>();
        for (NetlinkMessage message :
                socket.dump(request(NFT_MSG_GETCHAIN, PayloadWriter.netfilter(0)))) {
            BaseChain chain = BaseChain.decode(message.payload().field8(), attributes(message));
            if (chain != null) {
                all.add(chain);
            }
        }
        return all;
    }

    /// The rules of a chain in the same table as `base`.
    public List<FilterRule> rules(BaseChain base, String chain) throws IOException {
        Name name = new Name(base.familyNumber(), base.table(), chain);
        List<FilterRule> rules = chains.get(name);
        if (rules == null) {
            rules = readRules(name, base.family().equals("ip6"));
            chains.put(name, rules);
        }
        return rules;
    }

    private List<FilterRule> readRules(Name chain, boolean ipv6) throws IOException {
        List<AttributeReader> encoded = new ArrayList<>();
        boolean complete =
                scan(
                        chain.request(NFT_MSG_GETRULE),
                        rule -> add(encoded, rule.list(NFTA_RULE_EXPRESSIONS), rulesLeft));
        rulesLeft -= encoded.size();
        RuleDecoder.Context context =
                new RuleDecoder.Context() {
                    @Override
                    public SetContent set(String name) throws IOException {
                        return content(new Name(chain.family, chain.table, name));
                    }

                    @Override
                    public Map<Integer, String> links() throws IOException {
                        return linkNames();
                    }
                };
        List<FilterRule> rules = new ArrayList<>();
        for (AttributeReader expressions : encoded) {
            rules.addAll(RuleDecoder.decode(expressions, ipv6, context));
        }
        if (!complete) {
            rules.add(FilterRule.UNREADABLE);
        }
        return rules;
    }

    private SetContent content(Name set) throws IOException {
        SetContent content = sets.get(set);
        if (content == null) {
            content = readSet(set);
            sets.put(set, content);
        }
        return content;
    }

    private SetContent readSet(Name name) throws IOException {
        List<NetlinkMessage> answer = socket.ask(name.request(NFT_MSG_GETSET));
        Attributes set = answer.isEmpty() ? null : attributes(answer.getFirst());
        if (set == null || set.hasFlag(NFTA_SET_FLAGS, NFT_SET_TIMEOUT | NFT_SET_EVAL)) {
            return SetContent.UNKNOWN;
        }
        List<SetContent.Element> elements = new ArrayList<>();
        boolean complete =
                scan(name.request(NFT_MSG_GETSETELEM), part -> addElements(part, elements));
        elementsLeft -= elements.size();
        int keyBytes = Math.max(0, set.number(NFTA_SET_KEY_LEN));
        return complete
                ? SetContent.of(elements, keyBytes, set.hasFlag(NFTA_SET_FLAGS, NFT_SET_INTERVAL))
                : SetContent.UNKNOWN;
    }

    private void addElements(Attributes part, List<SetContent.Element> elements) {
        for (AttributeReader each = part.list(NFTA_SET_ELEM_LIST_ELEMENTS); each.next(); ) {
            add(elements, SetContent.Element.decode(new Attributes(each.nested())), elementsLeft);
        }
    }

    private static <T> void add(List<T> list, T item, int limit) {
        if (list.size() >= Math.max(SMALL, limit)) {
            throw new LimitReached();
        }
        list.add(item);
    }

    /// Returns false if the receiver has reached its limit.
    private boolean scan(NetlinkRequest request, Consumer<Attributes> receiver) throws IOException {
        try {
            socket.scan(request, message -> receiver.accept(attributes(message)));
            return true;
        } catch (LimitReached _) { // only closing the socket cancels a dump
            NetlinkSocket next = NetlinkSocket.open(NetlinkConstants.NETLINK_NETFILTER);
            socket.close();
            socket = next;
            return false;
        }
    }

    private Map<Integer, String> linkNames() throws IOException {
        if (links == null) {
            Map<Integer, String> names = new HashMap<>();
            try (Rtnetlink rtnetlink = Rtnetlink.open()) {
                rtnetlink.links().forEach(link -> names.put(link.index(), link.name()));
            }
            links = names;
        }
        return links;
    }

    private static NetlinkRequest request(int message, PayloadWriter query) {
        return new NetlinkRequest("list nftables", NFNL_SUBSYS_NFTABLES << 8 | message, 0, query);
    }

    private static Attributes attributes(NetlinkMessage message) {
        PayloadReader in = message.payload();
        in.skip(4);
        return new Attributes(in.attributes());
    }

    @Override
    public void close() {
        socket.close();
    }
}
