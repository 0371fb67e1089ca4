// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.host;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.Attacher;
import warren.agent.machine.container.Container;
import warren.agent.machine.container.FakeAttacher;
import warren.agent.machine.container.FakeForwarders;
import warren.agent.machine.container.Forwarders;
import warren.agent.machine.dns.DnsHandler;
import warren.agent.machine.dns.DnsListeners;
import warren.agent.machine.ebpf.FailClosedFilters;
import warren.agent.machine.ebpf.FastPath;
import warren.agent.machine.firewall.PacketFilter;
import warren.agent.machine.kernel.ByteCounts;
import warren.agent.machine.kernel.Change;
import warren.agent.machine.kernel.Conntrack;
import warren.agent.machine.kernel.FakeKernel;
import warren.agent.machine.kernel.Kernel;
import warren.agent.machine.kernel.SocketTable;
import warren.agent.machine.tunnel.FakeTunnel;
import warren.cluster.gossip.Gossip;
import warren.cluster.node.ClusterId;
import warren.cluster.node.RecordJudge;
import warren.linux.conntrack.TrackedFlow;
import warren.linux.namespace.NetworkNamespace;
import warren.linux.route.Link;
import warren.linux.route.LinkSettings;
import warren.linux.route.NetworkEvent;
import warren.linux.route.Route;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.IpPrefix;
import warren.net.WebSocketUrl;
import warren.websocket.ProxySettings;

/// A machine in memory: a kernel with one link to the [MemoryNetwork], a tunnel and containers. It
/// keeps its state when the agent on it restarts.
public final class MemoryHost implements Host {
    private final MemoryTranslator translator = new MemoryTranslator();
    private static final int KERNEL_PROTOCOL = 2;
    private static final int MAIN_TABLE = 254;

    private final MemoryNetwork network;
    private final IpAddress address;
    private final Map<String, SteppedLoop> loops = new HashMap<>();
    private final FakeKernel kernel = new FakeKernel();
    private final FakeTunnel tunnel = new FakeTunnel(kernel);
    private final FakeAttacher attacher = new FakeAttacher(kernel);
    private final MemoryFilter filter = new MemoryFilter(kernel);
    private final MemoryNamespaces namespaces = new MemoryNamespaces(this);
    private boolean inheritedFastPath;
    private @Nullable Interceptor interceptor;

    /// How far the wall clock is ahead.
    private long skewSeconds;
    private int pingLimit = Integer.MAX_VALUE;
    private ToIntFunction<IpAddress> pingLossPercent = _ -> 0;
    private boolean dropsAgentDatagrams;

    private @Nullable JoinHandler joinHandler;
    private byte @Nullable [] awaitedGreeting;
    private @Nullable JoinConnection fromIssuer;
    private int dials;
    private boolean losesWelcomes;
    private Duration nextDialDelay = Duration.ZERO;
    private boolean relayPortTaken;
    private @Nullable Path relayDirectory;
    private @Nullable Path webSocketDirectory;
    private Set<Integer> reservedPorts = Set.of();
    private boolean dropsPings;
    private boolean portTaken;
    private boolean portCheckFails;
    private Runnable listening = () -> {};
    private final Map<Integer, Gossiping> sockets = new HashMap<>();
    /// The receivers for the tunnel's port and for the relay's.
    private final Map<Boolean, ProbeSocket.Receiver> probes = new HashMap<>();
    private @Nullable DnsHandler dns;
    private Conntrack conntrack = new Conntrack(0, 0);

    /// @param lan the prefix that contains the address
    MemoryHost(MemoryNetwork network, IpAddress address, IpPrefix lan) {
        this.network = network;
        this.address = address;
        Link link = kernel.addLink("eth0", "", 1500, null);
        kernel.apply(new Change.SetLink(link.index(), LinkSettings.NONE.withUp(true)));
        kernel.assign(link, address + "/" + lan.length());
        kernel.route(
                Route.to(lan)
                        .dev(link.index())
                        .protocol(KERNEL_PROTOCOL)
                        .table(MAIN_TABLE)
                        .build());
    }

