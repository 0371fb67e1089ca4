// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import warren.agent.Eventually;
import warren.agent.base.config.Settings.FastPathMode;
import warren.agent.base.store.TestNodes;
import warren.agent.machine.container.AccessRule;
import warren.agent.machine.container.Container;
import warren.agent.machine.container.ContainerNames;
import warren.agent.machine.container.Ports;
import warren.agent.machine.ebpf.FastPath;
import warren.agent.machine.firewall.AccessFilters;
import warren.agent.machine.firewall.Clients;
import warren.agent.machine.firewall.HostPorts;
import warren.agent.machine.firewall.Netfilter;
import warren.agent.machine.firewall.NftRuleset;
import warren.agent.machine.firewall.PacketFilter;
import warren.agent.machine.host.LinuxHost;
import warren.agent.machine.host.Loop;
import warren.agent.machine.kernel.FakeKernel;
import warren.agent.machine.kernel.HostNetwork;
import warren.agent.machine.kernel.Kernel;
import warren.agent.machine.kernel.NetlinkKernel;
import warren.agent.machine.kernel.NodeNetwork;
import warren.agent.machine.kernel.Snapshot;
import warren.agent.machine.process.Tool;
import warren.agent.machine.tunnel.FakeTunnel;
import warren.agent.machine.tunnel.Tunnel;
import warren.agent.membership.map.LiveMap;
import warren.agent.membership.member.MembersView;
import warren.agent.naming.access.Admissions;
import warren.agent.reconcile.fastpath.FastPathStep;
import warren.cluster.node.Claim;
import warren.cluster.node.HostPort;
import warren.cluster.node.Identity;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeContent;
import warren.cluster.node.NodeRecord;
import warren.control.Diagnosis;
import warren.lab.Machine;
import warren.linux.Fd;
import warren.linux.conntrack.ConnectionTable;
import warren.linux.libc.FileCalls;
import warren.linux.libc.SocketCalls;
import warren.linux.namespace.NetworkNamespace;
import warren.linux.route.LinkSettings;
import warren.linux.route.MacAddress;
import warren.linux.route.NetworkEvent;
import warren.linux.route.NewLink;
import warren.linux.route.Rtnetlink;
import warren.linux.testing.Namespaces;
import warren.linux.tun.Tun;
import warren.net.IpAddress;
import warren.net.IpPrefix;
import warren.net.PublicKey;
import warren.paths.NewSession;
import warren.paths.PathSnapshot;
import warren.paths.SelectedPath;
import warren.paths.TunnelHealth;

/// A node's real ruleset, routes and fast path in a namespace. The test holds the far end of each
/// link, and so plays the containers, the LAN and WireGuard.
final class WiredNode implements AutoCloseable {
    static final String TUNNEL = "wg0";
    static final String LAN = "eth0";
    static final String OTHER_LAN = "eth1";
    static final String OWN = "192.0.2.1";
    static final IpPrefix TRUSTED = IpPrefix.parse("192.0.2.0/24");
    static final MacAddress HOST_MAC = new MacAddress(0x0200_0000_0001L);

    /// Has a qdisc, and an address in the block of the VXLAN peer.
    static final String SHAPED = "10.100.8.7";

    /// Each container's link is named by its address. The last two are on an isolated network.
    static final List<String> CONTAINERS =
            List.of("10.100.4.2", "10.100.4.3", SHAPED, "10.100.200.2", "10.100.200.3");

    static final NodeRecord SELF =
            record(1, "10.100.4.0/26", SHAPED + "/32", "10.100.200.2/32", "10.100.200.3/32");
    static final NodeRecord VXLAN =
            record(2, "10.100.8.0/26", "10.100.200.9/32", "10.100.201.9/32");

    /// May send by VXLAN on the other LAN link, but is reached through the tunnel.
    static final NodeRecord ONE_WAY = record(3, "10.100.9.0/26");

    /// Not on the LAN. It has a small path MTU, and an address in the block of the VXLAN peer.
    static final NodeRecord FAR = record(4, "10.100.10.0/26", "10.100.8.9/32", "10.100.200.10/32");

    /// The node's own ICMP messages are rate limited, so their number depends on timing.
    private static final String QUIET =
            "table inet quiet { chain outgoing { type filter hook output priority -500; meta l4proto { icmp, icmpv6 } drop; }; }\n";

    /// The size of `struct virtio_net_hdr`, which precedes each frame on the sockets.
    static final int OFFLOAD_BYTES = 10;

    private static final int AF_PACKET = 17;
    private static final int SOL_PACKET = 263;
    private static final int PACKET_VNET_HDR = 15;
    private static final short ALL_PROTOCOLS = Short.reverseBytes((short) 3);

