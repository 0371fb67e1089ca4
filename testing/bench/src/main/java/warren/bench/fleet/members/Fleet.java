// SPDX-License-Identifier: Apache-2.0
package warren.bench.fleet.members;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import warren.cluster.gossip.MixedGossip;
import warren.cluster.gossip.SharedVerifier;
import warren.cluster.join.JoinToken;
import warren.cluster.node.ClusterId;
import warren.cluster.node.HostPort;
import warren.cluster.node.KnownNode;
import warren.cluster.node.MemberState;
import warren.cluster.node.NamePage;
import warren.cluster.node.NodeId;
import warren.cluster.secret.ClusterSecret;

/// The simulated members, and what they share. Confined to the loop.
final class Fleet {
    /// The one-way delay between two members is 1 to 21 ms, as in `./dev bench cluster`.
    private static final long MIN_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private static final long DELAY_SPREAD_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    final EventLoop loop;
    final Random random = new Random();
    final ClusterId cluster = ClusterId.random(random);
    final Overlay overlay;
    final JoinExchanges joins = new JoinExchanges(this);
    final MixedGossip cores;

    private final List<SimulatedMember> members = new ArrayList<>();
    private final Map<NodeId, SimulatedMember> byId = new HashMap<>();
    private @Nullable NodeId realNode;
    private long realNodeDeaths;
    private long falseDeaths;
    private long datagrams;
    private long datagramsPerSecond;

    Fleet(EventLoop loop) throws IOException {
        this.loop = loop;
        this.overlay = new Overlay(loop);
        this.cores =
                new MixedGossip(
                        cluster,
                        ClusterSecret.random(random),
                        new SharedVerifier(cluster, byId::containsKey),
                        byId::containsKey);
    }

    /// Creates members that know each other's records and names, and opens their sockets.
    void populate(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            SimulatedMember member = new SimulatedMember(this, i);
            members.add(member);
            byId.put(member.id(), member);
        }
        List<KnownNode> all =
                members.stream()
                        .sorted(Comparator.comparing(SimulatedMember::id))
                        .map(it -> new KnownNode(it.gossip().own(), MemberState.ALIVE, 1))
                        .toList();
        List<NamePage> names = members.stream().map(SimulatedMember::signNames).toList();
        overlay.start(cluster, members);
        for (SimulatedMember member : members) {
            member.start(all, names);
        }
        joins.listen(members);
        countDatagrams();
    }

    private void countDatagrams() {
        datagramsPerSecond = datagrams;
        datagrams = 0;
        loop.after(TimeUnit.SECONDS.toNanos(1), this::countDatagrams);
    }

    /// Carries a datagram from one simulated member to another.
    void transmit(Runnable arrival) {
        datagrams++;
        loop.after(delayNanos(), arrival);
    }

    /// Null for the real node.
    @Nullable SimulatedMember member(NodeId id) {
        return byId.get(id);
    }

    long delayNanos() {
        return MIN_DELAY_NANOS + random.nextLong(DELAY_SPREAD_NANOS);
    }

    String token() {
        SimulatedMember seed = members.getFirst();
        HostPort at = HostPort.of(FleetLayout.endpoint(0).address(), FleetLayout.JOIN_PORT);
        return new JoinToken(cluster, seed.secrets().getFirst(), List.of(at)).encode();
    }

    /// Switches off random members.
    void vanish(int count) {
        List<SimulatedMember> running = new ArrayList<>(running());
        Collections.shuffle(running, random);
        running.subList(0, count).forEach(SimulatedMember::vanish);
    }

    List<SimulatedMember> running() {
        return members.stream().filter(SimulatedMember::isRunning).toList();
    }

    void realNodeJoined(NodeId id) {
        realNode = id;
    }

    /// Notes that some member has declared a node dead.
    void declaredDead(NodeId id) {
        SimulatedMember member = byId.get(id);
        if (member == null) {
            realNodeDeaths++;
        } else if (member.isRunning()) {
            falseDeaths++;
        }
    }

    FleetView view() {
        List<SimulatedMember> running = running();
        List<FleetView.Peer> peers = new ArrayList<>();
        if (realNode != null) {
            for (SimulatedMember member : running) {
                peers.add(member.viewOf(realNode));
            }
        }
        return FleetView.of(
                running.size(), peers, realNodeDeaths, falseDeaths, datagramsPerSecond, loop);
    }
}
