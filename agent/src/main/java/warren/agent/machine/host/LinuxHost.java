// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.host;

import java.io.Closeable;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.Attacher;
import warren.agent.machine.container.Container;
import warren.agent.machine.container.Forwarders;
import warren.agent.machine.container.VethAttacher;
import warren.agent.machine.dns.DnsHandler;
import warren.agent.machine.dns.DnsListeners;
import warren.agent.machine.dns.HostResolvers;
import warren.agent.machine.dns.LinuxDnsListeners;
import warren.agent.machine.ebpf.FailClosedFilters;
import warren.agent.machine.ebpf.FastPath;
import warren.agent.machine.firewall.AddressTranslator;
import warren.agent.machine.firewall.ContainerDnsRules;
import warren.agent.machine.firewall.NamespaceTranslator;
import warren.agent.machine.firewall.Netfilter;
import warren.agent.machine.firewall.PacketFilter;
import warren.agent.machine.forwarder.ForwarderProcesses;
import warren.agent.machine.kernel.ByteCounts;
import warren.agent.machine.kernel.Conntrack;
import warren.agent.machine.kernel.Kernel;
import warren.agent.machine.kernel.NetlinkKernel;
import warren.agent.machine.kernel.ReservedPorts;
import warren.agent.machine.kernel.SocketTable;
import warren.agent.machine.process.ProcessStarter;
import warren.agent.machine.process.ServiceInstance;
import warren.agent.machine.tunnel.Launcher;
import warren.agent.machine.tunnel.Tunnel;
import warren.agent.machine.tunnel.WgProfile;
import warren.control.Diagnosis;
import warren.linux.conntrack.TrackedFlow;
import warren.linux.namespace.NetworkNamespace;
import warren.linux.route.NetworkEvent;
import warren.linux.route.NetworkMonitor;
import warren.linux.sockdiag.TcpConnections;
import warren.net.IpAddress;
import warren.net.IpPrefix;
import warren.net.WebSocketUrl;
import warren.websocket.JoinStream;
import warren.websocket.ProxySettings;

/// The real machine, seen from the network namespace of the calling thread.
public final class LinuxHost implements Host {
    private static final Logger LOG = System.getLogger(LinuxHost.class.getName());

    private final Tunnel tunnel;
    private final SecureRandom random = new SecureRandom();
    private final Map<Path, ServiceInstance> services = new ConcurrentHashMap<>();

    public LinuxHost(Tunnel tunnel) {
        this.tunnel = tunnel;
    }

    @Override
    public Instant instant() {
        return Instant.now();
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public void sleep(long nanos) throws IOException {
        try {
            TimeUnit.NANOSECONDS.sleep(nanos);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new IOException("the agent is stopping");
        }
    }

    @Override
    public void start(String name, Runnable work) {
        Thread.ofPlatform().name(name).daemon(true).start(work);
    }

    @Override
    public Loop loop(String name, Loop.TimerHandler timerHandler) {
        return new ThreadLoop(name, timerHandler);
    }

    @Override
    public RandomGenerator random() {
        return random;
    }

    @Override
    public Tunnel tunnel() {
        return tunnel;
    }

    @Override
    public Kernel openKernel() throws IOException {
        return NetlinkKernel.open();
    }

    @Override
    public PacketFilter openFilter(Path runDirectory) {
        return new Netfilter(runDirectory);
    }

    @Override
    public FailClosedFilters loadFailClosedFilters() throws IOException {
        return FailClosedFilters.load();
    }

    @Override
    public void removeFailClosedFilters() throws IOException {
        FailClosedFilters.remove();
    }

    @Override
    public FastPath loadFastPath(int vni, IpPrefix ipv6) throws IOException {
        return FastPath.load(vni, ipv6);
    }

    @Override
    public boolean turnOffFastPath() throws IOException {
        return FastPath.turnOffAll();
    }

    @Override
    public boolean removeFastPath() throws IOException {
        return FastPath.remove();
    }

    @Override
    public Forwarders forwarders(Path runDirectory) {
        return new ForwarderProcesses(runDirectory.resolve("exposed"));
    }

    @Override
    public Attacher openAttacher() throws IOException {
        return VethAttacher.open();
    }

    @Override
    public Closeable watch(Consumer<NetworkEvent> changed) throws IOException {
        NetworkMonitor monitor = NetworkMonitor.open(EnumSet.allOf(NetworkMonitor.Topic.class));
        start("kernel-events", () -> receive(monitor, changed));
        return monitor::close;
    }

    private static void receive(NetworkMonitor events, Consumer<NetworkEvent> changed) {
        try {
            for (var event = events.receive(); event != null; event = events.receive()) {
                if (isRelevant(event)) {
                    changed.accept(event);
                }
            }
        } catch (IOException e) {
            LOG.log(
                    Level.WARNING,
                    "netlink notifications stopped, polling instead reason={0}",
                    e.getMessage());
        }
    }

    /// Ignores routine neighbour changes. Only the removal of an entry that VXLAN needs matters,
    /// and those are link-local.
    private static boolean isRelevant(NetworkEvent event) {
        return switch (event) {
            case NetworkEvent.NeighbourChanged _ -> false;
            case NetworkEvent.NeighbourRemoved gone ->
                    gone.neighbour().address().toInetAddress().isLinkLocalAddress();
            default -> true;
        };
    }

    @Override
    public GossipSocket openGossip(IpAddress address, int port, GossipSocket.Receiver receiver)
            throws IOException {
        return UdpGossipSocket.open(address, port, receiver);
    }

    @Override
    public PingSocket openPings(LongConsumer onReply) throws IOException {
        return RawPingSocket.open(onReply);
    }

    @Override
    public BitSet sendPings(
            IpAddress address, int count, int enough, int size, Supplier<Duration> timeout) {
        try {
            return RawPingSocket.ping(address, count, enough, size, random().nextLong(), timeout);
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "ping failed to={0} reason={1}", address, e.getMessage());
            return new BitSet();
        }
    }

