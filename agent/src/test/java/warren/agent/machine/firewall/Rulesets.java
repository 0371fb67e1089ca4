// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import warren.agent.machine.container.ExposedMachine;
import warren.agent.machine.container.PortMapping;
import warren.agent.machine.kernel.Forwarding;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// Rulesets with any combination of features in use.
public final class Rulesets {
    enum Use {
        CONTAINERS,
        BORROWED,
        RELAY,
        VXLAN,
        ISOLATION,
        SERVED,
        DEVICES,
        ACCESS,
        WORKERS
    }

    private static final HostPorts NONE_SERVED = new HostPorts(List.of(), List.of(), 51820, 51821);

    static final NftRuleset FULL = without();

    private Rulesets() {}

    static NftRuleset without(Use... unused) {
        Set<Use> used = EnumSet.allOf(Use.class);
        used.removeAll(List.of(unused));
        return with(used);
    }

    static NftRuleset with(Set<Use> used) {
        var sourceFilters =
                List.of(
                        new NftRuleset.SourceFilter(
                                "wr01",
                                List.of(
                                        IpAddress.parse("10.100.4.2"),
                                        IpAddress.parse("fd22::a64:402"))),
                        new NftRuleset.SourceFilter("wr02", List.of()));
        var senders =
                List.of(
                        sender("192.0.2.2", "10.100.8.0/26", "10.100.8.3/32"),
                        sender("192.0.2.2", "10.100.9.0/24"),
                        sender("192.0.2.3"));
        var isolation =
                new NftRuleset.Isolation(
                        prefixes("10.100.192.0/18", "fd22::a64:c000/114"),
                        prefixes("10.100.200.0/24", "fd22::a64:c800/120"),
                        prefixes("10.100.200.0/24", "fd22::a64:c800/120"));
        return new NftRuleset(
                "tunnel", // a keyword of nft
                prefixes("10.100.0.0/16", "fd22::/48"),
                IpPrefix.parse("fd11:0:7::/48"),
                used.contains(Use.CONTAINERS) ? sourceFilters : List.of(),
                used.contains(Use.BORROWED)
                        ? new Forwarding.Borrowed(
                                List.of("eth0", "$drop;}#"),
                                new Forwarding.Ipv6Exceptions(List.of("eth1"), List.of("br0")))
                        : Forwarding.Borrowed.NONE,
                new NftRuleset.Ports(51820, 40000, used.contains(Use.RELAY) ? 40001 : 0),
                used.contains(Use.VXLAN) ? senders : List.of(),
                used.contains(Use.ISOLATION) ? isolation : NftRuleset.Isolation.NONE,
                used.contains(Use.SERVED)
                        ? new HostPorts(List.of(9100, 5432), List.of(22), 51820, 51821)
                        : NONE_SERVED,
                used.contains(Use.DEVICES) ? devices() : NftRuleset.Devices.NONE,
                used.contains(Use.CONTAINERS) ? forwarders() : List.of(),
                used.contains(Use.ACCESS) ? access(used.contains(Use.DEVICES)) : AccessFilters.NONE,
                new UnusedAddresses(
                        List.of(
                                block("10.100.4.0/26", "10.100.0.0/16"),
                                block("fd22::a64:400/122", "fd22::/48"),
                                block("10.100.200.0/29", "10.100.200.0/24")),
                        isolation.all()),
                FailClosedMarks.ALL,
                used.contains(Use.WORKERS)
                        ? new WorkerRules(
                                prefixes(
                                        "10.100.8.0/26",
                                        "10.100.9.3/32",
                                        "fd22::a64:800/122",
                                        "fd11:0:7::1/128"),
                                List.of(IpAddress.parse("10.100.4.7")))
                        : WorkerRules.NONE,
                used.contains(Use.CONTAINERS) ? portMappings() : PortMappingRules.NONE);
    }

