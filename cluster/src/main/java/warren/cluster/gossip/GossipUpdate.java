// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import java.util.ArrayList;
import java.util.List;
import warren.cluster.node.MemberState;
import warren.cluster.node.NamePage;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.WireReader;
import warren.cluster.node.WireWriter;

/// An update about one node, as encoded in a datagram.
///
/// ```
/// 1 | length | node id (10) | state (1) | sequence (varint) | incarnation (varint) | said by (10)
/// 2 | length | node id (10) | state (1) | incarnation (varint) | node record
/// 3 | length | caller (10) | number (4)
/// 4 | length | node id (10) | page (1) | sequence (varint) | page …
/// 5 | length | name page
/// ```
///
/// `said by` is present only if the state is suspect.
///
/// The states are 1 alive, 2 suspect, 3 dead, 4 left and 5 forgotten. A varint has seven bits per
/// byte, least significant first.
sealed interface GossipUpdate {
    /// A claim about a node's state.
    ///
    /// @param sequence the sequence number of the record that the incarnation belongs to
    /// @param by the node that reports the state; for a suspicion, the accuser
    record State(NodeId about, MemberState state, long sequence, int incarnation, NodeId by)
            implements GossipUpdate {}

    /// A claim about a node's state, with its record, which is parsed only if it is newer.
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Node(NodeId about, MemberState state, int incarnation, byte[] record)
            implements GossipUpdate {}

    /// Makes every receiver raise its incarnation, to announce that it is alive.
    record RollCall(NodeId caller, int number) implements GossipUpdate {}

    /// The pages of a node's names that the sender has. A receiver requests those that it lacks.
    record Offer(NodeId about, List<PageNumber> pages) implements GossipUpdate {}

    /// A page and its sequence number.
    record PageNumber(int page, long sequence) {}

    /// A page of names, which is parsed only if it is newer.
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Page(byte[] bytes) implements GossipUpdate {}

    /// The update in which `self` reports a node's state.
    static byte[] state(MemberEntry entry, NodeId self) {
        return state(stateOf(entry, self));
    }

    static byte[] state(State update) {
        WireWriter out = new WireWriter(length(update));
        write(out, update);
        return out.toBytes();
    }

    static State stateOf(MemberEntry entry, NodeId self) {
        Suspicion suspicion = entry.suspicion;
        return new State(
                entry.id,
                entry.state,
                entry.record.sequence(),
                entry.incarnation,
                suspicion == null ? self : suspicion.accuser(self));
    }

    /// How many bytes [#write] needs for the update.
    static int length(State update) {
        return GossipLayout.UPDATE_HEADER_LENGTH + bodyLength(update);
    }

    static void write(WireWriter out, State update) {
        out.u8(GossipLayout.UPDATE_STATE)
                .u16(bodyLength(update))
                .put(update.about)
                .u8(update.state.code())
                .varint(update.sequence)
                .varint(update.incarnation);
        if (update.state == MemberState.SUSPECT) {
            out.put(update.by);
        }
    }

    private static int bodyLength(State update) {
        return NodeId.LENGTH
                + 1
                + WireWriter.varintLength(update.sequence)
                + WireWriter.varintLength(update.incarnation)
                + (update.state == MemberState.SUSPECT ? NodeId.LENGTH : 0);
    }

    static byte[] node(MemberEntry entry) {
        return node(entry.record, entry.state, entry.incarnation);
    }

    static byte[] node(NodeRecord record, MemberState state, int incarnation) {
        WireWriter body =
                new WireWriter(GossipLayout.NODE_OVERHEAD + record.length())
                        .put(record.id())
                        .u8(state.code())
                        .varint(incarnation);
        record.write(body);
        return wrap(GossipLayout.UPDATE_NODE, body);
    }

    static byte[] rollCall(RollCall call) {
        WireWriter body = new WireWriter(16).put(call.caller).u32(call.number);
        return wrap(GossipLayout.UPDATE_ROLL_CALL, body);
    }

    static byte[] offer(MemberEntry entry) {
        WireWriter body = new WireWriter(32).put(entry.id);
        for (NamePage page : entry.names) {
            body.u8(page.number()).varint(page.sequence());
        }
        return wrap(GossipLayout.UPDATE_OFFER, body);
    }

    static byte[] page(NamePage page) {
        return wrap(GossipLayout.UPDATE_PAGE, new WireWriter(0).put(page.toBytes()));
    }

    /// Reads to the end of `in`. Skips kinds and states of later versions; `in` fails if the
    /// lengths do not add up.
    ///
    /// @param from the sender, which counts as the source if the update names none
    static List<GossipUpdate> read(WireReader in, NodeId from) {
        List<GossipUpdate> updates = new ArrayList<>();
        while (in.remaining() > 0) {
            int kind = in.u8();
            WireReader body = in.slice(in.u16());
            switch (kind) {
                case GossipLayout.UPDATE_STATE -> readState(body, from, updates);
                case GossipLayout.UPDATE_NODE -> readNode(body, updates);
                case GossipLayout.UPDATE_ROLL_CALL -> readCall(body, updates);
                case GossipLayout.UPDATE_OFFER -> readOffer(body, updates);
                case GossipLayout.UPDATE_PAGE -> updates.add(new Page(body.take(body.remaining())));
                default -> {
                    // an update kind of a later version
                }
            }
        }
        return in.failed() ? List.of() : updates;
    }

    private static byte[] wrap(int kind, WireWriter body) {
        return new WireWriter(GossipLayout.UPDATE_HEADER_LENGTH + body.length())
                .u8(kind)
                .u16(body.length())
                .put(body)
                .toBytes();
    }

    private static void readState(WireReader in, NodeId from, List<GossipUpdate> updates) {
        NodeId about = in.id();
        MemberState state = MemberState.of(in.u8());
        long sequence = in.varint();
        long incarnation = in.varint();
        NodeId by = state == MemberState.SUSPECT ? in.id() : from;
        boolean valid = in.isDone() && incarnation <= GossipLayout.MAX_INCARNATION;
        if (valid && state != null && state != MemberState.LEFT) {
            updates.add(new State(about, state, sequence, (int) incarnation, by));
        }
    }

    private static void readNode(WireReader in, List<GossipUpdate> updates) {
        NodeId about = in.id();
        MemberState state = MemberState.of(in.u8());
        long incarnation = in.varint();
        byte[] record = in.take(in.remaining());
        boolean valid =
                !in.failed()
                        && incarnation <= GossipLayout.MAX_INCARNATION
                        && record.length <= NodeRecord.MAX_LENGTH;
        if (valid && state != null) {
            updates.add(new Node(about, state, (int) incarnation, record));
        }
    }

    private static void readCall(WireReader in, List<GossipUpdate> updates) {
        NodeId caller = in.id();
        int number = in.u32();
        if (!in.failed()) {
            updates.add(new RollCall(caller, number));
        }
    }

    private static void readOffer(WireReader in, List<GossipUpdate> updates) {
        NodeId about = in.id();
        List<PageNumber> pages = new ArrayList<>();
        while (in.remaining() > 0) {
            pages.add(new PageNumber(in.u8(), in.varint()));
        }
        if (!in.failed() && pages.size() <= NamePage.MAX_PAGES) {
            updates.add(new Offer(about, pages));
        }
    }
}