    @Override
    public void connect(IpAddress address, int port, Duration timeout) throws IOException {
        TestTraffic.connect(address, port, timeout);
    }

    @Override
    public List<SocketTable.Listener> listeners(boolean tcp) throws IOException {
        return SocketTable.listeners(tcp);
    }

    @Override
    public int resetAcceptedConnections(Set<IpAddress> addresses) throws IOException {
        return TcpConnections.resetAccepted(addresses);
    }

    @Override
    public <T> T inside(@Nullable Container container, NetworkNamespace.Work<T, IOException> work)
            throws IOException {
        if (container == null) {
            return work.run();
        }
        try (NetworkNamespace namespace = container.openNamespace()) {
            return namespace.run(work);
        }
    }

    @Override
    public void scanConntrack(Container container, Consumer<TrackedFlow> receiver)
            throws IOException {
        try (NetworkNamespace namespace = container.openNamespaceIfPresent()) {
            if (namespace != null
                    && !namespace.run(
                            () ->
                                    TrackedFlow.scan(receiver)
                                            || container.isExposed()
                                            || ContainerDnsRules.isLoaded())) {
                throw new IOException("the container does not track its connections");
            }
        }
    }

    @Override
    public @Nullable String sendNewFlow(IpAddress address) {
        return TestTraffic.sendNewFlow(address);
    }

    @Override
    public ProbeSocket openProbes(ProbeSocket.Receiver receiver) throws IOException {
        return UdpProbeSocket.open(receiver);
    }

    @Override
    public boolean relay(Path directory) throws IOException {
        return ensure(directory, ServiceInstance::relay);
    }

    @Override
    public boolean webSocket(Path directory) throws IOException {
        return ensure(directory, ServiceInstance::webSocket);
    }

    private boolean ensure(Path directory, BiFunction<ProcessStarter, Path, ServiceInstance> create)
            throws IOException {
        ServiceInstance instance = services.get(directory);
        if (instance == null) {
            var starter = new ProcessStarter(Launcher.ofThisProcess(), System.getenv());
            instance = create.apply(starter, directory);
            services.put(directory, instance);
        }
        return instance.ensure();
    }

    @Override
    public List<Diagnosis> outdatedProcesses() {
        String launcher = System.getenv(Launcher.VARIABLE);
        List<Diagnosis> problems = new ArrayList<>();
        if (launcher != null) {
            Stream.ofNullable(new ProcessStarter(List.of(launcher), System.getenv()).agentProblem())
                    .forEach(problems::add);
        }
        Stream.ofNullable(tunnel().replacementProblem()).forEach(problems::add);
        services.values().forEach(it -> Stream.ofNullable(it.problem()).forEach(problems::add));
        return problems;
    }

    @Override
    public @Nullable Diagnosis wgProblem() {
        return new WgProfile(Path.of("/")).problem();
    }

    @Override
    public JoinConnection dial(InetAddress address, int port) throws IOException {
        return TcpJoinConnection.open(address, port);
    }

    @Override
    public JoinConnection dial(WebSocketUrl url, ProxySettings proxies) throws IOException {
        return new JoinConnection.WebSocket(JoinStream.open(url, proxies));
    }

    @Override
    public JoinPort listen(int port, JoinHandler handler) throws IOException {
        return JoinListener.start(JoinListener.bind(port), handler);
    }

    @Override
    public @Nullable JoinConnection awaitIssuer(
            int port, byte[] greeting, Duration timeout, BooleanSupplier giveUp)
            throws IOException {
        return new IssuerListener(JoinListener.bind(port), greeting).await(timeout, giveUp);
    }

    @Override
    public DnsListeners openDns(DnsHandler onHost, DnsHandler inContainers) throws IOException {
        return new LinuxDnsListeners(onHost, inContainers, random());
    }

    @Override
    public AddressTranslator openTranslator() {
        return new NamespaceTranslator();
    }

    @Override
    public void reservePorts(Set<Integer> ports, Path runDirectory) {
        try {
            ReservedPorts.set(ports, runDirectory);
        } catch (IOException e) { // the node nearly always works without it
            LOG.log(Level.WARNING, "cannot update the reserved ports reason={0}", e.toString());
        }
    }

    @Override
    public void refuseTakenJoinPort(int port) throws IOException {
        JoinListener.bind(port).close();
    }

    @Override
    public void refuseTakenTunnelPort(int port) throws IOException {
        new DatagramSocket(port).close();
    }

    @Override
    public List<SocketTable.Connection> connections() throws IOException {
        return SocketTable.established();
    }

    @Override
    public Conntrack conntrack() throws IOException {
        return Conntrack.read();
    }

    @Override
    public List<IpAddress> dnsServers() throws IOException {
        return HostResolvers.ofContainers();
    }

    @Override
    public ByteCounts linkBytes(String name) throws IOException {
        return ByteCounts.ofLink(name);
    }
}
