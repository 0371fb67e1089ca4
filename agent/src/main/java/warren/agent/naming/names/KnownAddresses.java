// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.names;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.ServiceId;
import warren.agent.membership.map.NetworkMap;
import warren.cluster.network.NetworkTable;
import warren.cluster.node.Member;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeId;
import warren.control.ConnectionSummary;
import warren.control.Diagnosis;
import warren.control.NodeRef;
import warren.control.text.NameList;
import warren.control.text.UserText;
import warren.net.IpAddress;

/// Finds who has an address and which addresses have a name, including the containers that have
/// just gone. Made for one request, because it caches its answers. Not thread-safe.
public final class KnownAddresses {
    /// @param node null if no node owns the address
    /// @param names only those that this node accepts
    record Owner(
            @Nullable NodeId node,
            PublishedContainer names,
            ConnectionSummary.Kind kind,
            boolean isRunning) {}

    private final NetworkMap map;
    private final NameTable table;
    private final NetworkTable networks;
    private final Map<NodeId, List<NamedAddress>> published;
    private final Map<IpAddress, List<FormerContainers.Former>> former;
    private final Map<IpAddress, Owner> owners = new HashMap<>();

    /// @param published the names of all nodes, including those that a worker may not publish
    KnownAddresses(
            NetworkMap map,
            NameTable table,
            NetworkTable networks,
            Map<NodeId, List<NamedAddress>> published,
            Map<IpAddress, List<FormerContainers.Former>> former) {
        this.map = map;
        this.table = table;
        this.networks = networks;
        this.published = published;
        this.former = former;
    }

    Owner owner(IpAddress address) {
        return owners.computeIfAbsent(address, this::findOwner);
    }

    private Owner findOwner(IpAddress address) {
        NodeId node = map.nodeAt(address);
        var nameless = new PublishedContainer(address, List.of());
        if (!address.isV4()) {
            return new Owner(node, nameless, ConnectionSummary.Kind.NODE, true);
        }
        PublishedContainer names = table.at(address);
        // The table lacks a worker's unlisted names, even that of the node itself.
        PublishedContainer claimed =
                node != null && map.isOtherWorker(node) ? claimedBy(node, address) : names;
        if (node != null && claimed.isNode(map.ref(node).name())) {
            return new Owner(node, nameless, ConnectionSummary.Kind.NODE, true);
        }
        if (!claimed.names().isEmpty()) {
            return new Owner(
                    node,
                    names,
                    ConnectionSummary.Kind.valueOf(table.kindOf(address).name()),
                    true);
        }
        List<Owner> gone = formerOwners(address);
        return gone.size() == 1
                ? gone.getFirst()
                : new Owner(node, nameless, ConnectionSummary.Kind.UNKNOWN, false);
    }

    /// The containers and devices that have recently had the address on the node that owns it now.
    List<Owner> formerOwners(IpAddress address) {
        return formerOwners(address, _ -> true);
    }

    /// Those that have had the address at any time since then, including the present one.
    List<Owner> ownersSince(IpAddress address, long sinceNanos) {
        return Stream.concat(
                        Stream.of(owner(address)).filter(Owner::isRunning),
                        formerOwners(address, it -> it.goneNanos() - sinceNanos >= 0).stream())
                .toList();
    }

    private List<Owner> formerOwners(IpAddress address, Predicate<FormerContainers.Former> test) {
        NodeId node = map.nodeAt(address);
        return former.getOrDefault(address, List.of()).stream()
                .filter(test)
                .filter(it -> node == null || node.equals(it.node().id()))
                .map(
                        it ->
                                new Owner(
                                        it.node().id(),
                                        accepted(it),
                                        it.isDevice()
                                                ? ConnectionSummary.Kind.DEVICE
                                                : ConnectionSummary.Kind.CONTAINER,
                                        false))
                .toList();
    }

    /// Null if no node owns the address or has owned it until recently.
    @Nullable NodeRef node(IpAddress address) {
        NodeId id = owner(address).node;
        return former.getOrDefault(address, List.of()).stream()
                .map(FormerContainers.Former::node)
                .filter(it -> it.id().equals(id))
                .findFirst()
                .map(it -> new NodeRef(it.name(), it.id().toString()))
                .orElseGet(() -> id == null ? null : map.ref(id));
    }

    /// Whether the address was in use on a node that has since left or been evicted.
    public boolean isOfDepartedNode(IpAddress address) {
        return formerOwners(address).stream()
                .anyMatch(it -> !isMember(Objects.requireNonNull(it.node)));
    }

    private boolean isMember(NodeId id) {
        Member member = map.member(id);
        return id.equals(map.own().id()) || (member != null && member.state().isListed());
    }

    private PublishedContainer claimedBy(NodeId node, IpAddress address) {
        return new PublishedContainer(
                address,
                published.getOrDefault(node, List.of()).stream()
                        .filter(it -> it.address().equals(address))
                        .map(NamedAddress::name)
                        .toList());
    }

    private PublishedContainer accepted(FormerContainers.Former gone) {
        PublishedContainer all = gone.names();
        if (gone.node().id().equals(map.own().id()) || !gone.node().isWorker()) {
            return all;
        }
        List<NamedAddress> names =
                all.names().stream().map(it -> new NamedAddress(it, all.address())).toList();
        return new PublishedContainer(
                all.address(),
                WorkerNames.of(gone.node(), true, names).stream().map(NamedAddress::name).toList());
    }

