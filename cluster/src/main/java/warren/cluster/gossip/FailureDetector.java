// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import warren.cluster.gossip.Gossip.Outbox;
import warren.cluster.node.BoundedMap;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeId;
import warren.cluster.node.WireWriter;
import warren.cluster.policy.WorkerPolicy;

/// The failure detector: probes one peer of the ring each second, first directly and then
/// indirectly, through other peers. Confined to the gossip loop.
final class FailureDetector {
    /// If a peer answers only indirect probes, it may have evicted this node. A join exchange
    /// reveals that, so we request one after two such probes in a row, and then after every fourth.
    private static final int MISSES_PER_RECOVERY = 4;

    private record Relay(MemberEntry origin, MemberEntry target, int number) {}

    private record Ping(MemberEntry target, long sentNanos) {}

    private final NodeId self;
    private final Roster roster;
    private final OwnState ownState;
    private final MemberTable table;
    private final GossipSender sender;
    private final Timers timers;
    private final RandomGenerator random;
    private final Outbox outbox;

    /// The targets of the running probes, by ping number.
    private final Map<Integer, MemberEntry> probes = new HashMap<>();

    /// Our latest pings, whether or not they belong to a probe that is still running.
    private final Map<Integer, Ping> timed = BoundedMap.byAge(GossipLayout.TIMED_PINGS);

    /// The pings that we sent for other nodes' indirect probes, by ping number. If the map is full,
    /// the oldest entry is dropped.
    private final Map<Integer, Relay> relays = BoundedMap.byAge(GossipLayout.MAX_RELAYS);

    private final Deque<MemberEntry> round = new ArrayDeque<>();

    /// The ring peers in the order in which we probe them. Every round uses the same order, so that
    /// each peer gets our pings at even intervals and can tell when a ping is late.
    private List<MemberEntry> order = List.of();
    private int lastNumber;

    FailureDetector(GossipContext context, OwnState ownState, MemberTable table) {
        this.self = context.self().id;
        this.roster = context.roster();
        this.ownState = ownState;
        this.table = table;
        this.sender = context.sender();
        this.timers = context.timers();
        this.random = context.random();
        this.outbox = context.outbox();
        this.lastNumber = random.nextInt();
    }

    void start(long nowNanos) {
        timers.at(nowNanos + random.nextLong(GossipLayout.PROBE_INTERVAL), this::tick);
    }

    /// Sends a ping without waiting for the answer, to open the path and to exchange updates.
    void ping(MemberEntry entry) {
        ping(entry, ++lastNumber, timers.now());
    }

    private void ping(MemberEntry entry, int number, long nowNanos) {
        entry.link().pingSent(nowNanos);
        timed.put(number, new Ping(entry, nowNanos));
        sender.sendWithUpdates(entry, GossipLayout.PING, number, new WireWriter(64));
    }

    /// Finds out whether a node runs, even if it is outside the ring.
    void test(MemberEntry entry, long nowNanos) {
        if (entry.state == MemberState.ALIVE) {
            probe(entry, nowNanos);
        } else {
            ping(entry);
        }
    }

    /// Sends a node our view of its state, so that it can refute. Rate-limited.
    void notifyState(MemberEntry entry, long nowNanos) {
        if (entry.link().mayNotify(nowNanos)) {
            WireWriter body = new WireWriter(64);
            if (entry.state == MemberState.ALIVE) { // sendWithUpdates adds the other states
                body.put(GossipUpdate.state(entry, self));
            }
            sender.sendWithUpdates(entry, GossipLayout.PING, ++lastNumber, body);
        }
    }

    void onPing(MemberEntry from, int number, long nowNanos) {
        from.link().pings = true;
        from.link().pingedNanos = nowNanos;
        if (from.suspicion != null) {
            // The node has not crashed. Its link may have just filled up, before any ACK was timed.
            from.suspicion.allow(GossipLayout.SUSPICION_MIN);
        }
        sender.answer(from, GossipLayout.ACK, number, nowNanos);
    }

    void onAck(MemberEntry from, int number, long nowNanos) {
        from.link().ackReceived();
        Relay relay = relays.get(number);
        Ping sent = timed.get(number);
        MemberEntry asked = relay != null ? relay.target : probes.get(number);
        if (asked != null && !WorkerPolicy.speaksForHealth(from.record, asked.record)) {
            return;
        }
        MemberEntry target = probes.remove(number);
        if (sent != null && sent.target == from) {
            timed.remove(number);
            long allowanceNanos = from.link().ackArrived(sent.sentNanos, target != null, nowNanos);
            if (from.suspicion != null) {
                from.suspicion.allow(allowanceNanos);
            }
        }
        if (target != null) {
            ownState.improveHealth();
            if (target == from) {
                from.link().missed = 0;
            } else if (++target.link().missed % MISSES_PER_RECOVERY == 2
                    && WorkerPolicy.speaksForSecrets(target.record)) {
                outbox.on(new GossipEvent.RecoveryDue(target.record));
            }
            return;
        }
        if (relay != null) {
            relays.remove(number);
            sender.answer(relay.origin, GossipLayout.ACK, relay.number, nowNanos);
        }
    }