    /// The address on the underlay.
    public IpAddress address() {
        return address;
    }

    public FakeKernel kernel() {
        return kernel;
    }

    public MemoryFilter filter() {
        return filter;
    }

    public FakeAttacher containers() {
        return attacher;
    }

    /// Makes its containers ignore pings, as an access rule may.
    public void dropPings() {
        dropsPings = true;
    }

    boolean answersPingTo(IpAddress to) {
        return has(to) || (!dropsPings && hosts(to));
    }

    /// Whether a container or device of this host has the address.
    boolean hosts(IpAddress to) {
        return String.valueOf(kernel.route(to)).startsWith("wr");
    }

    /// Sets the wall clock.
    public void setClock(long secondsAhead) {
        skewSeconds = secondsAhead;
    }

    @Override
    public Instant instant() {
        return network.instant().plusSeconds(skewSeconds);
    }

    @Override
    public long nanoTime() {
        return network.time().now();
    }

    @Override
    public void sleep(long nanos) {
        network.time().pass(nanos);
    }

    @Override
    public void start(String name, Runnable work) {
        network.time().at(nanoTime(), () -> runOrPostpone(work));
    }

    /// Runs a step of a test while the test waits for an agent.
    public void runLater(Duration delay, Loop.Task step) {
        network.time().at(nanoTime() + delay.toNanos(), () -> assertDoesNotThrow(step::run));
    }

    /// Simulated threads share one real thread, so a sleeping thread also blocks the thread that
    /// waits for it. This error instead ends the work, which then starts again after the delay.
    private static final class Postponed extends Error {
        private static final long serialVersionUID = 1;

        private final Duration delay;

        Postponed(Duration delay) {
            this.delay = delay;
        }
    }

    private void runOrPostpone(Runnable work) {
        try {
            work.run();
        } catch (Postponed postponed) {
            network.after(postponed.delay, work);
        }
    }

    @Override
    public Loop loop(String name, Loop.TimerHandler timerHandler) {
        SteppedLoop loop = new SteppedLoop(network.time(), timerHandler);
        loops.put(name, loop);
        return loop;
    }

    /// Makes a loop of the running agent hang inside its current work, or resume.
    public void stall(String loop, boolean stalled) {
        loops.get(loop).stall(stalled);
    }

    /// Lets a number of calls to a loop succeed, and makes all later calls time out.
    ///
    /// @param started whether the work of the first call that times out still runs
    public void timeOutAfter(String loop, long calls, boolean started) {
        loops.get(loop).timeOutAfter(calls, started);
    }

    @Override
    public RandomGenerator random() {
        return network.random();
    }

    @Override
    public RecordJudge recordVerifier(ClusterId cluster) {
        return network.recordVerifier(cluster);
    }

    @Override
    public FakeTunnel tunnel() {
        return tunnel;
    }

    @Override
    public Kernel openKernel() {
        return intercepted(Kernel.class, kernel);
    }

    /// Intercepts the next agent's operations on the kernel, the packet filter and the containers.
    public void intercept(Interceptor next) {
        interceptor = next;
    }

    private <T> T intercepted(Class<T> type, T target) {
        return interceptor == null ? target : interceptor.around(type, target);
    }

    @Override
    public PacketFilter openFilter(Path runDirectory) {
        return intercepted(PacketFilter.class, filter);
    }

    @Override
    public FailClosedFilters loadFailClosedFilters() throws IOException {
        throw new IOException("this kernel has no eBPF");
    }

    @Override
    public void removeFailClosedFilters() {}

    @Override
    public FastPath loadFastPath(int vni, IpPrefix ipv6) throws IOException {
        throw new IOException("this kernel has no eBPF");
    }

    @Override
    public boolean turnOffFastPath() {
        boolean wasOn = inheritedFastPath;
        inheritedFastPath = false;
        return wasOn;
    }

