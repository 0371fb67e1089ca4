// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import java.util.List;
import java.util.function.BooleanSupplier;
import warren.cluster.gossip.Gossip.Outbox;
import warren.cluster.node.ClusterId;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.WireWriter;

/// Sends datagrams and fills the room left in them with rumours. Confined to the gossip loop.
record GossipSender(
        ClusterId cluster,
        GossipSeal seal,
        Roster roster,
        Rumours rumours,
        MemberEntry self,
        Outbox outbox) {
    static final int ROOM =
            Gossip.MAX_DATAGRAM - GossipLayout.HEADER_LENGTH - GossipLayout.MAC_LENGTH;

    /// Sends a datagram with only this body, which is at most [#ROOM] long.
    void send(MemberEntry to, int type, int number, WireWriter body) {
        byte[] datagram = seal.seal(to, self, type, number, body);
        outbox.send(to.id, NodeAddress.of(cluster, to.id), datagram);
    }

    /// Sends a datagram with updates appended to `body`. A receiver that is suspect, dead or
    /// forgotten here gets our view of its state, so that it can refute. Rumours are appended
    /// unless the receiver is dead or has gone silent, which would waste their limited
    /// retransmissions.
    void sendWithUpdates(MemberEntry to, int type, int number, WireWriter body) {
        addView(to, body);
        if (to.isPresent() && !to.hasGoneSilent()) {
            addRumours(body);
        }
        send(to, type, number, body);
    }

    /// Like [#sendWithUpdates], but for replies, whose timing the peer controls. Not every reply
    /// carries rumours: a peer that asks often could use up their retransmissions before other
    /// nodes get them.
    void answer(MemberEntry to, int type, int number, long nowNanos) {
        WireWriter body = new WireWriter(64);
        addView(to, body);
        if (to.link().maySendUpdates(nowNanos)) {
            addRumours(body);
        }
        send(to, type, number, body);
    }

    private void addRumours(WireWriter body) {
        rumours.take(body, ROOM - body.length(), roster.present(), self.id);
    }

    private void addView(MemberEntry to, WireWriter body) {
        if (to.state != MemberState.ALIVE && to.state != MemberState.LEFT) {
            body.put(GossipUpdate.state(to, self.id));
        }
    }

    /// Sends one anti-entropy datagram, unless the receiver's budget is used up.
    void sendSync(MemberEntry to, int type, WireWriter body, long nowNanos) {
        if (to.link().spend(nowNanos)) {
            send(to, type, 0, body);
        }
    }

    /// Sends only updates, in as many datagrams as they need and the receiver's budget allows.
    void sendUpdates(MemberEntry to, List<byte[]> updates, long nowNanos) {
        sendUpdates(to, GossipLayout.GOSSIP, updates, nowNanos);
    }

    /// Sends a list of encoded items as messages of `type`, in as many datagrams as the items need
    /// and the receiver's budget allows.
    void sendUpdates(MemberEntry to, int type, List<byte[]> items, long nowNanos) {
        sendWhile(() -> to.link().spend(nowNanos), to, type, items);
    }

    /// Like [#sendUpdates], within the budget for pushes.
    void push(MemberEntry to, int type, List<byte[]> updates, long nowNanos) {
        sendWhile(() -> to.link().pushes.take(nowNanos), to, type, updates);
    }

    private void sendWhile(BooleanSupplier budget, MemberEntry to, int type, List<byte[]> updates) {
        int done = 0;
        while (done < updates.size() && budget.getAsBoolean()) {
            WireWriter body = new WireWriter();
            while (done < updates.size() && body.length() + updates.get(done).length <= ROOM) {
                body.put(updates.get(done++));
            }
            send(to, type, 0, body);
        }
    }
}