    private static PortMappingRules portMappings() {
        List<PortMappingRules.Forward> forwards = new ArrayList<>();
        for (String text : List.of("10.100.4.2", "fd22::a64:402")) {
            IpAddress target = IpAddress.parse(text);
            IpAddress host = IpAddress.parse(target.isV4() ? "192.0.2.1" : "2001:db8::1");
            Stream.of(
                            new PortMapping(PortMapping.Protocol.TCP, null, 8080, 80, 2),
                            new PortMapping(PortMapping.Protocol.UDP, host, 5000, 5000, 100),
                            new PortMapping(PortMapping.Protocol.SCTP, null, 9, 9, 1))
                    .forEach(it -> forwards.add(new PortMappingRules.Forward(it, target)));
        }
        return new PortMappingRules(true, forwards);
    }

    private static UnusedAddresses.Block block(String prefix, String network) {
        return new UnusedAddresses.Block(IpPrefix.parse(prefix), IpPrefix.parse(network));
    }

    private static AccessFilters access(boolean devices) {
        var web =
                new Clients(
                        "web",
                        List.of(IpAddress.parse("10.100.4.9"), IpAddress.parse("10.100.8.9")));
        var backup = new Clients("backup", List.of(IpAddress.parse("10.100.8.10")));
        List<AccessFilters.Permit> permits =
                List.of(
                        new AccessFilters.Permit(web, List.of("tcp", "udp"), 80, 80),
                        new AccessFilters.Permit(web, List.of("udp"), 0, 65535),
                        new AccessFilters.Permit(web, List.of("tcp"), 443, 443),
                        new AccessFilters.Permit(web, List.of("tcp"), 8080, 8080),
                        new AccessFilters.Permit(web, List.of("tcp", "udp"), 9000, 9010),
                        new AccessFilters.Permit(backup, List.of(), 0, 65535),
                        new AccessFilters.Permit(null, List.of("tcp"), 9187, 9187));
        return new AccessFilters(
                IntStream.range(0, 6)
                        .mapToObj(
                                i ->
                                        new AccessFilters.Target(
                                                i == 0 && devices ? "wrdev" : "wrdb" + i,
                                                IpAddress.parse("10.100.30." + i),
                                                permits))
                        .toList(),
                web.addresses().subList(0, 1),
                List.of(IpAddress.parse("10.100.4.7")),
                List.of(),
                devices
                        ? List.of(
                                new AccessFilters.Target(
                                        "wrdev", IpAddress.parse("10.100.4.8"), permits))
                        : List.of());
    }

    private static List<NftRuleset.Forwarder> forwarders() {
        return List.of(
                forwarder("wr01", "192.168.1.20", "10.100.4.20"),
                forwarder("wr03", "127.0.0.1", "10.100.4.21"));
    }

    private static NftRuleset.Forwarder forwarder(String link, String target, String address) {
        return new NftRuleset.Forwarder(
                link,
                new ExposedMachine(
                        link,
                        IpAddress.parse(target),
                        ExposedMachine.parsePorts("445/tcp,8000-8010,53/udp"),
                        IpAddress.parse(address),
                        "warren",
                        null));
    }

    private static NftRuleset.Devices devices() {
        return new NftRuleset.Devices(
                51823,
                IpPrefix.parse("10.100.192.0/18"),
                List.of(
                        device("10.100.4.8", "10.100.0.0/16", null),
                        new NftRuleset.DeviceFilter(
                                IpAddress.parse("10.100.4.10"),
                                IpPrefix.parse("10.100.0.0/16"),
                                IpAddress.parse("10.100.0.0"),
                                null,
                                IpAddress.parse("10.100.200.8")),
                        device(
                                "10.100.200.8",
                                "10.100.200.0/24",
                                Instant.ofEpochSecond(4_000_000_000L))));
    }

    private static NftRuleset.DeviceFilter device(String address, String network, Instant expires) {
        IpPrefix prefix = IpPrefix.parse(network);
        return new NftRuleset.DeviceFilter(
                IpAddress.parse(address),
                prefix,
                prefix.address(),
                expires,
                IpAddress.parse(address));
    }

