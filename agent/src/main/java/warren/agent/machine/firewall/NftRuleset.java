// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.ExposedMachine;
import warren.agent.machine.kernel.DockerBridge;
import warren.agent.machine.kernel.Forwarding;
import warren.agent.machine.kernel.NodeNetwork;
import warren.agent.machine.kernel.PolicyRules;
import warren.control.text.NameHash;
import warren.linux.netfilter.NftChain;
import warren.linux.netfilter.NftChanges;
import warren.net.IpAddress;
import warren.net.IpPrefix;
import warren.net.port.FixedPorts;

/// The inputs from which this node's nftables table is generated. Immutable.
///
/// @param tunnel the name of the tunnel's interface
/// @param overlay the overlay network's two prefixes, first IPv4, then IPv6
/// @param nodes the prefix of all node addresses
/// @param containers the source filters of this node's containers
/// @param borrowed the forwarding that was enabled only for the overlay network
/// @param ports the ports of the tunnel and of path probes
/// @param vxlanSenders nodes that may send by VXLAN
/// @param isolation the isolated networks
/// @param devices the devices whose gateway is this node
public record NftRuleset(
        String tunnel,
        List<IpPrefix> overlay,
        IpPrefix nodes,
        List<SourceFilter> containers,
        Forwarding.Borrowed borrowed,
        Ports ports,
        List<VxlanSender> vxlanSenders,
        Isolation isolation,
        HostPorts hostPorts,
        Devices devices,
        List<Forwarder> forwarders,
        AccessFilters access,
        UnusedAddresses unused,
        FailClosedMarks marks,
        WorkerRules workers,
        PortMappingRules published) {
    /// The port for probes that arrive through the tunnel, whatever the tunnel's own port is.
    public static final int INSIDE_PORT = FixedPorts.INSIDE_TUNNEL;

    /// The table's name. Its family is `inet`.
    static final String TABLE = "warren";

    public NftRuleset {
        overlay = List.copyOf(overlay);
        containers = List.copyOf(containers);
        vxlanSenders = List.copyOf(vxlanSenders);
    }

    /// What a node on a trusted subnet may send without encryption.
    ///
    /// @param address its IPv4 address on the underlay
    /// @param subnet the trusted subnet that contains this address
    /// @param prefixes the overlay IPv4 addresses it owns; its IPv6 addresses end with the same
    ///     bits
    public record VxlanSender(IpAddress address, IpPrefix subnet, List<IpPrefix> prefixes) {
        public VxlanSender {
            prefixes = List.copyOf(prefixes);
        }

        static List<IpPrefix> subnets(List<VxlanSender> senders) {
            return senders.stream().map(VxlanSender::subnet).distinct().toList();
        }

        /// Splits the prefixes that contain `source` so that none does.
        public VxlanSender without(IpAddress source) {
            List<IpPrefix> rest = IpPrefix.without(prefixes, source);
            return new VxlanSender(address, subnet, rest);
        }
    }

    /// Networks whose containers reach only each other.
    ///
    /// @param all the IPv4 and IPv6 ranges that hold such networks
    /// @param here the networks with a container on this node. The node forwards nothing between
    ///     the overlay and any other isolated network
    /// @param internal those of `here` whose containers have no external access
    public record Isolation(List<IpPrefix> all, List<IpPrefix> here, List<IpPrefix> internal) {
        public static final Isolation NONE = new Isolation(List.of(), List.of(), List.of());

        public Isolation {
            all = List.copyOf(all);
            here = List.copyOf(here);
            internal = List.copyOf(internal);
        }
    }

    /// The source addresses that a container may use.
    ///
    /// @param link the host's end of its veth pair, which need not exist yet
    /// @param addresses empty if it may send nothing
    public record SourceFilter(String link, List<IpAddress> addresses) {
        public SourceFilter {
            addresses = List.copyOf(addresses);
        }
    }

    /// @param port the UDP port of their WireGuard interface
    /// @param isolated the range that holds the isolated networks; null if there is none
    public record Devices(int port, @Nullable IpPrefix isolated, List<DeviceFilter> all) {
        public static final Devices NONE = new Devices(0, null, List.of());

        public Devices {
            all = List.copyOf(all);
        }
    }

    /// @param network the prefix of the device's network
    /// @param dnsServer where it sends DNS queries
    /// @param expires null if it does not
    /// @param ownAddress the address that the device itself uses for `address`
    public record DeviceFilter(
            IpAddress address,
            IpPrefix network,
            IpAddress dnsServer,
            @Nullable Instant expires,
            IpAddress ownAddress) {}

    /// @param link of the namespace that forwards to the machine
    public record Forwarder(String link, ExposedMachine machine) {
        IpAddress target() {
            return machine.target();
        }
    }

    /// @param tunnel the UDP port of the tunnel's device
    /// @param probes the UDP port of the agent's socket for probes
    /// @param relay the UDP port of its socket for probes to the relay's port; 0 if it has none
    /// @param webSocketOnly whether the tunnel's port is closed to the underlay
    public record Ports(int tunnel, int probes, int relay, boolean webSocketOnly) {
        public Ports(int tunnel, int probes, int relay) {
            this(tunnel, probes, relay, false);
        }

        public Ports onlyWebSocket() {
            return new Ports(tunnel, probes, relay, true);
        }
    }

    static boolean owns(NftChain chain) {
        return owns(NftChanges.Place.of(chain));
    }

    static boolean owns(NftChanges.Place place) {
        return place.family().equals("inet") && place.table().equals(TABLE);
    }

    /// The script for `nft -f`, for a host that may have a firewall.
    ///
    /// @param missing the features that the kernel lacks
    public String text(Set<NftFeature> missing) {
        return content(missing, HostFilters.BOTH, Map.of()).replacement();
    }

    /// @param refused see [RefusedPackets]
    TableContent content(Set<NftFeature> missing, HostFilters host, Map<String, Long> refused) {
        boolean counted = !missing.contains(NftFeature.NAMED_COUNTERS);
        boolean probed = !missing.contains(NftFeature.PORT_REWRITING);
        boolean fib = !missing.contains(NftFeature.FIB);
        boolean forwards = !containers.isEmpty() || !devices.all.isEmpty();
        boolean nat = !missing.contains(NftFeature.MASQUERADE);
        List<VxlanSender> senders = fib ? vxlanSenders : List.of();
        NftScript script = new NftScript(variables(missing), host);
        AccessChains rules =
                new AccessChains(
                        script,
                        access,
                        overlay.getLast(),
                        !senders.isEmpty(),
                        workers.apply() ? machineLinks() : List.of());
        // Each call appends to the chains, so the order matters: counters must see probes under the
        // tunnel's port, and must not blame the host's firewall for what isolation refuses.
        ShortcutRules.addTunnel(script, tunnel, ports, counted);
        FailClosedRules.addIngress(script);
        if (marks.forRouting()) {
            MarkRules.add(script, List.of(overlay.getFirst(), overlay.getLast(), nodes));
        }
        rules.addQuarantine(workers);
        published.addTo(script, missing);
        SpoofingRules.add(
                script, this, senders, counted && fib, !missing.contains(NftFeature.DYNAMIC_SETS));
        if (probed) {
            ProbeRules.addOutgoing(script, ports);
        }
        if (ports.webSocketOnly) {
            TransportRules.closeUdp(script);
        }
        if (nat) {
            ForwarderRules.add(script, forwarders, !isolation.internal.isEmpty());
            if (probed && fib) {
                ForwarderRules.addUdpReplies(script, forwarders);
            }
        }
        List<String> open = new ArrayList<>(machineLinks());
        if (!open.isEmpty()) {
            access.targets().forEach(it -> open.remove(it.link()));
        }
        workers.addTo(script, open);
        IsolationRules.addForwarding(script, isolation, !containers.isEmpty());
        TransitRules.add(script, borrowed);
        if (!containers.isEmpty()) {
            rules.addPending();
        }
        rules.addFilters(counted ? refused : null, !missing.contains(NftFeature.CONNECTION_LABELS));
        rules.addReach();
        if (counted) {
            CounterPair.addUnderlay(script, ports.relay != 0, senders, devices);
        }
        ShortcutRules.addInput(script);
        if (counted) {
            CounterPair.addOverlay(script, forwards, fib);
        }
        if (forwards) {
            ResolverRules.add(script, devices, missing);
        }
        hostPorts.addTo(script, workers.apply());
        if (probed) {
            ProbeRules.addIncoming(script, ports, !senders.isEmpty());
        }
        if (forwards) {
            NatRules.addMssClamping(script);
        }
        if (nat && !containers.isEmpty()) {
            NatRules.addMasquerading(script);
        }

        if (nat
                && fib
                && !missing.contains(NftFeature.REJECT)
                && !missing.contains(NftFeature.EARLY_REJECT)) {
            unused.addTo(script);
        }
        if (!missing.contains(NftFeature.LIMITED_SETS)) {
            RefusalRules.add(script);
        }
        FailClosedRules.orderChains(script);
        return script.content();
    }

    private List<String> machineLinks() {
        return forwarders.stream().map(Forwarder::link).toList();
    }

    /// Whether the two rulesets differ at most in their containers and access rules, so that the
    /// [CounterPair]s count the same packets in both.
    boolean hasSameNodeAs(NftRuleset other) {
        return other.equals(
                new NftRuleset(
                        tunnel,
                        overlay,
                        nodes,
                        other.containers,
                        borrowed,
                        ports,
                        vxlanSenders,
                        isolation,
                        hostPorts,
                        devices,
                        other.forwarders,
                        other.access,
                        other.unused,
                        marks,
                        other.workers,
                        other.published));
    }

    private Map<String, String> variables(Set<NftFeature> missing) {
        String count = missing.contains(NftFeature.COUNTERS) ? "" : "counter ";
        String refuse =
                missing.contains(NftFeature.REJECT)
                        ? "drop"
                        : "reject with icmpx type admin-prohibited";
        // Docker may create the bridge at any time, and isolation must hold from its first packet.
        String bridge = Objects.requireNonNullElse(marks.dockerBridge(), DockerBridge.NAME);
        Map<String, String> all =
                new HashMap<>(
                        Map.of(
                                "tunnel",
                                NftScript.quote(tunnel),
                                "port",
                                String.valueOf(ports.tunnel),
                                "containers",
                                '"' + NodeNetwork.CONTAINER_LINKS + "*\"",
                                "gwbridge",
                                NftScript.quote(bridge),
                                "gateway",
                                NodeNetwork.GATEWAY_IPV4.toString(),
                                "overlay4",
                                overlay.getFirst().toString(),
                                "overlay6",
                                overlay.getLast().toString(),
                                "nodes",
                                nodes.toString(),
                                "drop",
                                count + "drop",
                                "refuse",
                                count + refuse));
        all.put("record", missing.contains(NftFeature.LIMITED_SETS) ? "" : RefusalRules.RECORD);
        return all;
    }

    /// What this ruleset enforces, one line each. A ruleset that enforces all of it can substitute
    /// for this one: rules for interfaces that are gone do no harm, and stale probe ports affect
    /// only path discovery.
    Set<String> guarantees() {
        Set<String> all = new TreeSet<>();
        all.add("network " + List.of(tunnel, ports.tunnel, overlay, nodes));
        all.add("checked " + FailClosedRules.CHECKED);
        if (marks.dockerBridge() != null) {
            all.add("bridge " + marks.dockerBridge());
        }
        if (marks.forRouting()) {
            all.add("mark " + PolicyRules.MARK);
        }
        all.add("served " + new TreeSet<>(hostPorts.served()));
        all.add(
                "served to nodes "
                        + new TreeSet<>(hostPorts.servedToNodes())
                        + " "
                        + hostPorts.joinPort());
        Stream<String> senders = vxlanSenders.stream().map(it -> it.address + " " + it.prefixes);
        all.add("vxlan " + senders.sorted().toList());
        containers.forEach(it -> all.add("container " + it.link + " " + it.addresses));
        devices.all.forEach(it -> all.add("device " + it.address + " " + it.expires));
        forwarders.forEach(it -> all.add("exposed " + it.link + " " + it.target()));
        published.forwards().forEach(it -> all.add("published " + it));
        if (!access.equals(AccessFilters.NONE)) {
            all.add("access " + access.digest());
        }
        if (workers.apply()) {
            all.add("admins " + NameHash.of(workers.toString(), 32));
        }
        borrowed.ipv4().forEach(link -> all.add("borrowed " + link));
        if (borrowed.ipv6() != null) {
            all.add("borrowed IPv6");
        }
        isolation.here.forEach(network -> all.add("isolated " + network));
        isolation.internal.forEach(network -> all.add("internal " + network));
        return all;
    }
}