    /// The containers and devices with a name, on all networks. `web.shop` also means the service
    /// `web` of the project `shop`, and `web.backend` means `web` on that network.
    public List<IpAddress> find(String name) {
        int dot = name.lastIndexOf('.');
        String start = name.substring(0, Math.max(dot, 0));
        String end = name.substring(dot + 1);
        Stream<IpAddress> qualified =
                start.isEmpty()
                        ? Stream.empty()
                        : withName(start).filter(it -> isIn(it, start, end));
        return Stream.concat(withName(name), qualified).distinct().toList();
    }

    private boolean isIn(IpAddress address, String service, String networkOrProject) {
        return networks.title(map.cluster().network().around(address))
                        .equalsIgnoreCase(networkOrProject)
                || owner(address)
                        .names
                        .service()
                        .equals(ServiceId.hashed(networkOrProject, service));
    }

    private Stream<IpAddress> withName(String name) {
        String key = NameEncoding.key(name);
        return Stream.concat(
                table.all(key, _ -> true).stream(),
                former.values().stream()
                        .map(it -> it.getFirst().names())
                        .filter(it -> it.has(key))
                        .map(PublishedContainer::address)
                        .filter(it -> owner(it).names.has(key)));
    }

    /// Like [#find], but in any case of letters. The text may also be an address, or the name of a
    /// node, which stands for the node and its containers and devices.
    public List<IpAddress> findWithNodes(String text) {
        try {
            return Stream.ofNullable(map.inOverlay(IpAddress.parse(text))).toList();
        } catch (IllegalArgumentException _) {
            String name =
                    NamedAddress.ofTitle(text)
                            .replaceFirst("[.]" + Pattern.quote(Names.DOMAIN) + "[.]?$", "");
            List<IpAddress> all = new ArrayList<>(find(name));
            Stream.concat(Stream.of(map.own()), map.peers().stream().map(Member::record))
                    .filter(it -> it.name().equalsIgnoreCase(name))
                    .forEach(
                            node -> {
                                all.add(NodeAddress.of(map.cluster().id(), node.id()));
                                addressesOf(node.id()).forEach(all::add);
                            });
            return all;
        }
    }

    /// The addresses of all containers, devices and nodes.
    public List<IpAddress> all() {
        return published.keySet().stream().flatMap(this::addressesOf).toList();
    }

    private Stream<IpAddress> addressesOf(NodeId node) {
        return published.getOrDefault(node, List.of()).stream()
                .map(NamedAddress::address)
                .distinct()
                .filter(it -> node.equals(map.owner(it)));
    }

    /// Whether the address belongs to a running container, whose conntrack table has all of its
    /// traffic.
    public boolean hasOwnTable(IpAddress address) {
        Owner owner = owner(address);
        return owner.isRunning
                && (owner.kind == ConnectionSummary.Kind.CONTAINER
                        || owner.kind == ConnectionSummary.Kind.EXPOSED);
    }

    /// Whether a container is attached at the address, and its names will follow.
    public boolean awaitsNames(IpAddress address) {
        return owner(address).names.awaitsNames();
    }

    /// The addresses that a container or device has given up since then.
    public List<IpAddress> vacatedSince(long nanos) {
        return former.entrySet().stream()
                .filter(it -> it.getValue().getFirst().goneNanos() - nanos > 0)
                .map(Map.Entry::getKey)
                .toList();
    }

    /// The addresses of running containers that another container has had until recently.
    public Set<IpAddress> reused() {
        return former.keySet().stream().filter(this::hasOwnTable).collect(Collectors.toSet());
    }

    public Map<NodeId, List<IpAddress>> byNode(Collection<IpAddress> addresses) {
        Map<NodeId, List<IpAddress>> all = new HashMap<>();
        for (IpAddress each : addresses) {
            NodeId node = map.nodeAt(each);
            if (node != null) {
                all.computeIfAbsent(node, _ -> new ArrayList<>()).add(each);
            }
        }
        return all;
    }

    /// Why [#find] has found nothing.
    public Diagnosis unknown(String name) {
        Diagnosis hidden = WorkerReports.hidden(name, map, published);
        return hidden != null
                ? hidden
                : withDeviceNames(
                                name,
                                Diagnosis.of(
                                        "no running container or device is named "
                                                + UserText.shorten(name)))
                        .fix("list the names and networks", "warren containers");
    }

    /// Adds a hint if the name is that of a worker's device without its suffix, such as `laptop`
    /// for `laptop.vps`.
    public Diagnosis withDeviceNames(String name, Diagnosis unknown) {
        List<String> devices =
                map.peers().stream()
                        .flatMap(it -> Stream.ofNullable(it.record().content().limits()))
                        .flatMap(it -> Stream.ofNullable(it.devices()))
                        .map(it -> NamedAddress.ofTitle(name) + "." + it)
                        .filter(it -> withName(it).findAny().isPresent())
                        .distinct()
                        .sorted()
                        .toList();
        return devices.isEmpty()
                ? unknown
                : unknown.fix("use the device's full name, " + NameList.of(devices, 3));
    }
}