    /// Simulates the programs that an earlier agent has left running.
    public void inheritFastPath() {
        inheritedFastPath = true;
    }

    public boolean runsInheritedFastPath() {
        return inheritedFastPath;
    }

    @Override
    public boolean removeFastPath() {
        return false;
    }

    @Override
    public Forwarders forwarders(Path runDirectory) {
        return new FakeForwarders(containers());
    }

    @Override
    public Attacher openAttacher() {
        return intercepted(Attacher.class, attacher);
    }

    @Override
    public Closeable watch(Consumer<NetworkEvent> changed) {
        kernel.watch(changed);
        return () -> kernel.watch(_ -> {});
    }

    /// A socket of the running agent inside the tunnel.
    private final class Gossiping implements GossipSocket {
        private final IpAddress own;
        private final int port;
        private final Receiver receiver;

        Gossiping(IpAddress own, int port, Receiver receiver) {
            this.own = own;
            this.port = port;
            this.receiver = receiver;
        }

        @Override
        public boolean isOpen() {
            return sockets.get(port) == this;
        }

        @Override
        public void send(IpAddress to, byte[] payload) {
            if (isOpen()) {
                network.carry(
                        MemoryHost.this,
                        to,
                        payload.length,
                        it -> it.receive(to, port, own, payload));
            }
        }

        @Override
        public void close() {
            sockets.remove(port, this);
        }
    }

    /// Drops what other agents send through the tunnel. Pings and path probes are still answered.
    public void dropAgentDatagrams(boolean drop) {
        dropsAgentDatagrams = drop;
    }

    /// Delivers a gossip datagram as if it had come through the tunnel.
    public void receiveGossip(IpAddress from, byte[] payload) throws IOException {
        receive(nodeAddress(), Gossip.PORT, from, payload);
    }

    private void receive(IpAddress to, int port, IpAddress from, byte[] payload) {
        Gossiping open = sockets.get(port);
        if (open != null && open.own.equals(to) && !dropsAgentDatagrams) {
            open.receiver.onDatagram(from, payload);
        }
    }

    @Override
    public GossipSocket openGossip(IpAddress own, int port, GossipSocket.Receiver receiver)
            throws IOException {
        if (!has(own)) {
            throw new IOException("Cannot assign requested address");
        }
        Gossiping socket = new Gossiping(own, port, receiver);
        sockets.put(port, socket);
        return socket;
    }

    @Override
    public BitSet sendPings(
            IpAddress to, int count, int enough, int size, Supplier<Duration> timeout) {
        MemoryHost target = network.deliver(this, namespaces.source(), to, 0);
        boolean answers =
                target != null
                        && network.passes(size)
                        && target.answersPingTo(to)
                        && network.awaitReply(this, to, timeout);
        BitSet answered = new BitSet();
        int lost = count * pingLossPercent.applyAsInt(to) / 100;
        if (answers) {
            answered.set(lost, Math.max(lost, Math.min(pingLimit, Math.min(count, lost + enough))));
        }
        return answered;
    }

    /// Makes the targets of diagnostic pings answer only the first pings of each burst.
    public void limitPings(int count) {
        pingLimit = count;
    }

    /// Loses this share of each burst of diagnostic pings, rounded down.
    public void losePings(int percent) {
        pingLossPercent = _ -> percent;
    }

    /// Like [#losePings], but only for one destination.
    public void losePingsTo(IpAddress destination, int percent) {
        pingLossPercent = to -> to.equals(destination) ? percent : 0;
    }

    public MemoryNamespaces namespaces() {
        return namespaces;
    }

    @Override
    public void connect(IpAddress to, int port, Duration timeout) throws IOException {
        IpAddress source = namespaces.source();
        namespaces.attempts.add(source + " " + to + ":" + port);
        MemoryHost target = network.deliver(this, source, to, port);
        if (target == null || !network.awaitReply(this, to, () -> timeout)) {
            throw new SocketTimeoutException();
        }
        if (!target.namespaces.accepts(to, port)) {
            throw new ConnectException("Connection refused");
        }
    }