    private final NetworkNamespace host = Namespaces.createUnnamed();
    private final NetworkNamespace outside = Namespaces.createUnnamed();
    private final Map<String, Fd> sockets = new HashMap<>();
    private final Arena arena = Arena.ofShared();
    private final MemorySegment buffer = arena.allocate(1 << 16);
    private final LiveMap map;
    private final FastPathMode mode;
    private final Path directory;
    private Tun tun;
    private Kernel kernel;
    private PacketFilter filter;
    private FirewallStep firewall;
    private FailClosedStep failClosed;
    private KernelStep routes;
    private VxlanStep vxlan;
    private final Map<String, List<AccessFilters.Permit>> rules = new TreeMap<>();
    FastPathStep fastPath;

    WiredNode(FastPathMode mode, Path directory) throws IOException {
        this.mode = mode;
        this.directory = directory;
        MembersView view =
                new MembersView(
                        SELF,
                        Stream.of(VXLAN, ONE_WAY, FAR)
                                .map(it -> new Member(it, nodeAddress(it), MemberState.ALIVE, 0))
                                .toList());
        map = new LiveMap(TestNodes.DESCRIPTOR, () -> view);
        map.update(
                local ->
                        local.withContainers(CONTAINERS.stream().map(WiredNode::container).toList())
                                .withLinkMtu(1420));
        var _ =
                map.setPaths(
                        new PathSnapshot(
                                Map.of(
                                        VXLAN.id(),
                                                path(
                                                        new SelectedPath.Vxlan(
                                                                List.of(), 1420, address(VXLAN)),
                                                        address(VXLAN)),
                                        ONE_WAY.id(),
                                                path(
                                                        new SelectedPath.Direct(List.of(), 1420),
                                                        address(ONE_WAY)),
                                        FAR.id(),
                                                path(
                                                        new SelectedPath.Direct(List.of(), 1250),
                                                        null)),
                                List.of(),
                                null,
                                Set.of()));
        run(this::createLinks);
        outside.run(this::openSockets);
        run(this::startAgent);
        pass();
        run(this::addNeighbours);
        Eventually.holds(
                "all links have a carrier", () -> !sh("ip link show up").contains("NO-CARRIER"));
        pass();
    }

    private static NodeRecord record(int number, String... prefixes) {
        Random random = new Random(number);
        byte[] key = new byte[32];
        random.nextBytes(key);
        NodeContent content =
                new NodeContent(
                        1,
                        1,
                        "n" + number,
                        new PublicKey(key),
                        List.of(HostPort.parse("192.0.2." + number, 51820)),
                        51821,
                        Stream.of(prefixes).map(it -> new Claim(IpPrefix.parse(it), 1)).toList(),
                        List.of(1));
        return NodeRecord.sign(
                content.withTrusted(List.of(TRUSTED)),
                Identity.generate(random),
                TestNodes.CLUSTER);
    }

    static IpAddress address(NodeRecord node) {
        return node.content().endpoints().getFirst().address();
    }

    static IpAddress nodeAddress(NodeRecord node) {
        return NodeAddress.of(TestNodes.CLUSTER, node.id());
    }

    static Container container(String address) {
        String name = "c" + address;
        return new Container(
                name,
                ContainerNames.of("n" + address),
                Path.of("/none"),
                null,
                IpAddress.parse(address),
                "eth0");
    }

    private static PathSnapshot.Path path(SelectedPath selected, IpAddress verified) {
        return new PathSnapshot.Path(
                selected,
                null,
                verified,
                false,
                false,
                Set.of(),
                NewSession.IF_NEEDED,
                TunnelHealth.PRESUMED,
                null);
    }

    private static MacAddress farMac(String link) {
        return new MacAddress(0x0600_0000_0000L | Integer.toUnsignedLong(link.hashCode()));
    }

    private static List<String> cables() {
        return Stream.concat(Stream.of(LAN, OTHER_LAN), CONTAINERS.stream()).toList();
    }

