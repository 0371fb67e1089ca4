// SPDX-License-Identifier: Apache-2.0
package warren.linux.netfilter;

import static warren.linux.netfilter.NftConstants.NFNL_MSG_BATCH_BEGIN;
import static warren.linux.netfilter.NftConstants.NFNL_MSG_BATCH_END;
import static warren.linux.netfilter.NftConstants.NFNL_SUBSYS_NFTABLES;
import static warren.linux.netfilter.NftConstants.NFPROTO_INET;
import static warren.linux.netfilter.NftConstants.NFPROTO_UNSPEC;
import static warren.linux.netfilter.NftConstants.NFTA_COUNTER_PACKETS;
import static warren.linux.netfilter.NftConstants.NFTA_DATA_VALUE;
import static warren.linux.netfilter.NftConstants.NFTA_GEN_ID;
import static warren.linux.netfilter.NftConstants.NFTA_OBJ_DATA;
import static warren.linux.netfilter.NftConstants.NFTA_OBJ_NAME;
import static warren.linux.netfilter.NftConstants.NFTA_OBJ_TABLE;
import static warren.linux.netfilter.NftConstants.NFTA_OBJ_TYPE;
import static warren.linux.netfilter.NftConstants.NFTA_RULE_CHAIN;
import static warren.linux.netfilter.NftConstants.NFTA_SET_ELEM_KEY;
import static warren.linux.netfilter.NftConstants.NFTA_SET_ELEM_LIST_ELEMENTS;
import static warren.linux.netfilter.NftConstants.NFTA_SET_ELEM_LIST_SET;
import static warren.linux.netfilter.NftConstants.NFTA_TABLE_NAME;
import static warren.linux.netfilter.NftConstants.NFT_MSG_DELRULE;
import static warren.linux.netfilter.NftConstants.NFT_MSG_GETCHAIN;
import static warren.linux.netfilter.NftConstants.NFT_MSG_GETFLOWTABLE;
import static warren.linux.netfilter.NftConstants.NFT_MSG_GETGEN;
import static warren.linux.netfilter.NftConstants.NFT_MSG_GETOBJ;
import static warren.linux.netfilter.NftConstants.NFT_MSG_GETRULE;
import static warren.linux.netfilter.NftConstants.NFT_MSG_GETSETELEM;
import static warren.linux.netfilter.NftConstants.NFT_MSG_NEWGEN;
import static warren.linux.netfilter.NftConstants.NFT_MSG_NEWOBJ;
import static warren.linux.netfilter.NftConstants.NFT_MSG_NEWRULE;
import static warren.linux.netfilter.NftConstants.NFT_OBJECT_COUNTER;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import warren.linux.errno.Errno;
import warren.linux.errno.ErrnoException;
import warren.linux.libc.Outcome;
import warren.linux.libc.ProcessCalls;
import warren.linux.netlink.AttributeReader;
import warren.linux.netlink.NetlinkConstants;
import warren.linux.netlink.NetlinkException;
import warren.linux.netlink.NetlinkMessage;
import warren.linux.netlink.NetlinkRequest;
import warren.linux.netlink.NetlinkSocket;
import warren.linux.netlink.PayloadReader;
import warren.linux.netlink.PayloadWriter;

/// Accesses nftables in a network namespace, without the program `nft`. Thread-safe.
public final class Nftables implements AutoCloseable {
    private final NetlinkSocket socket;

    private Nftables(NetlinkSocket socket) {
        this.socket = socket;
    }

    /// Uses the calling thread's namespace.
    public static Nftables open() throws IOException {
        return new Nftables(NetlinkSocket.open(NetlinkConstants.NETLINK_NETFILTER));
    }

    /// The number of transactions so far. Each one that changes anything, from any process, adds
    /// one.
    ///
    /// @throws NetlinkException if the kernel has no nftables
    public int generation() throws IOException {
        byte[] id =
                ask(
                                "nftables generation",
                                NFT_MSG_GETGEN,
                                NFT_MSG_NEWGEN,
                                PayloadWriter.netfilter(NFPROTO_UNSPEC))
                        .get(NFTA_GEN_ID);
        return number("nftables generation", id, Integer.BYTES).getInt();
    }