    @Override
    public List<SocketTable.Listener> listeners(boolean tcp) {
        return namespaces.listeners(namespaces.source(), tcp);
    }

    @Override
    public int resetAcceptedConnections(Set<IpAddress> addresses) {
        namespaces.resets.add(namespaces.source());
        return 0;
    }

    @Override
    public <T> T inside(@Nullable Container container, NetworkNamespace.Work<T, IOException> work)
            throws IOException {
        return namespaces.inside(container, work);
    }

    @Override
    public void scanConntrack(Container container, Consumer<TrackedFlow> receiver)
            throws IOException {
        namespaces.scanned.add(container.address());
        namespaces.conntrack.getOrDefault(container.address(), List.of()).forEach(receiver);
        namespaces.afterScan.run();
    }

    @Override
    public String sendNewFlow(IpAddress to) {
        return namespaces.sendError;
    }

    @Override
    public ProbeSocket openProbes(ProbeSocket.Receiver receiver) {
        boolean relay = probes.putIfAbsent(false, receiver) != null;
        if (relay) {
            probes.put(true, receiver);
        }
        return new ProbeSocket() {
            @Override
            public int port() {
                return 40_000;
            }

            @Override
            public void send(Endpoint to, byte[] payload, int hops) {
                network.probe(MemoryHost.this, relay, to, payload);
            }

            @Override
            public void fragment(IpAddress to, int mtu) {}

            @Override
            public void close() {
                probes.remove(relay, receiver);
            }
        };
    }

    @Override
    public PingSocket openPings(LongConsumer onReply) {
        return new PingSocket() {
            @Override
            public void send(IpAddress to, int size, long number) {
                network.ping(MemoryHost.this, to, size, () -> onReply.accept(number));
            }

            @Override
            public void close() {}
        };
    }

    void receiveProbe(Endpoint from, boolean atRelay, byte[] payload) {
        ProbeSocket.Receiver receiver = probes.get(atRelay);
        if (receiver != null) {
            receiver.onDatagram(from, payload);
        }
    }

    /// This node's address inside the tunnel.
    IpAddress nodeAddress() throws IOException {
        Gossiping open = sockets.get(Gossip.PORT);
        if (open == null) {
            throw new IOException("Network is unreachable");
        }
        return open.own;
    }

    /// The low half of this node's ID; 0 while its agent is stopped.
    long nodeNumber() {
        Gossiping open = sockets.get(Gossip.PORT);
        return open == null ? 0 : open.own.low();
    }

    boolean has(IpAddress wanted) {
        return kernel.snapshot().addresses().stream()
                .anyMatch(assigned -> assigned.address().equals(wanted));
    }

    @Override
    public boolean relay(Path directory) throws IOException {
        if (relayPortTaken) {
            throw new IOException("Address already in use");
        }
        relayDirectory = directory;
        return true;
    }

    @Nullable Path relayDirectory() {
        return relayDirectory;
    }

    @Nullable Path webSocketDirectory() {
        return webSocketDirectory;
    }

    public void takeRelayPort() {
        relayPortTaken = true;
    }

    @Override
    public boolean webSocket(Path directory) {
        webSocketDirectory = directory;
        return true;
    }

    @Override
    public JoinConnection dial(WebSocketUrl url, ProxySettings proxies) throws IOException {
        if (url.address() == null) {
            throw new IOException("unknown host");
        }
        if (nextDialDelay.isPositive()) {
            Duration delay = nextDialDelay;
            nextDialDelay = Duration.ZERO;
            throw new Postponed(delay);
        }
        return network.dial(this, url.address(), true);
    }

    @Override
    public JoinConnection dial(InetAddress to, int port) throws IOException {
        return network.dial(this, IpAddress.of(to), false);
    }

