// SPDX-License-Identifier: Apache-2.0
package warren.bench.fleet.members;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.NodeRecord;
import warren.cluster.probe.KeyNotice;
import warren.cluster.probe.Probe;
import warren.cluster.probe.ProbeKey;
import warren.net.Endpoint;
import warren.net.PrivateKey;

/// One member's traffic with the real node outside the tunnel. It answers path probes and key
/// notices. Like an agent, it also sends its own until they are answered. Confined to the loop.
final class MemberProber {
    /// An agent's intervals between key notices, which double from the first to the last.
    private static final long FIRST_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long LAST_RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Fleet fleet;
    private final SimulatedMember member;
    private final PrivateKey privateKey;
    private final byte[] noticeKey;
    private NodeRecord peer;
    private @Nullable ProbeKey probeKey;
    private long counter = System.currentTimeMillis();
    private boolean probeAnswered;
    private boolean keysConfirmed;

    /// Where to confirm the peer's new keys once the tunnel has them.
    private @Nullable Endpoint confirmTo;

    MemberProber(Fleet fleet, SimulatedMember member, PrivateKey privateKey, NodeRecord peer) {
        this.fleet = fleet;
        this.member = member;
        this.privateKey = privateKey;
        this.noticeKey = KeyNotice.pairKey(member.identity, peer);
        this.peer = peer;
        this.probeKey = deriveProbeKey(peer);
        fleet.loop.after(0, () -> sendRequests(FIRST_RETRY_NANOS));
    }

    /// Takes the record whose keys the tunnel now has.
    void update(NodeRecord record) {
        if (!record.content().wireguardKey().equals(peer.content().wireguardKey())) {
            probeKey = deriveProbeKey(record);
        }
        boolean changed = !record.wireguardKeys().equals(peer.wireguardKeys());
        peer = record;
        if (changed && confirmTo != null) {
            sendNotice(confirmTo, false);
            confirmTo = null;
        }
    }

    private @Nullable ProbeKey deriveProbeKey(NodeRecord record) {
        return ProbeKey.derive(
                privateKey, member.tunnel.publicKey(), record.content().wireguardKey());
    }

    void receive(Endpoint from, byte[] datagram) {
        KeyNotice notice = KeyNotice.open(datagram, peer.identity(), noticeKey);
        if (notice != null) {
            receive(from, notice);
            return;
        }
        ProbeKey key = probeKey;
        Probe probe = key == null ? null : Probe.open(datagram, key);
        if (key == null || probe == null) {
            return;
        }
        if (probe.seen() == null) {
            Probe reply = new Probe(probe.size(), probe.counter(), from);
            member.tunnel.sendDatagram(from, reply.seal(key));
        } else {
            probeAnswered = true;
        }
    }

    private void receive(Endpoint from, KeyNotice notice) {
        NodeRecord record = notice.record();
        if (record.replaces(peer) && !record.wireguardKeys().equals(peer.wireguardKeys())) {
            confirmTo = from;
            member.learn(record);
        }
        keysConfirmed |= notice.held() == KeyNotice.digest(member.gossip().own().wireguardKeys());
        if (notice.request()) {
            sendNotice(from, false);
        }
    }

    private void sendRequests(long retryNanos) {
        Endpoint to = MemberTunnel.endpoint(peer);
        if (to != null && !probeAnswered && probeKey != null) {
            member.tunnel.sendDatagram(to, new Probe(Probe.LENGTH, counter++, null).seal(probeKey));
        }
        if (to != null && !keysConfirmed) {
            sendNotice(to, true);
        }
        if (!probeAnswered || !keysConfirmed) {
            long next = Math.min(2 * retryNanos, LAST_RETRY_NANOS);
            fleet.loop.after(retryNanos, () -> sendRequests(next));
        }
    }

    private void sendNotice(Endpoint to, boolean request) {
        long held = KeyNotice.digest(peer.wireguardKeys());
        KeyNotice notice = new KeyNotice(request, held, member.gossip().own());
        member.tunnel.sendDatagram(to, notice.seal(peer.identity(), noticeKey, fleet.random));
    }
}