    private void createLinks() throws IOException {
        Tool.run(
                "",
                "sh",
                "-ec",
                "for each in /proc/sys/net/ipv4/conf/*/rp_filter; do echo 0 >$each; done");
        Tool.run(QUIET, "nft", "-f", "-");
        tun = Tun.open(TUNNEL);
        try (Rtnetlink links = Rtnetlink.open()) {
            for (String far : cables()) {
                boolean container = CONTAINERS.contains(far);
                LinkSettings settings =
                        container ? NodeNetwork.marked() : LinkSettings.NONE.withUp(true);
                links.linkAdd(
                        new NewLink.Veth(
                                container ? container(far).hostInterface() : far,
                                settings.withAddress(HOST_MAC),
                                new NewLink.Peer(far, 1500, farMac(far), outside)));
            }
        }
        Tool.run(
                "link set lo up\naddress add "
                        + OWN
                        + "/24 dev eth0\nroute add 192.0.2.3 dev eth1\n",
                "ip",
                "-batch",
                "-");
        Tool.run(
                "",
                "tc",
                "qdisc",
                "add",
                "dev",
                container(SHAPED).hostInterface(),
                "root",
                "pfifo");
    }

    private Void openSockets() throws IOException {
        Tool.run("", "sh", "-ec", "echo 1 >/proc/sys/net/ipv6/conf/all/disable_ipv6");
        try (Rtnetlink links = Rtnetlink.open()) {
            for (String name : cables()) {
                int index = links.link(name).index();
                links.linkSet(index, LinkSettings.NONE.withUp(true));
                Fd socket =
                        new Fd(
                                SocketCalls.socket(
                                        AF_PACKET,
                                        SocketCalls.SOCK_RAW | SocketCalls.SOCK_CLOEXEC,
                                        0));
                sockets.put(name, socket);
                assertEquals(
                        0, SocketCalls.setsockopt(socket.number(), SOL_PACKET, PACKET_VNET_HDR, 1));
                MemorySegment address = arena.allocate(20, 4); // struct sockaddr_ll
                address.asByteBuffer()
                        .order(ByteOrder.nativeOrder())
                        .putShort((short) AF_PACKET)
                        .putShort(ALL_PROTOCOLS)
                        .putInt(index);
                assertEquals(0, SocketCalls.bind(socket.number(), address));
            }
        }
        return null;
    }

    private void addNeighbours() throws IOException {
        StringBuilder script = new StringBuilder();
        String line = "neighbour replace %s lladdr %s dev %s\n";
        for (String each : CONTAINERS) {
            IpAddress ipv4 = IpAddress.parse(each);
            for (IpAddress address :
                    List.of(ipv4, NodeAddress.container(TestNodes.CLUSTER, ipv4))) {
                script.append(
                        line.formatted(address, farMac(each), container(each).hostInterface()));
            }
        }
        script.append(line.formatted(address(VXLAN), farMac(LAN), LAN));
        Tool.run(script.toString(), "ip", "-batch", "-");
    }

    private void startAgent() throws IOException {
        Tunnel tunnel = new FakeTunnel(new FakeKernel());
        kernel = NetlinkKernel.open();
        filter = new Netfilter(directory);
        vxlan = new VxlanStep(kernel, filter, map);
        fastPath = new FastPathStep(new LinuxHost(tunnel), kernel, TestNodes.DESCRIPTOR, mode);
        firewall =
                new FirewallStep(
                        kernel,
                        filter,
                        tunnel,
                        () -> new NftRuleset.Ports(51820, 40000, 0),
                        new HostPorts(List.of(), List.of(), 51820, 51821),
                        0);
        failClosed = new FailClosedStep(new LinuxHost(tunnel), kernel, filter);
        routes = new KernelStep(kernel, vxlan, failClosed);
    }

    /// The steps of a full pass that configure the kernel.
    void pass() throws IOException {
        pass(List.of(TRUSTED));
    }

    /// A periodic pass, which relies on no event.
    void pass(List<IpPrefix> trusted) throws IOException {
        run(routes::requestAudit);
        passNow(trusted);
    }

    /// A pass that follows the last one at once, because of an event about a link's filters.
    void passAfterEvent(String link) throws IOException {
        run(
                () -> {
                    var _ =
                            routes.changed(
                                    new NetworkEvent.SettingsChanged(kernel.link(link).index()));
                });
        passNow(List.of(TRUSTED));
    }

    private void passNow(List<IpPrefix> trusted) throws IOException {
        run(
                () -> {
                    List<Diagnosis> found = new ArrayList<>();
                    Snapshot before = kernel.snapshot();
                    secure(trusted);
                    firewall.open(new HostNetwork(before), found);
                    fastPath.checkRules(filter);
                    routes.enableForwarding(map.get(), before, found);
                    if (vxlan.prepare(before, 0, found)) {
                        firewall.load(map.get(), admissions(), vxlan.near(), failClosed.marks());
                    }

                    KernelStep.Links links =
                            routes.apply(map.get(), kernel.snapshot(), tun.index(), found);
                    fastPath.apply(
                            map.get(),
                            links.snapshot(),
                            links.quiet(),
                            tun.index(),
                            failClosed.attached());
                    assertEquals(List.of(), found);
                });
    }