    /// [#FULL] with further containers.
    static NftRuleset withContainers(int count) {
        List<NftRuleset.SourceFilter> all = new ArrayList<>(FULL.containers());
        for (int i = 0; i < count; i++) {
            all.add(
                    new NftRuleset.SourceFilter(
                            "wr1" + i,
                            List.of(
                                    IpAddress.parse("10.100.5." + i),
                                    IpAddress.parse("fd22::5:" + i))));
        }
        return fullWith(FULL.tunnel(), all);
    }

    /// [#FULL] with random containers, access rules and clients.
    public static NftRuleset random(Random random) {
        List<NftRuleset.SourceFilter> containers = new ArrayList<>(FULL.containers());
        List<AccessFilters.Target> targets = new ArrayList<>();
        List<AccessFilters.Target> pending = new ArrayList<>();
        List<Clients> names =
                Stream.of("web", "db", "proxy")
                        .map(it -> new Clients(it, randomAddresses(random, 4)))
                        .toList();
        double protectedShare = random.nextInt(3) / 2.0;
        for (IpAddress address : randomAddresses(random, 30)) {
            String link = "wr" + address.low();
            containers.add(new NftRuleset.SourceFilter(link, List.of(address)));
            if (random.nextDouble() < protectedShare) {
                targets.add(
                        new AccessFilters.Target(
                                link,
                                address,
                                Stream.generate(() -> randomPermit(random, names))
                                        .limit(random.nextInt(9))
                                        .toList()));
            } else if (random.nextInt(4) == 0) {
                pending.add(new AccessFilters.Target(link, address, List.of()));
            }
        }
        return fullWith(
                FULL.tunnel(),
                containers,
                new AccessFilters(
                        targets,
                        randomAddresses(random, 3),
                        randomAddresses(random, 2),
                        pending,
                        randomAddresses(random, 3).stream()
                                .map(
                                        it ->
                                                new AccessFilters.Target(
                                                        "wrdev",
                                                        it,
                                                        List.of(randomPermit(random, names))))
                                .toList()));
    }

    private static List<IpAddress> randomAddresses(Random random, int bound) {
        return random.ints(random.nextInt(bound), 0, 40)
                .distinct()
                .mapToObj(it -> IpAddress.v4(0x0a640500 + it * it))
                .toList();
    }

    private static AccessFilters.Permit randomPermit(Random random, List<Clients> names) {
        Clients clients = random.nextInt(8) == 0 ? null : names.get(random.nextInt(names.size()));
        if (random.nextInt(8) == 0) {
            return new AccessFilters.Permit(clients, List.of(), 0, 65535);
        }
        int port = 80 + random.nextInt(5);
        List<String> protocols =
                List.of(List.of("tcp"), List.of("udp"), List.of("tcp", "udp"))
                        .get(random.nextInt(3));
        return new AccessFilters.Permit(clients, protocols, port, port + random.nextInt(5) / 4);
    }

    /// [#FULL] with replicas that admit each other at many ports.
    static NftRuleset withReplicas(int count, int ports) {
        return withServers(count, ports, new Clients("app", servers(count)), servers(count));
    }

    private static List<IpAddress> servers(int count) {
        return IntStream.range(0, count).mapToObj(it -> IpAddress.v4(0x0a640500 + it)).toList();
    }

    /// @param local the clients that are on this node
    static NftRuleset withServers(int count, int ports, Clients clients, List<IpAddress> local) {
        List<AccessFilters.Permit> permits =
                IntStream.range(8000, 8000 + ports)
                        .mapToObj(
                                it ->
                                        new AccessFilters.Permit(
                                                clients, List.of("tcp", "udp"), it, it))
                        .toList();
        return fullWith(
                FULL.tunnel(),
                FULL.containers(),
                new AccessFilters(
                        servers(count).stream()
                                .map(it -> new AccessFilters.Target("wr" + it.low(), it, permits))
                                .toList(),
                        local,
                        List.of(),
                        List.of(),
                        List.of()));
    }

