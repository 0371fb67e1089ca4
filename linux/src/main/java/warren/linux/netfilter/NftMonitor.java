// SPDX-License-Identifier: Apache-2.0
package warren.linux.netfilter;

import static warren.linux.netfilter.NftConstants.NFNLGRP_NFTABLES;
import static warren.linux.netfilter.NftConstants.NFTA_CHAIN_HOOK;
import static warren.linux.netfilter.NftConstants.NFTA_CHAIN_NAME;
import static warren.linux.netfilter.NftConstants.NFTA_GEN_ID;
import static warren.linux.netfilter.NftConstants.NFTA_RULE_CHAIN;
import static warren.linux.netfilter.NftConstants.NFTA_TABLE_NAME;
import static warren.linux.netfilter.NftConstants.NFT_MSG_DELCHAIN;
import static warren.linux.netfilter.NftConstants.NFT_MSG_DELFLOWTABLE;
import static warren.linux.netfilter.NftConstants.NFT_MSG_DELRULE;
import static warren.linux.netfilter.NftConstants.NFT_MSG_DELTABLE;
import static warren.linux.netfilter.NftConstants.NFT_MSG_NEWCHAIN;
import static warren.linux.netfilter.NftConstants.NFT_MSG_NEWFLOWTABLE;
import static warren.linux.netfilter.NftConstants.NFT_MSG_NEWGEN;
import static warren.linux.netfilter.NftConstants.NFT_MSG_NEWRULE;
import static warren.linux.netfilter.NftConstants.NFT_MSG_NEWTABLE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import warren.linux.errno.Errno;
import warren.linux.errno.ErrnoException;
import warren.linux.netfilter.NftChanges.Extent;
import warren.linux.netlink.NetlinkConstants;
import warren.linux.netlink.NetlinkMessage;
import warren.linux.netlink.NetlinkSocket;

/// Reports where each transaction has changed nftables, in the namespace of the thread that opens
/// the monitor. The events wait in the socket until [#poll]. Not thread-safe.
public final class NftMonitor implements AutoCloseable {
    /// Holds the events for refilling sets with some ten thousand elements.
    private static final int RECEIVE_BUFFER = 1 << 21;

    /// @param generation see [Nftables#generation]; the value after the transaction
    public record Transaction(int generation, NftChanges changes) {}

    private final NetlinkSocket socket;

    // Of the transaction whose last event has not arrived.
    private final Set<NftChanges.Place> places = new HashSet<>();
    private Extent extent = Extent.CONTENT;

    private NftMonitor(NetlinkSocket socket) {
        this.socket = socket;
    }

    public static NftMonitor open() throws IOException {
        var socket = NetlinkSocket.open(NetlinkConstants.NETLINK_NETFILTER);
        try {
            socket.receiveBuffer(RECEIVE_BUFFER);
            socket.join(NFNLGRP_NFTABLES);
            return new NftMonitor(socket);
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    /// The transactions that have ended since the last call, oldest first. Does not block. If
    /// events were lost, whole transactions may be missing, which their generations show.
    public List<Transaction> poll() throws IOException {
        List<Transaction> ended = new ArrayList<>();
        try {
            for (var batch = socket.receiveWaiting();
                    batch != null;
                    batch = socket.receiveWaiting()) {
                batch.messages().forEach(message -> accept(message, ended));
                if (batch.malformed() != null) {
                    extent = Extent.UNKNOWN;
                }
            }
        } catch (ErrnoException e) {
            if (e.errno() != Errno.ENOBUFS) {
                throw e;
            }
            extent = Extent.UNKNOWN;
        }
        return ended;
    }

    private void accept(NetlinkMessage message, List<Transaction> ended) {
        int type = message.type() & 0xff;
        Map<Integer, byte[]> values = Nftables.values(message);
        if (type == NFT_MSG_NEWGEN) {
            byte[] id = values.getOrDefault(NFTA_GEN_ID, new byte[0]);
            if (id.length == Integer.BYTES) {
                ended.add(
                        new Transaction(
                                ByteBuffer.wrap(id).getInt(), new NftChanges(extent, places)));
            }
            places.clear();
            extent = Extent.CONTENT;
            return;
        }
        byte[] chain = null;
        switch (type) {
            case NFT_MSG_NEWCHAIN, NFT_MSG_DELCHAIN -> {
                chain = values.get(NFTA_CHAIN_NAME);
                if (values.containsKey(NFTA_CHAIN_HOOK)) {
                    extent = extent.and(Extent.STRUCTURE);
                }
            }
            case NFT_MSG_NEWRULE, NFT_MSG_DELRULE -> chain = values.get(NFTA_RULE_CHAIN);
            case NFT_MSG_NEWTABLE, NFT_MSG_DELTABLE, NFT_MSG_NEWFLOWTABLE, NFT_MSG_DELFLOWTABLE ->
                    extent = extent.and(Extent.STRUCTURE);
            default -> {}
        }
        places.add(
                new NftChanges.Place(
                        NftChain.FAMILIES.getOrDefault(message.payload().field8(), ""),
                        text(values.get(NFTA_TABLE_NAME)),
                        text(chain)));
    }

    /// Strings end with a NUL.
    private static String text(byte @Nullable [] value) {
        return value == null
                ? ""
                : new String(value, 0, Math.max(0, value.length - 1), StandardCharsets.UTF_8);
    }

    @Override
    public void close() {
        socket.close();
    }
}
