// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.why.resolve;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.Container;
import warren.agent.machine.device.Device;
import warren.agent.machine.firewall.StableRules;
import warren.agent.membership.map.LiveMap;
import warren.agent.membership.map.NetworkMap;
import warren.agent.membership.map.SharedSubnets;
import warren.agent.membership.member.GossipLoop;
import warren.agent.membership.member.MembersView;
import warren.agent.membership.member.NodeLookup;
import warren.agent.naming.names.KnownAddresses;
import warren.agent.naming.names.NameView;
import warren.agent.naming.names.Names;
import warren.cluster.node.ContainerNetwork;
import warren.cluster.node.Member;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.secret.Eviction;
import warren.control.Diagnosis;
import warren.control.RefusedException;
import warren.control.text.NameList;
import warren.control.text.NameText;
import warren.net.IpAddress;

/// Finds what a user means by the name of a node or a container, or by an address. Thread-safe.
public record TargetResolver(LiveMap map, GossipLoop gossip, Names names) {
    /// The length of an IPv6 address with an embedded IPv4 address. Members may send text of any
    /// length.
    private static final int LONGEST_ADDRESS = 45;

    /// The code of a refusal whose reason is that a name leads nowhere.
    public static final String UNKNOWN_NAME = "unknown-name";

    public static boolean isUnknownName(RefusedException refused) {
        return refused.problem().code().equals(UNKNOWN_NAME);
    }

    /// The only node, container or device with a name or an address.
    ///
    /// @throws RefusedException saying what is wrong with the name or the address
    public Target resolve(String wanted) throws RefusedException {
        List<Target> found = find(wanted);
        if (found.isEmpty()) {
            throw notFound(wanted);
        }
        if (found.size() > 1) {
            var all = found.stream().map(it -> it.address() + " on " + it.nodeName()).toList();
            throw RefusedException.of(
                    found.size() + " containers are called " + wanted + ": " + NameList.of(all, 5),
                    "specify one by its address");
        }
        return found.getFirst();
    }

    /// The node with a name or an address, or else all such containers and devices, each once.
    public List<Target> find(String wanted) throws RefusedException {
        for (String name : NameText.spellings(wanted)) {
            IpAddress address = parse(name);
            Target exact = address == null ? node(name, String::equals) : at(address);
            List<Target> found = exact == null ? containers(name) : List.of(exact);
            if (found.isEmpty()) {
                found = Stream.ofNullable(node(name, String::equalsIgnoreCase)).toList();
            }
            if (!found.isEmpty()) {
                return found;
            }
        }
        return List.of();
    }

    /// Like [#find], but also accepts `SERVICE.PROJECT` and the names that a worker's limits hide.
    /// A client needs no name
    /// in DNS.
    public List<Target> findSources(String wanted) throws RefusedException {
        List<Target> found = find(wanted);
        if (!found.isEmpty()) {
            return found;
        }
        List<IpAddress> addresses = new ArrayList<>(names.hiddenAt(wanted));
        KnownAddresses known = names.addresses().known();
        known.find(NamedAddress.ofTitle(wanted)).stream()
                .filter(known::hasOwnTable)
                .forEach(addresses::add);
        return distinct(replicasAt(addresses, wanted));
    }

    private List<Target> distinct(List<Target> attachments) {
        Set<IpAddress> seen = new HashSet<>();
        return attachments.stream().filter(it -> seen.addAll(addressesOf(it))).toList();
    }

    boolean owns(Member peer, IpAddress address) {
        return peer.id().equals(map.get().owner(address));
    }

    /// Identifies a destination on every node: a node by its ID, and a container by its address, if
    /// possible on a network that it shares with the source.
    public String handleFor(Target source, Target destination) {
        List<ContainerNetwork> shared = addressesOf(source).stream().map(this::network).toList();
        return addressesOf(destination).stream()
                .min(Comparator.comparing(it -> !shared.contains(network(it))))
                .map(IpAddress::toString)
                .orElse(nodeId(destination).toString());
    }

    public NodeId nodeId(Target target) {
        return target.node() == null ? map.get().own().id() : target.node().id();
    }

    IpAddress tunnelAddress(Target target) {
        return NodeAddress.of(map.get().cluster().id(), nodeId(target));
    }