    /// The phases of a pass that close what the map forbids.
    private void secure(List<IpPrefix> trusted) throws IOException {
        Snapshot before = kernel.snapshot();
        vxlan.publish(before, trusted);
        fastPath.restrict(map.get(), admissions().filters(), null);
        if (vxlan.stopUntrusted(map.get(), before)) {
            fastPath.withdrawInherited();
        }
        failClosed.readHost(map.get(), before);
        firewall.readHost(map.get(), before);
        firewall.load(map.get(), admissions(), vxlan.near(), failClosed.marks());
    }

    private Admissions admissions() {
        List<AccessFilters.Target> targets = new ArrayList<>();
        rules.forEach(
                (address, permits) ->
                        targets.add(
                                new AccessFilters.Target(
                                        container(address).hostInterface(),
                                        IpAddress.parse(address),
                                        permits)));
        List<IpAddress> local = CONTAINERS.stream().map(IpAddress::parse).toList();
        return rules.isEmpty()
                ? new Admissions(AccessFilters.NONE, Map.of(), Set.of(), Map.of(), List.of())
                : new Admissions(
                        new AccessFilters(targets, local, List.of(), List.of(), List.of()),
                        Map.of(),
                        Set.of(),
                        Map.of(),
                        List.of());
    }

    /// An entry of an access rule, with addresses in place of its name.
    ///
    /// @param ports as after a name, such as `:80/tcp`
    /// @param clients `*` for anyone
    static AccessFilters.Permit permit(String ports, String... clients) {
        Ports parsed = Ports.parse(ports);
        return new AccessFilters.Permit(
                List.of(clients).contains("*")
                        ? null
                        : new Clients(
                                String.join(" ", clients),
                                Stream.of(clients).map(IpAddress::parse).toList()),
                ports.isEmpty()
                        ? List.of()
                        : parsed.protocols().stream()
                                .map(it -> it.name().toLowerCase(Locale.ROOT))
                                .toList(),
                parsed.first(),
                parsed.last());
    }

    /// Changes whom a protected container admits, with the steps of a partial pass.
    void admit(String address, AccessFilters.Permit... permits) throws IOException {
        loadRule(address, permits);
        run(fastPath::admitClients);
    }

    /// The same for a pass that ends once the ruleset is loaded.
    void loadRule(String address, AccessFilters.Permit... permits) throws IOException {
        rules.put(address, List.of(permits));
        run(() -> secure(List.of(TRUSTED)));
    }

    /// Gives a container an access rule.
    void protect(String address, AccessFilters.Permit... permits) throws IOException {
        rules.put(address, List.of(permits));
        Container bare = container(address);
        Container next =
                new Container(
                        bare.name(),
                        bare.names(),
                        bare.netns(),
                        null,
                        bare.address(),
                        bare.interfaceName(),
                        AccessRule.parse("client"),
                        false,
                        List.of());
        map.update(
                local ->
                        local.withContainers(
                                local.containers().stream()
                                        .map(it -> it.equals(bare) ? next : it)
                                        .toList()));
        pass();
    }

    /// Moves this node's LAN address to a bridge, with the LAN's link as its port. The port
    /// gets another MAC address.
    ///
    /// @param learnt whether the bridge knows on which port the VXLAN peer is
    void bridgeLan(boolean learnt) throws IOException {
        sh(
                """
                ip link add br0 address %s up type bridge mcast_snooping 0
                ip link set eth0 address 2:0:0:0:0:77 master br0
                ip address flush dev eth0
                ip address add %s/24 dev br0
                ip neighbour add %s lladdr %s dev br0
                """
                        .formatted(HOST_MAC, OWN, address(VXLAN), farMac(LAN)));
        if (learnt) {
            sh("bridge fdb add " + farMac(LAN) + " dev eth0 master static");
        }
        Eventually.holds(
                "the bridge has a carrier", () -> !sh("ip link show br0").contains("NO-CARRIER"));
        pass();
    }

    /// Moves this node's LAN address to a MACVLAN on top of a bridge. It stands for a VLAN, which
    /// not every kernel has, and whose frames `br_netfilter` does not filter by default.
    void stackLanOnBridge() throws IOException {
        bridgeLan(true);
        sh(
                """
                sysctl -qew net.bridge.bridge-nf-call-iptables=0
                ip address flush dev br0
                ip link set br0 address 2:0:0:0:0:78
                ip link add upper link br0 address %s up type macvlan
                ip address add %s/24 dev upper
                ip neighbour add %s lladdr %s dev upper
                """
                        .formatted(HOST_MAC, OWN, address(VXLAN), farMac(LAN)));
        pass();
    }