    /// Opens a connection to this host's join port.
    JoinConnection accept(IpAddress source) throws IOException {
        JoinHandler open = joinHandler;
        if (open == null) {
            throw new ConnectException("Connection refused");
        }
        try {
            return new MemoryJoin(open, source, losesWelcomes);
        } catch (UncheckedIOException e) {
            throw new IOException("Connection reset", e);
        }
    }

    /// Runs the action as soon as the join port opens.
    public void onListen(Runnable action) {
        listening = action;
    }

    /// Delays the next connection to an entry point. The connection must be the first action of a
    /// thread from [#start], because that thread's work is repeated.
    public void delayNextWebSocketDial(Duration delay) {
        nextDialDelay = delay;
    }

    /// Whether another program uses the join port.
    public void takeJoinPort(boolean taken) {
        portTaken = taken;
    }

    /// Whether this host's responses to the nodes that it admits are lost.
    public void loseWelcomes(boolean lost) {
        losesWelcomes = lost;
    }

    @Override
    public JoinPort listen(int port, JoinHandler by) throws IOException {
        if (portTaken) {
            throw new IOException("cannot listen for joins on TCP " + port + ": taken");
        }
        joinHandler = by;
        listening.run();
        return new JoinPort() {
            @Override
            public boolean dial(InetAddress to, int toPort, byte[] greeting) throws IOException {
                dials++;
                IpAddress address = IpAddress.of(to);
                return network.reach(MemoryHost.this, address)
                        .greet(greeting, () -> new MemoryJoin(by, address, losesWelcomes));
            }

            @Override
            public void close() {
                joinHandler = null;
            }
        };
    }

    /// How often this host has dialed the holder of an invitation.
    public int dials() {
        return dials;
    }

    /// Receives a connection from an issuer, and returns whether this host has waited for it.
    private boolean greet(byte[] greeting, Supplier<JoinConnection> connection) throws IOException {
        if (awaitedGreeting == null && joinHandler == null) {
            throw new ConnectException("Connection refused");
        }
        if (!Arrays.equals(greeting, awaitedGreeting)) {
            return false;
        }
        awaitedGreeting = null;
        fromIssuer = connection.get();
        return true;
    }

    @Override
    public @Nullable JoinConnection awaitIssuer(
            int port, byte[] greeting, Duration timeout, BooleanSupplier giveUp) {
        awaitedGreeting = greeting;
        fromIssuer = null;
        await(
                () -> fromIssuer != null || giveUp.getAsBoolean(),
                Duration.ofMillis(10).toNanos(),
                timeout.toNanos());
        awaitedGreeting = null;
        return fromIssuer;
    }

    @Override
    public DnsListeners openDns(DnsHandler onHost, DnsHandler inContainers) {
        dns = inContainers;
        return new MemoryDns(inContainers, new CopyOnWriteArrayList<>(), namespaces, this);
    }

    @Override
    public MemoryTranslator openTranslator() {
        return translator;
    }

    /// The DNS handler for this machine's containers; null if there is none.
    public @Nullable DnsHandler dns() {
        return dns;
    }

    @Override
    public void reservePorts(Set<Integer> ports, Path runDirectory) {
        reservedPorts = ports;
    }

    public Set<Integer> reservedPorts() {
        return reservedPorts;
    }

    @Override
    public void refuseTakenJoinPort(int port) throws IOException {
        if (portCheckFails) {
            throw new IOException("TCP " + port + " is in use");
        }
    }

    public void refuseJoinPortCheck() {
        portCheckFails = true;
    }

    @Override
    public void refuseTakenTunnelPort(int port) {}

    @Override
    public List<SocketTable.Connection> connections() {
        return List.of();
    }

    public void setConntrack(Conntrack table) {
        conntrack = table;
    }

    @Override
    public Conntrack conntrack() {
        return conntrack;
    }

    @Override
    public List<IpAddress> dnsServers() {
        return List.of();
    }

    @Override
    public ByteCounts linkBytes(String name) {
        return ByteCounts.ZERO;
    }
}