    /// The IPv4 addresses that a container or device has on all its networks; empty for a node.
    List<IpAddress> addressesOf(Target target) {
        IpAddress address = target.workload();
        if (address == null) {
            return List.of();
        }
        Member peer = target.node();
        Stream<IpAddress> others =
                peer == null
                        ? localAddresses(address)
                        : names.viewOf(List.of()).everywhere(target.name()).stream()
                                .filter(
                                        it ->
                                                owns(peer, it)
                                                        && target.name().equals(names.nameOf(it)));
        return Stream.concat(Stream.of(ipv4(address)), others).distinct().toList();
    }

    private Stream<IpAddress> localAddresses(IpAddress address) {
        NetworkMap now = map.get();
        Device device = now.device(address);
        if (device != null) {
            return device.attachmentsIn(now.local().devices()).stream().map(Device::address);
        }
        Container container = now.container(address);
        return now.local().containers().stream()
                .filter(it -> container != null && it.netns().equals(container.netns()))
                .map(Container::address);
    }

    /// The names of the networks that an end is on, in alphabetical order.
    List<String> networksOf(Target end) {
        return end.isNode()
                ? List.of(Names.COMMON_NETWORK)
                : addressesOf(end).stream()
                        .map(it -> names.title(network(it)))
                        .distinct()
                        .sorted()
                        .toList();
    }

    ContainerNetwork network(IpAddress address) {
        return map.get().cluster().network().around(ipv4(address));
    }

    /// A container's IPv6 address ends with its IPv4 address.
    private static IpAddress ipv4(IpAddress address) {
        return IpAddress.v4((int) address.low());
    }

    /// @param member null for the local node
    public Target node(@Nullable Member member) {
        String name = member == null ? map.get().own().name() : member.record().name();
        return new Target(name, name, member, null, true);
    }

    private @Nullable Target node(String wanted, BiPredicate<String, String> same)
            throws RefusedException {
        MembersView view = gossip.view();
        if (NodeLookup.isLocal(wanted, view, same)) {
            return node(null);
        }
        Member member = NodeLookup.matchLive(wanted, view, same);
        return member == null ? null : node(member);
    }

    /// A container on several networks appears once, with its address on the default network if it
    /// has one.
    private List<Target> containers(String name) {
        NameView view = names.viewOf(List.of());
        List<IpAddress> addresses = new ArrayList<>(view.everywhere(name));
        addresses.addAll(view.replicas(name));
        map.get().local().containers().stream()
                .filter(it -> isCalled(it, name))
                .forEach(it -> addresses.add(it.address()));
        addresses.sort(
                Comparator.comparing((IpAddress it) -> !network(it).isCommon())
                        .thenComparing(Comparator.naturalOrder()));
        return distinct(replicasAt(addresses, name));
    }

    /// The containers that a name of the form `NAME.NETWORK` means for the clients on that network.
    List<Target> findQualified(String wanted) {
        List<IpAddress> found = new ArrayList<>();
        for (int dot = wanted.indexOf('.'); dot > 0; dot = wanted.indexOf('.', dot + 1)) {
            String network = wanted.substring(dot + 1);
            names.viewOf(List.of()).everywhere(wanted.substring(0, dot)).stream()
                    .filter(it -> names.title(network(it)).equalsIgnoreCase(network))
                    .forEach(found::add);
        }
        return replicasAt(found, wanted);
    }

    private static boolean isCalled(Container container, String name) {
        return name.equalsIgnoreCase(container.title()) || name.equals(container.name());
    }

    List<Target> replicasAt(List<IpAddress> addresses, String name) {
        NetworkMap now = map.get();
        List<Target> all = new ArrayList<>();
        for (IpAddress address : addresses) {
            // After an address conflict, the address of a local container leads to another node.
            Container local = now.container(address);
            NodeId owner = local != null && isCalled(local, name) ? null : now.owner(address);
            all.add(on(owner == null ? null : now.member(owner), address));
        }
        all.sort(Comparator.comparing(Target::nodeName).thenComparing(Target::name));
        return all;
    }