    void onPingRequest(MemberEntry from, @Nullable MemberEntry target, int number, long nowNanos) {
        if (target == null) {
            return; // unknown here; another helper may know it
        }
        int own = ++lastNumber;
        relays.put(own, new Relay(from, target, number));
        sender.answer(target, GossipLayout.PING, own, nowNanos);
    }

    private void tick(long nowNanos, long lateNanos) {
        if (table.isLeaving()) {
            return;
        }
        long interval = GossipLayout.PROBE_INTERVAL * (1 + ownState.health());
        timers.at(nowNanos + interval, this::tick);
        MemberEntry late = overdue(nowNanos);
        MemberEntry target = late == null ? nextInRound() : late;
        if (target != null) {
            probe(target, nowNanos);
        }
        MemberEntry unconfirmed = unconfirmed();
        List<MemberEntry> suspects = table.suspects();
        if (unconfirmed != null) {
            if (unconfirmed != target) {
                probe(unconfirmed, nowNanos);
            }
        } else if (!suspects.isEmpty()) {
            MemberEntry suspect = suspects.get(random.nextInt(suspects.size()));
            if (suspect != target) {
                ping(suspect);
            }
        }
    }

    /// A peer of the ring that others suspect and this node does not yet. Each confirmation
    /// shortens the suspicion.
    private @Nullable MemberEntry unconfirmed() {
        for (MemberEntry entry : roster.ring()) {
            Suspicion suspicion = entry.suspicion;
            if (entry.hasGoneSilent() && suspicion != null && suspicion.wouldConfirm(self)) {
                return entry;
            }
        }
        return null;
    }

    /// The next peer of the ring: each one once, in a random order, then all again.
    private @Nullable MemberEntry nextInRound() {
        List<MemberEntry> ring = roster.ring();
        while (!round.isEmpty()) {
            MemberEntry next = round.remove();
            if (ring.contains(next)) {
                return next;
            }
        }
        if (order.size() != ring.size() || !order.containsAll(ring)) {
            order = new ArrayList<>(ring);
            Collections.shuffle(order, Random.from(random));
        }
        round.addAll(order);
        return round.poll();
    }

    /// A ring peer whose regular ping to us is overdue; null if there is none. A node pings one of
    /// its ring peers every second. So when the node dies, the peer that was next misses a ping and
    /// probes the node early, out of turn.
    private @Nullable MemberEntry overdue(long nowNanos) {
        List<MemberEntry> ring = roster.ring();
        long limitNanos = ring.size() * GossipLayout.PROBE_INTERVAL + GossipLayout.OVERDUE;
        for (MemberEntry entry : ring) {
            PeerLink link = entry.link();
            if (link.pings
                    && entry.state == MemberState.ALIVE
                    && nowNanos - link.pingedNanos > limitNanos) {
                link.pings = false; // until it pings again
                return entry;
            }
        }
        return null;
    }

    private void probe(MemberEntry target, long nowNanos) {
        int number = ++lastNumber;
        probes.put(number, target);
        long timeout =
                GossipLayout.PROBE_TIMEOUT * (1 + ownState.health()) + target.allowanceNanos();
        timers.at(nowNanos + GossipLayout.DIRECT_TIMEOUT, (_, _) -> probeIndirectly(number));
        timers.at(nowNanos + timeout, (now, late) -> onProbeTimeout(number, now, late));
        ping(target, number, nowNanos);
    }

    private void probeIndirectly(int number) {
        MemberEntry target = probes.get(number);
        if (target == null || isGone(target)) {
            return;
        }
        List<MemberEntry> ring = roster.ring();
        for (MemberEntry helper :
                Roster.sample(GossipLayout.INDIRECT_PROBES, ring, target, random)) {
            WireWriter body = new WireWriter(64).put(target.id);
            sender.sendWithUpdates(helper, GossipLayout.PING_REQUEST, number, body);
        }
    }

    private void onProbeTimeout(int number, long nowNanos, long lateNanos) {
        MemberEntry target = probes.remove(number);
        if (target == null || lateNanos > GossipLayout.STALL_THRESHOLD || isGone(target)) {
            return;
        }
        // A failed probe of a node that is already suspect says nothing about our own health.
        if (target.state == MemberState.ALIVE) {
            ownState.degradeHealth();
        }
        boolean inGracePeriod = nowNanos - target.sinceNanos < GossipLayout.GRACE;
        if (target.isPresent() && !(inGracePeriod && target.state == MemberState.ALIVE)) {
            table.suspect(target, nowNanos);
        }
    }

    /// Whether the node was evicted, or dropped, since we probed it.
    private boolean isGone(MemberEntry target) {
        return roster.get(target.id) != target;
    }
}
