// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.NodeId;
import warren.cluster.node.WireWriter;

/// The updates to spread: the state or the record of a node has changed. Every datagram with room
/// carries some rumours. Each rumour is sent a limited number of times, the least sent first. The
/// queues hold references to each [MemberEntry], which is encoded only when the rumour is sent. So
/// a newer state replaces an older one, and thousands of rumours cost a few bytes each. Bounded by
/// the number of nodes. Confined to the gossip loop.
final class Rumours {
    /// The value of [MemberEntry#stateSent] and the similar counters if there is nothing to send.
    static final byte IDLE = -1;

    private enum Kind {
        STATE,
        RECORD
    }

    /// The waiting rumours: queue `i` holds the rumours that were sent `i` times. A rumour that was
    /// restarted or dropped may remain in its old queue. It is skipped there, because the counter
    /// in its [MemberEntry] does not match the queue's index.
    private final List<Deque<MemberEntry>> states = new ArrayList<>();

    private final List<Deque<MemberEntry>> records = new ArrayList<>();
    private int waiting;

    /// The nodes whose names changed, the next to send first. Not counted in [#size]: names do not
    /// count towards a rumour storm.
    private final Deque<MemberEntry> names = new ArrayDeque<>();

    /// The roll call to pass on; null if there is none.
    private byte @Nullable [] call;

    private int callSent;

    void spreadState(MemberEntry about) {
        waiting += about.stateSent == IDLE ? 1 : 0;
        about.stateSent = 0;
        queue(states, 0).addFirst(about);
    }

    /// Spreads a node's record, together with its state.
    void spreadRecord(MemberEntry about) {
        waiting += about.recordSent == IDLE ? 1 : 0;
        about.recordSent = 0;
        queue(records, 0).addFirst(about);
        if (about.stateSent != IDLE) {
            about.stateSent = IDLE; // the record's update contains the state
            waiting--;
        }
    }

    /// Queues a rumour that announces the versions of a node's name pages.
    void spreadNames(MemberEntry about) {
        if (about.namesSent == IDLE) {
            names.addFirst(about);
        }
        about.namesSent = 0;
    }

    void spreadCall(byte[] update) {
        waiting += call == null ? 1 : 0;
        call = update;
        callSent = 0;
    }

    void drop(MemberEntry about) {
        waiting -= about.stateSent == IDLE ? 0 : 1;
        waiting -= about.recordSent == IDLE ? 0 : 1;
        about.stateSent = IDLE;
        about.recordSent = IDLE;
        if (about.namesSent != IDLE) {
            about.namesSent = IDLE;
            names.remove(about);
        }
    }

    boolean isEmpty() {
        return waiting == 0 && names.isEmpty();
    }

    int size() {
        return waiting;
    }

    /// Writes updates that together fit into `room`, and counts them as sent once more. States go
    /// first: they are short and urgent.
    ///
    /// @param nodes the size of the cluster: repetitions grow with its logarithm
    void take(WireWriter out, int room, int nodes, NodeId self) {
        int end = out.length() + room;
        int limit = limit(nodes);
        if (waiting > 0) {
            takeUpdates(out, end, limit, self);
        }
        takeNames(out, end, limit);
    }

    /// Sends the pending name offers round-robin.
    private void takeNames(WireWriter out, int end, int limit) {
        for (int left = names.size(); left > 0; left--) {
            MemberEntry entry = names.getFirst();
            byte[] offer = GossipUpdate.offer(entry);
            if (out.length() + offer.length > end) {
                return;
            }
            out.put(offer);
            names.removeFirst();
            entry.namesSent = entry.namesSent + 1 >= limit ? IDLE : (byte) (entry.namesSent + 1);
            if (entry.namesSent != IDLE) {
                names.addLast(entry);
            }
        }
    }

    private void takeUpdates(WireWriter out, int end, int limit, NodeId self) {
        byte[] calling = call;
        if (calling != null && out.length() + calling.length <= end) {
            out.put(calling);
            if (++callSent >= limit) {
                call = null;
                waiting--;
            }
        }
        take(Kind.STATE, out, end, limit, self);
        take(Kind.RECORD, out, end, limit, self);
        if (waiting == 0) {
            states.clear();
            records.clear();
        }
    }

    /// How many times each rumour is sent. The limit is lower during a rumour storm: anti-entropy
    /// repairs the few updates that a node then misses.
    private int limit(int nodes) {
        int steps = (int) Math.ceil(Math.log10(Math.max(10, nodes)));
        return waiting > GossipLayout.STORM
                ? GossipLayout.STORM_RETRANSMIT
                : Math.max(GossipLayout.RETRANSMIT_MIN, GossipLayout.RETRANSMIT * steps);
    }

    private void take(Kind kind, WireWriter out, int end, int limit, NodeId self) {
        List<Deque<MemberEntry>> queues = kind == Kind.STATE ? states : records;
        List<MemberEntry> sent = new ArrayList<>();
        for (int count = 0; count < queues.size(); count++) {
            Deque<MemberEntry> queue = queues.get(count);
            while (!queue.isEmpty()) {
                MemberEntry entry = queue.getFirst();
                if (sent(kind, entry) == count) {
                    if (!write(kind, entry, self, out, end)) {
                        break;
                    }
                    sent.add(entry);
                    count(kind, entry, count + 1 >= limit ? IDLE : count + 1);
                }
                queue.removeFirst();
            }
            if (queue.isEmpty() && waiting > GossipLayout.STORM) {
                queues.set(count, new ArrayDeque<>()); // a deque never shrinks
            }
        }
        for (MemberEntry entry : sent) {
            int count = sent(kind, entry);
            if (count != IDLE) {
                queue(queues, count).addLast(entry);
            }
        }
    }

    /// @return false if the update does not fit
    private static boolean write(
            Kind kind, MemberEntry entry, NodeId self, WireWriter out, int end) {
        switch (kind) {
            case STATE -> {
                GossipUpdate.State update = GossipUpdate.stateOf(entry, self);
                if (out.length() + GossipUpdate.length(update) > end) {
                    return false;
                }
                GossipUpdate.write(out, update);
            }
            case RECORD -> {
                byte[] update = GossipUpdate.node(entry);
                if (out.length() + update.length > end) {
                    return false;
                }
                out.put(update);
            }
        }
        return true;
    }

    private static int sent(Kind kind, MemberEntry entry) {
        return switch (kind) {
            case STATE -> entry.stateSent;
            case RECORD -> entry.recordSent;
        };
    }

    private void count(Kind kind, MemberEntry entry, int count) {
        waiting -= count == IDLE ? 1 : 0;
        switch (kind) {
            case STATE -> entry.stateSent = (byte) count;
            case RECORD -> entry.recordSent = (byte) count;
        }
    }

    private static Deque<MemberEntry> queue(List<Deque<MemberEntry>> queues, int count) {
        while (queues.size() <= count) {
            queues.add(new ArrayDeque<>());
        }
        return queues.get(count);
    }
}