    /// Routes the VXLAN peer through a gateway.
    void routeLan(String gateway) throws IOException {
        sh(
                """
                ip neighbour add %1$s lladdr 2:0:0:0:0:9 dev eth0
                ip route add %2$s via %3$s %1$s dev eth0
                """
                        .formatted(
                                gateway, address(VXLAN), gateway.contains(":") ? "inet6" : "inet"));
        pass();
    }

    /// Keeps only the containers of the default network.
    void detachIsolated() throws IOException {
        map.update(
                local ->
                        local.withContainers(local.containers().subList(0, CONTAINERS.size() - 2)));
        pass();
    }

    /// What `warren trust --remove` does before it returns.
    void distrust() throws IOException {
        run(() -> secure(List.of()));
    }

    /// A pass that ends with an exception after these steps.
    void failPass(boolean loadRuleset) throws IOException {
        run(
                () -> {
                    if (loadRuleset) {
                        secure(List.of(TRUSTED));
                    }
                    fastPath.passFailed(map.get(), filter);
                });
    }

    /// The new agent has not run a pass yet.
    void restartAgent() throws IOException {
        stopAgent();
        run(this::startAgent);
    }

    /// What `warren teardown` does.
    void removeFastPath() throws IOException {
        run(FastPath::remove);
    }

    private void stopAgent() {
        failClosed.close();
        fastPath.close();
        filter.close();
        kernel.close();
    }

    String sh(String script) throws IOException {
        return host.run(() -> Tool.run("", "sh", "-ec", script));
    }

    private void run(Loop.Task task) throws IOException {
        var _ = host.run(task.asWork()::run);
    }

    /// Sends a frame, or an IP packet from the tunnel. The kernel refuses some malformed ones.
    void inject(RandomPackets.Packet packet) {
        byte[] bytes = packet.bytes().array();
        buffer.asByteBuffer().put(packet.offload().array()).put(bytes);
        if (packet.link().equals(TUNNEL)) {
            var _ = FileCalls.write(tun.fd().number(), buffer, OFFLOAD_BYTES, bytes.length);
        } else {
            var _ =
                    SocketCalls.sendto(
                            sockets.get(packet.link()).number(),
                            buffer.asSlice(0, OFFLOAD_BYTES + bytes.length),
                            SocketCalls.MSG_DONTWAIT,
                            MemorySegment.NULL);
        }
    }

    /// Passes on what the node has sent so far, with the name of the link.
    void drain(BiConsumer<String, byte[]> receiver) throws IOException {
        for (int length; (length = tun.read(buffer, 0, 1 << 16)) > 0; ) {
            receiver.accept(TUNNEL, buffer.asSlice(0, length).toArray(ValueLayout.JAVA_BYTE));
        }
        sockets.forEach(
                (link, socket) -> {
                    for (int length;
                            (length =
                                            SocketCalls.recv(
                                                    socket.number(),
                                                    buffer,
                                                    SocketCalls.MSG_DONTWAIT))
                                    > 0; ) {
                        receiver.accept(
                                link,
                                buffer.asSlice(OFFLOAD_BYTES, length - OFFLOAD_BYTES)
                                        .toArray(ValueLayout.JAVA_BYTE));
                    }
                });
    }

    /// The node repeats these on a timer.
    static boolean isArp(String link, byte[] frame) {
        return !link.equals(TUNNEL) && ByteBuffer.wrap(frame).getChar(12) == 0x0806;
    }

    /// The last byte of each address from which conntrack knows a TCP connection.
    Set<Integer> tcpInitiators() throws IOException {
        try (ConnectionTable table = host.run(ConnectionTable::open)) {
            return table.find(it -> it.protocol() == 6).stream()
                    .map(it -> (int) it.initiator().low() & 0xff)
                    .collect(Collectors.toSet());
        }
    }

    /// Whether conntrack regards a UDP flow as a stream, whose entry has the longer timeout.
    boolean tracksUdpStream() throws IOException {
        try (ConnectionTable table = host.run(ConnectionTable::open)) {
            return !table.find(it -> it.protocol() == 17 && it.assured()).isEmpty();
        }
    }

    /// How many packets have taken the normal path.
    long forwarded() throws IOException {
        return Long.parseLong(sh(Machine.COUNT_FORWARDED).strip());
    }

    @Override
    public void close() {
        stopAgent();
        tun.close();
        sockets.values().forEach(Fd::close);
        arena.close();
        outside.close();
        host.close();
    }
}