    /// Adds three containers, of which the first `count` have a pending rule.
    static NftRuleset withPending(int count) {
        List<NftRuleset.SourceFilter> containers = withContainers(3).containers();
        List<AccessFilters.Target> pending =
                containers.stream()
                        .skip(FULL.containers().size())
                        .limit(count)
                        .map(
                                it ->
                                        new AccessFilters.Target(
                                                it.link(), it.addresses().getFirst(), List.of()))
                        .toList();
        AccessFilters access = FULL.access();
        return fullWith(
                "wg0",
                containers,
                new AccessFilters(
                        access.targets(),
                        access.local(),
                        access.quarantined(),
                        pending,
                        List.of()));
    }

    /// Has the containers of [#withPending].
    static NftRuleset withRuleOnLastContainer() {
        List<NftRuleset.SourceFilter> containers = withContainers(3).containers();
        NftRuleset.SourceFilter last = containers.getLast();
        var target = new AccessFilters.Target(last.link(), last.addresses().getFirst(), List.of());
        return fullWith(
                "wg0",
                containers,
                new AccessFilters(List.of(target), List.of(), List.of(), List.of(), List.of()));
    }

    static NftRuleset withTunnel(String name) {
        return fullWith(name, FULL.containers());
    }

    private static NftRuleset fullWith(String tunnel, List<NftRuleset.SourceFilter> containers) {
        return fullWith(tunnel, containers, FULL.access());
    }

    private static NftRuleset fullWith(
            String tunnel, List<NftRuleset.SourceFilter> containers, AccessFilters access) {
        return fullWith(tunnel, containers, access, FULL.published());
    }

    /// Published ports need an output chain, whatever the host's filters are.
    static NftRuleset withoutPublishedPorts() {
        return fullWith(FULL.tunnel(), FULL.containers(), FULL.access(), PortMappingRules.NONE);
    }

    private static NftRuleset fullWith(
            String tunnel,
            List<NftRuleset.SourceFilter> containers,
            AccessFilters access,
            PortMappingRules published) {
        return new NftRuleset(
                tunnel,
                FULL.overlay(),
                FULL.nodes(),
                containers,
                FULL.borrowed(),
                FULL.ports(),
                FULL.vxlanSenders(),
                FULL.isolation(),
                FULL.hostPorts(),
                FULL.devices(),
                FULL.forwarders(),
                access,
                FULL.unused(),
                FULL.marks(),
                WorkerRules.NONE,
                published);
    }

    static NftRuleset withSenders(List<NftRuleset.VxlanSender> senders) {
        return new NftRuleset(
                FULL.tunnel(),
                FULL.overlay(),
                FULL.nodes(),
                List.of(),
                Forwarding.Borrowed.NONE,
                FULL.ports(),
                senders,
                NftRuleset.Isolation.NONE,
                NONE_SERVED,
                NftRuleset.Devices.NONE,
                List.of(),
                AccessFilters.NONE,
                UnusedAddresses.NONE,
                FailClosedMarks.NONE,
                WorkerRules.NONE,
                PortMappingRules.NONE);
    }

    static <T> List<Set<T>> subsets(T[] all) {
        return IntStream.range(0, 1 << all.length)
                .mapToObj(
                        bits ->
                                IntStream.range(0, all.length)
                                        .filter(i -> (bits & (1 << i)) != 0)
                                        .mapToObj(i -> all[i])
                                        .collect(Collectors.toSet()))
                .toList();
    }

    static NftRuleset.VxlanSender sender(String address, String... owned) {
        return new NftRuleset.VxlanSender(
                IpAddress.parse(address),
                new IpPrefix(IpAddress.parse(address), 16),
                prefixes(owned));
    }

    private static List<IpPrefix> prefixes(String... texts) {
        return Stream.of(texts).map(IpPrefix::parse).toList();
    }
}