    /// The packets counted by the named counter of a table of family `inet`.
    ///
    /// @throws NetlinkException if there is no such counter
    public long packets(String table, String counter) throws IOException {
        String operation = "nftables counter " + counter;
        PayloadWriter query =
                PayloadWriter.netfilter(NFPROTO_INET)
                        .string(NFTA_OBJ_TABLE, table)
                        .string(NFTA_OBJ_NAME, counter)
                        .bytes(NFTA_OBJ_TYPE, new byte[] {0, 0, 0, NFT_OBJECT_COUNTER});
        byte[] data = ask(operation, NFT_MSG_GETOBJ, NFT_MSG_NEWOBJ, query).get(NFTA_OBJ_DATA);
        byte[] packets =
                data == null
                        ? null
                        : values(PayloadReader.of(data).attributes()).get(NFTA_COUNTER_PACKETS);
        return number(operation, packets, Long.BYTES).getLong();
    }

    /// The keys in a set of an `inet` table, in network byte order.
    public List<byte[]> keys(String table, String set) throws IOException {
        PayloadWriter query =
                PayloadWriter.netfilter(NFPROTO_INET)
                        .string(NFTA_TABLE_NAME, table)
                        .string(NFTA_SET_ELEM_LIST_SET, set);
        List<byte[]> keys = new ArrayList<>();
        for (NetlinkMessage part : dump(NFT_MSG_GETSETELEM, query)) {
            AttributeReader elements =
                    TableFingerprint.list(values(part), NFTA_SET_ELEM_LIST_ELEMENTS);
            while (elements.next()) {
                byte[] key =
                        values(TableFingerprint.list(values(elements.nested()), NFTA_SET_ELEM_KEY))
                                .get(NFTA_DATA_VALUE);
                if (key != null) {
                    keys.add(key);
                }
            }
        }
        return keys;
    }

    /// Whether any table has a flowtable.
    public boolean hasFlowtable() throws IOException {
        return !dump(NFT_MSG_GETFLOWTABLE, PayloadWriter.netfilter(NFPROTO_UNSPEC)).isEmpty();
    }

    /// The chains of all tables that see IP packets.
    public List<NftChain> chains() throws IOException {
        return chains(Set.of("filter"));
    }

    /// The base chains at a hook.
    ///
    /// @param types of `filter`, `nat` and `route`
    public List<NftChain> chainsAt(String hook, Set<String> types) throws IOException {
        return chains(types).stream().filter(it -> hook.equals(it.filterHook())).toList();
    }

    private List<NftChain> chains(Set<String> types) throws IOException {
        return dump(NFT_MSG_GETCHAIN, PayloadWriter.netfilter(NFPROTO_UNSPEC)).stream()
                .map(message -> NftChain.decode(message.payload(), types))
                .filter(Objects::nonNull)
                .toList();
    }

    /// Whether a base chain has no rules and the policy `accept`.
    public boolean acceptsAll(NftChain chain) throws IOException {
        return new ChainRules(this, chain).acceptsAllAfter(0);
    }

    /// Whether a base chain has at most one rule, and the policy `accept`.
    public boolean acceptsAllAfterFirstRule(NftChain chain) throws IOException {
        return new ChainRules(this, chain).acceptsAllAfter(1);
    }

    /// The chain to which the first rule sends every packet; null if it does anything else.
    public @Nullable String firstJump(NftChain chain) throws IOException {
        return new ChainRules(this, chain).firstJump();
    }

    /// A hash that stays the same until an `inet` table is changed or replaced; empty if there is
    /// no such table. It takes several requests: compare [#generation] before and after.
    public String fingerprint(String table) throws IOException {
        return new TableFingerprint(this, table).compute();
    }

    /// Whether an `inet` table exists and has not been flushed.
    public boolean hasRules(String table) throws IOException {
        return new TableFingerprint(this, table).hasRules();
    }

