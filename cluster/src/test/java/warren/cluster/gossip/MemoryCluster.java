// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.Identity;
import warren.cluster.node.KnownNode;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.Nodes;
import warren.cluster.node.RecordJudge;
import warren.cluster.node.WorkerLimits;
import warren.cluster.secret.ClusterSecret;
import warren.net.IpAddress;

/// A cluster in one thread on a virtual clock: real gossip cores and real join exchanges, over
/// simulated WireGuard tunnels ([MemoryTunnel]) and a network that loses, delays, reorders and
/// partitions as told. The seed determines everything; [#trace()] shows what happened last.
///
/// Built for thousands of members: they share records, and the results of parsing and verifying. To
/// check what all nodes know, call [#allAgree()], which costs nothing.
public final class MemoryCluster {
    public static final long SECOND = 1_000_000_000L;

    /// Up to this many nodes, joins use the real exchange. Each costs several milliseconds of
    /// cryptography.
    private static final int REAL_JOINS = 200;

    private record Event(long atNanos, long number, Runnable action) implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            int byTime = Long.compare(atNanos, other.atNanos);
            return byTime != 0 ? byTime : Long.compare(number, other.number);
        }
    }

    private final long seed;
    private final Random random;
    private final ClusterSecret secret;
    private final List<MemoryNode> nodes = new ArrayList<>();
    private final Map<IpAddress, MemoryNode> byAddress = new HashMap<>();
    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private final RecordJudge verifier = new SharedVerifier(Nodes.CLUSTER, _ -> !this.verifies);
    private final MemoryTrace trace = new MemoryTrace();
    private long nowNanos = 7 * SECOND;
    private long scheduled;
    private int added;
    private long sent;
    private long sentBytes;
    private final long[] bytesByType = new long[16];
    private int largest;
    private double loss;
    private long minDelayNanos = SECOND / 1000;
    private long delaySpreadNanos = SECOND / 50;
    private BiPredicate<MemoryNode, MemoryNode> connected = (_, _) -> true;
    private @Nullable MemoryNode saturated;
    private Runnable beforeInstall = () -> {};
    private Runnable afterInstall = () -> {};
    private BiPredicate<MemoryNode, byte[]> says = (_, _) -> true;
    private boolean verifies = true;
    private long falseDeaths;

    /// The number of pairs in which a running node sees the other's state wrongly.
    private long wrong;

    public MemoryCluster(long seed) {
        this.seed = seed;
        this.random = new Random(seed);
        this.secret = ClusterSecret.random(random);
    }

    public long now() {
        return nowNanos;
    }

    public Random random() {
        return random;
    }

    public ClusterSecret secret() {
        return secret;
    }

    public List<MemoryNode> nodes() {
        return nodes;
    }

    public long sent() {
        return sent;
    }

    /// The payload of all gossip datagrams.
    public long sentBytes() {
        return sentBytes;
    }

    /// The part of [#sentBytes()] that belongs to one type of message.
    public long sentBytes(int type) {
        return bytesByType[type];
    }

    public int largestDatagram() {
        return largest;
    }

    /// How often a running node that could be reached was declared dead.
    public long falseDeaths() {
        return falseDeaths;
    }

    /// The number of sessions established in all tunnels.
    public long handshakes() {
        long sum = 0;
        for (MemoryNode node : nodes) {
            sum += node.tunnel().handshakes();
        }
        return sum;
    }

    public void loss(double share) {
        loss = share;
    }

    /// Imitates transfers that keep a node's link full in both directions, with a queue of up to
    /// 2 s. Null ends that.
    void saturate(@Nullable MemoryNode node) {
        saturated = node;
    }

    /// Whether to verify signatures, each record once for all members, and to add MACs to
    /// datagrams. Large runs omit this: each signature takes half a millisecond, and both together
    /// a third of their time. Call it before the first node.
    public void verifies(boolean really) {
        verifies = really;
    }

    /// Which packets (and join exchanges) get through. Asymmetric for one-way links.
    public void connect(BiPredicate<MemoryNode, MemoryNode> rule) {
        connected = rule;
    }

    /// Filters the datagrams that nodes send: a hostile one withholds some.
    void says(BiPredicate<MemoryNode, byte[]> rule) {
        says = rule;
    }

    boolean says(MemoryNode node, byte[] payload) {
        return says.test(node, payload);
    }

    public boolean isConnected(MemoryNode from, MemoryNode to) {
        return connected.test(from, to);
    }

    /// A new node that has not joined a cluster yet.
    public MemoryNode boot() {
        MemoryNode node = add(verifier);
        node.start();
        return node;
    }

    /// A new ephemeral node that has joined at `member`, with that member's newest secret.
    MemoryNode joinEphemeral(MemoryNode member, Duration forgetAfter) {
        MemoryNode node = add(verifier);
        node.forgetAfter(forgetAfter);
        node.holdSecret(member.gossip().epochs().getFirst());
        node.start();
        node.join(member);
        return node;
    }

    /// A new admin that has joined at `member`, with that member's newest secret.
    MemoryNode joinAdmin(MemoryNode member) {
        MemoryNode node = add(verifier);
        node.holdSecret(member.gossip().epochs().getFirst());
        node.start();
        node.join(member);
        return node;
    }

    /// A new worker that has redeemed an invitation of `admin`, and has joined there.
    MemoryNode joinWorker(MemoryNode admin, WorkerLimits limits, @Nullable Duration forgetAfter) {
        MemoryNode node = add(verifier);
        node.forgetAfter(forgetAfter);
        node.redeem(admin, limits);
        node.start();
        node.join(admin);
        return node;
    }

    /// A new worker that has redeemed an invitation of `admin`, but has not joined yet.
    MemoryNode bootWorker(MemoryNode admin, WorkerLimits limits) {
        MemoryNode node = add(verifier);
        node.redeem(admin, limits);
        node.start();
        return node;
    }

    /// Destroys a machine. [#allAgree()] is meaningless afterwards.
    void destroy(MemoryNode node) {
        node.lose();
        nodes.remove(node);
        byAddress.remove(node.address());
    }

    /// A new node that verifies every signature itself, whatever [#verifies] says.
    public MemoryNode bootStranger() {
        MemoryNode node = add(new RecordJudge(Nodes.CLUSTER));
        node.start();
        return node;
    }

    /// The first node, and `size - 1` that join one after the other, at any member.
    public void form(int size) {
        boot();
        while (nodes.size() < size) {
            MemoryNode at = nodes.get(random.nextInt(nodes.size()));
            boot().join(at);
            run(SECOND / 10);
        }
    }

    /// Adds `size` nodes that know and have installed each other, without simulating their joins.
    /// Their tunnels have no sessions yet.
    public void populate(int size) {
        populate(size, 0);
    }

    /// The same, with workers after the admins.
    void populate(int admins, int workers) {
        for (int i = 0; i < admins + workers; i++) {
            MemoryNode node = add(verifier);
            if (i >= admins) {
                node.redeem(nodes.getFirst(), Nodes.LIMITS);
            }
            node.start();
        }
        List<KnownNode> all = new ArrayList<>();
        for (MemoryNode node : nodes) {
            all.add(new KnownNode(node.gossip().own(), MemberState.ALIVE, 1));
        }
        all.sort((a, b) -> a.record().id().compareTo(b.record().id()));
        for (MemoryNode node : nodes) {
            node.gossip().learn(all, nowNanos);
            nodes.forEach(node.tunnel()::install);
            node.settle();
        }
    }

    private MemoryNode add(RecordJudge by) {
        MemoryNode node = new MemoryNode(this, added++, Identity.generate(random), by);
        nodes.add(node);
        byAddress.put(node.address(), node);
        // no node has noticed yet that it stopped, or is gone
        wrong += running() - (node.isRunning() ? 1 : 0);
        return node;
    }

    /// Runs actions while a member installs a joining node, which takes a moment.
    void duringInstall(Runnable before, Runnable after) {
        beforeInstall = before;
        afterInstall = after;
    }

    Runnable beforeInstall() {
        return beforeInstall;
    }

    Runnable afterInstall() {
        return afterInstall;
    }

    /// Whether joins use the real exchange.
    boolean joinsReally() {
        return nodes.size() <= REAL_JOINS;
    }

    public void run(long nanos) {
        runUntil(nowNanos + nanos, () -> false);
    }

    /// Runs until the condition holds; checks it every 50 virtual milliseconds.
    ///
    /// @return how long it took; -1 if that is more than `mostNanos`
    public long runUntilTrue(long mostNanos, BooleanSupplier condition) {
        long start = nowNanos;
        while (nowNanos - start <= mostNanos) {
            if (condition.getAsBoolean()) {
                return nowNanos - start;
            }
            run(SECOND / 20);
        }
        return -1;
    }

    /// Whether every running node sees every other running node alive, and every stopped one dead
    /// or left.
    public boolean allAgree() {
        return wrong == 0;
    }

    /// How many views of one node by another contradict [#allAgree()].
    public long disagreements() {
        return wrong;
    }

    /// Whether all running nodes hold the same records of all running nodes.
    public boolean recordsAgree() {
        for (MemoryNode node : nodes) {
            for (MemoryNode other : nodes) {
                if (node != other && node.isRunning() && other.isRunning()) {
                    Member seen = node.gossip().member(other.id());
                    if (seen == null || !seen.record().equals(other.gossip().own())) {
                        return false;
                    }
                }
            }
        }
        return true;
    }

    /// Whether all other nodes know this many names of a node.
    public boolean allKnow(MemoryNode of, int names) {
        for (MemoryNode node : nodes) {
            boolean knows =
                    node == of
                            || !node.isRunning()
                            || node.gossip()
                                            .names()
                                            .byNode()
                                            .getOrDefault(of.id(), List.of())
                                            .size()
                                    == names;
            if (!knows) {
                return false;
            }
        }
        return true;
    }

    /// The seed, the latest events, and the last messages of these nodes.
    public String trace(MemoryNode... concerned) {
        return "seed " + seed + "\n" + trace.text(Arrays.asList(concerned));
    }

    /// The seed, some of the nodes that see others wrongly, and their last messages.
    public String explain() {
        StringBuilder text = new StringBuilder(wrong + " wrong views\n");
        List<MemoryNode> concerned = new ArrayList<>();
        for (MemoryNode node : nodes) {
            MemoryNode other = node.isRunning() ? node.seenWrongly(nodes) : null;
            if (other != null && concerned.size() < 4) {
                text.append(node).append(" sees ").append(other).append(' ');
                text.append(node.stateOf(other)).append('\n');
                concerned.add(node);
                concerned.add(other);
            }
        }
        return text + trace(concerned.toArray(MemoryNode[]::new));
    }

    void note(String what) {
        trace.note(nowNanos, what);
    }

    /// Notes that a node's view of another has become right or wrong.
    void viewChanged(boolean right) {
        wrong += right ? -1 : 1;
    }

    void diedFalsely(MemoryNode by, MemoryNode who) {
        falseDeaths++;
        note(by + " declares " + who + " dead, which is not");
    }

    RecordJudge verify() {
        return verifier;
    }

    GossipSeal seal(Identity identity) {
        List<ClusterSecret> secrets = List.of(secret);
        return verifies ? new GossipSeal(identity, secrets) : new NoMac(identity, secrets);
    }

    @Nullable MemoryNode at(IpAddress address) {
        return byAddress.get(address);
    }

    /// Schedules an action.
    void at(long atNanos, Runnable action) {
        events.add(new Event(atNanos, scheduled++, action));
    }

    /// Counts a gossip datagram on its way into the tunnel.
    void count(MemoryNode from, MemoryNode to, byte[] payload) {
        sent++;
        sentBytes += payload.length;
        bytesByType[payload[1] & 15] += payload.length;
        largest = Math.max(largest, payload.length);
        trace.sent(nowNanos, from, to, payload[1]);
    }

    /// Sends a packet over the underlay.
    void transmit(MemoryNode from, MemoryNode to, Runnable arrival) {
        if (!connected.test(from, to) || (loss > 0 && random.nextDouble() < loss)) {
            return;
        }
        boolean queued = from == saturated || to == saturated;
        if (queued && random.nextInt(100) < 7) { // 87% of pings pass
            return;
        }
        at(
                nowNanos + (queued ? random.nextLong(3 * SECOND / 2, 2 * SECOND) : delay()),
                () -> {
                    if (to.isPowered()) {
                        arrival.run();
                    }
                });
    }

    /// The delay in one direction.
    long delay() {
        return minDelayNanos + random.nextLong(delaySpreadNanos);
    }

    private int running() {
        int running = 0;
        for (MemoryNode node : nodes) {
            running += node.isRunning() ? 1 : 0;
        }
        return running;
    }

    private void runUntil(long endNanos, BooleanSupplier stop) {
        Event next = events.peek();
        while (!stop.getAsBoolean() && next != null && next.atNanos <= endNanos) {
            events.remove();
            nowNanos = Math.max(nowNanos, next.atNanos);
            next.action.run();
            next = events.peek();
        }
        nowNanos = endNanos;
    }

    /// Ends each datagram with zeros instead of a MAC.
    private static final class NoMac extends GossipSeal {
        NoMac(Identity identity, List<ClusterSecret> secrets) {
            super(identity, secrets);
        }

        @Override
        byte @Nullable [] mac(MemberEntry peer, int epoch, boolean outgoing, byte[] datagram) {
            return holds(epoch) ? new byte[GossipLayout.MAC_LENGTH] : null;
        }
    }
}