    /// Whatever has an overlay address on a node, which may be that node itself.
    ///
    /// @param member null for the local node
    public Target on(@Nullable Member member, IpAddress address) {
        Target node = node(member);
        IpAddress ipv4 = ipv4(address);
        if (ipv4.equals(map.get().local().addresses().host())
                || names.viewOf(List.of()).nodes(node.name()).contains(ipv4)) {
            return node.at(address);
        }
        Container local = member == null ? map.get().container(address) : null;
        String name = local == null || local.isUnnamed() ? names.nameOf(ipv4) : local.title();
        return new Target(
                Objects.requireNonNullElse(name, address.toString()),
                node.name(),
                member,
                address,
                false);
    }

    public static @Nullable IpAddress parse(String text) {
        try {
            return text.length() <= LONGEST_ADDRESS
                            && text.matches("[0-9.]+|[0-9a-fA-F:.]*:[0-9a-fA-F:.]*")
                    ? IpAddress.parse(text)
                    : null;
        } catch (IllegalArgumentException _) {
            return null;
        }
    }

    /// The eviction of the node that once had a name or id; null if there was none.
    public @Nullable Eviction eviction(String wanted) {
        for (String name : NameText.spellings(wanted)) {
            for (Eviction each : gossip.keyring().evictions()) {
                if (name.equalsIgnoreCase(each.name())
                        || name.equalsIgnoreCase(each.evicted().toString())) {
                    return each;
                }
            }
        }
        return null;
    }

    static Diagnosis loopback(String wanted, String source) {
        return Diagnosis.of(
                        wanted
                                + " is "
                                + source
                                + " itself, so the connection never enters the overlay network")
                .fix(
                        "to reach another container or a node, use its name, both here and in the application");
    }

    public RefusedException notFound(String wanted) {
        Diagnosis hidden = names.hidden(wanted);
        if (hidden != null) {
            return hidden.refusal();
        }
        NetworkMap now = map.get();
        List<String> unreachable =
                now.peers().stream()
                        .filter(peer -> !now.carriesTraffic(peer.id()))
                        .map(peer -> peer.record().name())
                        .toList();
        Diagnosis unknown =
                Diagnosis.of(UNKNOWN_NAME, "no node or running container named " + wanted);
        return names.addresses()
                .known()
                .withDeviceNames(wanted, unknown)
                .fix(
                        unreachable.isEmpty()
                                ? "see `warren peers` and `warren containers`, which also lists devices until they expire"
                                : "this node may lack the names of containers on %s, which it does not reach; see `warren status`"
                                        .formatted(NameList.of(unreachable, 3)))
                .refusal();
    }

    /// An underlay address only names its node, because nothing outside the overlay is tried.
    private Target at(IpAddress address) throws RefusedException {
        MembersView view = gossip.view();
        Target node =
                isNode(view.own(), address)
                        ? node(null)
                        : view.listed().stream()
                                .filter(it -> isNode(it.record(), address))
                                .map(this::node)
                                .findFirst()
                                .orElse(null);
        if (node == null) {
            return on(owner(address), address);
        }
        return address.equals(tunnelAddress(node)) ? node.at(address) : node;
    }

    /// Whether an address is the node's tunnel address or one of its underlay addresses.
    private boolean isNode(NodeRecord record, IpAddress address) {
        return NodeAddress.of(map.get().cluster().id(), record.id()).equals(address)
                || SharedSubnets.addresses(record.content().endpoints()).contains(address);
    }

    /// The node that owns a container's address; null if the local node owns the address.
    private @Nullable Member owner(IpAddress address) throws RefusedException {
        NetworkMap now = map.get();
        NodeId owner = now.owner(address);
        if (owner == null && address.toInetAddress().isLoopbackAddress()) {
            throw loopback(address.toString(), "the source").refusal();
        }
        if (StableRules.RANGE.contains(address)) {
            throw RefusedException.of(
                    address
                            + " is a stable address, which stands for a service inside one container",
                    "use its name, "
                            + Objects.requireNonNullElse(
                                    names.stableName(address), "NAME.vip." + Names.DOMAIN));
        }
        if (owner == null) {
            boolean inside =
                    NodeAddress.inside(now.cluster()).stream().anyMatch(it -> it.contains(address));
            throw RefusedException.of(
                    inside
                            ? "no node owns " + address + ", so no container has it"
                            : address + " is neither an overlay address nor a node address",
                    "run `warren addresses` to list address owners");
        }
        return now.member(owner);
    }
}