    /// Whether a chain of an `inet` table exists and has not been flushed.
    public boolean hasRules(String table, String chain) throws IOException {
        return !dump(NFT_MSG_GETRULE, inChain(table, chain)).isEmpty();
    }

    /// Waits until the packets that the kernel is handling have left netfilter, so that all later
    /// packets see the current rules at every hook. Takes a few milliseconds.
    ///
    /// @throws ErrnoException on a kernel that was booted with `nohz_full`
    public static void awaitPacketsInFlight() throws ErrnoException {
        Outcome.check(ProcessCalls.membarrier(), "membarrier");
    }

    /// Replaces the rules of a `nat` chain of an `inet` table, in one transaction.
    public void replaceRules(String table, String chain, List<RandomDnat> translations)
            throws IOException {
        String operation = "replace the rules of " + chain;
        // The header names the subsystem, in network byte order.
        PayloadWriter header =
                new PayloadWriter().field16(0).field8(0).field8(NFNL_SUBSYS_NFTABLES);
        List<NetlinkRequest> batch = new ArrayList<>();
        batch.add(new NetlinkRequest(operation, NFNL_MSG_BATCH_BEGIN, 0, header));
        batch.add(new NetlinkRequest(operation, type(NFT_MSG_DELRULE), 0, inChain(table, chain)));
        for (RandomDnat translation : translations) {
            for (PayloadWriter rule : translation.rules(table, chain)) {
                batch.add(
                        new NetlinkRequest(
                                operation,
                                type(NFT_MSG_NEWRULE),
                                NetlinkConstants.NLM_F_CREATE | NetlinkConstants.NLM_F_APPEND,
                                rule));
            }
        }
        // The kernel reports errors in order, so the last request's acknowledgement covers all.
        NetlinkRequest last = batch.removeLast();
        batch.add(
                new NetlinkRequest(
                        operation,
                        last.type(),
                        last.flags() | NetlinkConstants.NLM_F_ACK,
                        last.payload()));
        batch.add(new NetlinkRequest(operation, NFNL_MSG_BATCH_END, 0, header));
        socket.executeAll(operation, batch);
    }

    /// The start of a request about the rules of a chain.
    static PayloadWriter inChain(String table, String chain) {
        return PayloadWriter.netfilter(NFPROTO_INET)
                .string(NFTA_TABLE_NAME, table)
                .string(NFTA_RULE_CHAIN, chain);
    }

    /// Like [#dump], but holds only one message at a time.
    void scan(int message, PayloadWriter query, Consumer<NetlinkMessage> receiver)
            throws IOException {
        socket.scan(new NetlinkRequest("list nftables", type(message), 0, query), receiver);
    }

    List<NetlinkMessage> dump(int message, PayloadWriter query) throws IOException {
        return socket.dump(new NetlinkRequest("list nftables", type(message), 0, query));
    }

    /// The attributes of the response, by type.
    Map<Integer, byte[]> ask(
            String operation, int requestType, int responseType, PayloadWriter query)
            throws IOException {
        for (NetlinkMessage message :
                socket.ask(new NetlinkRequest(operation, type(requestType), 0, query))) {
            if (message.type() == type(responseType)) {
                return values(message);
            }
        }
        throw new NetlinkException(operation, Errno.EPROTO, "no answer");
    }

    private static int type(int message) {
        return NFNL_SUBSYS_NFTABLES << 8 | message;
    }

    static Map<Integer, byte[]> values(NetlinkMessage message) {
        PayloadReader in = message.payload();
        in.skip(4);
        return values(in.attributes());
    }

    static Map<Integer, byte[]> values(AttributeReader attributes) {
        Map<Integer, byte[]> values = new TreeMap<>();
        while (attributes.next()) {
            values.put(attributes.type(), attributes.bytes());
        }
        return values;
    }

    /// nftables sends numbers in network byte order.
    private static ByteBuffer number(String operation, byte @Nullable [] value, int size)
            throws NetlinkException {
        if (value == null || value.length != size) {
            throw new NetlinkException(operation, Errno.EPROTO, "answer without a number");
        }
        return ByteBuffer.wrap(value);
    }

    @Override
    public void close() {
        socket.close();
    }
}
