// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.names;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.Readiness;
import warren.agent.machine.container.ServiceId;
import warren.agent.membership.map.NetworkMap;
import warren.agent.naming.holder.Contest;
import warren.agent.naming.holder.NameClaim;
import warren.agent.naming.names.NodeNames.Entry;
import warren.cluster.node.ContainerNetwork;
import warren.cluster.node.Member;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeId;
import warren.cluster.node.WorkerLimits;
import warren.control.ClusterContainer;
import warren.net.IpAddress;

/// The names of all containers and nodes in the cluster, indexed so that a query visits only the
/// nodes that publish its name. Thread-safe.
@SuppressWarnings("ReferenceEquality") // each input is replaced when it changes
final class NameTable {

    private final Map<NodeId, NodeNames> nodes = new HashMap<>();

    /// By [NameEncoding#key].
    private final Map<String, List<Entry>> index = new HashMap<>();

    /// The keys that have several labels and are no markers, sorted so that all names under a
    /// domain follow each other.
    private final NavigableSet<String> dotted = new TreeSet<>(NameTable::compareFromEnd);

    private final ClaimIndex claims = new ClaimIndex();
    private final Function<String, Contest.Standing> ownStandings;

    /// Changes whenever names or members change.
    private long version;

    /// Found by the first query that needs them after a change.
    private @Nullable Set<String> departedServices;

    private NetworkMap map;
    private List<NamedAddress> own = List.of();
    private Map<NodeId, List<NamedAddress>> others = Map.of();

    NameTable(NetworkMap map) {
        this.map = map;
        this.ownStandings = Contest.Standing.ofOwn(map.own().content().limits());
    }

    /// Indexes the names of the nodes whose names have changed.
    ///
    /// @param nextOthers what other nodes publish; it counts only for addresses that they own
    synchronized void update(
            NetworkMap next,
            List<NamedAddress> nextOwn,
            Map<NodeId, List<NamedAddress>> nextOthers) {
        boolean same = next.view() == map.view() && nextOwn == own && nextOthers == others;
        map = next;
        if (same) {
            return;
        }

        version++;
        departedServices = null;
        own = nextOwn;
        others = nextOthers;
        Set<NodeId> gone = new HashSet<>(nodes.keySet());
        set(map.own().id(), own);
        gone.remove(map.own().id());
        for (Member peer : map.peers()) {
            set(peer.id(), others.getOrDefault(peer.id(), List.of()));
            gone.remove(peer.id());
        }
        gone.forEach(this::remove);
    }

    /// The reservations of the nodes that have left or were forgotten. Their containers still
    /// exist, so their projects' clients must not move to another project's service.
    private Set<String> departedServices() {
        if (departedServices == null) {
            departedServices =
                    map.view().members().stream()
                            .filter(it -> !it.state().isListed())
                            .flatMap(it -> others.getOrDefault(it.id(), List.of()).stream())
                            .map(NamedAddress::name)
                            .filter(ServiceMarker::isReservation)
                            .collect(Collectors.toSet());
        }
        return departedServices;
    }

    private void set(NodeId id, List<NamedAddress> published) {
        NodeNames old = nodes.get(id);
        if (old != null && old.published.equals(published)) {
            return;
        }
        remove(id);
        NodeNames node = new NodeNames(id, published);
        nodes.put(id, node);
        claims.add(
                id,
                it ->
                        id.equals(map.own().id())
                                ? ownStandings.apply(it.key())
                                : Contest.Standing.ofOther(map.isOtherWorker(id)),
                published);
        for (NamedAddress name : published) {
            String key = name.name();
            if (ShareMarker.isMarker(key) || NameClaim.isMarker(key)) {
                continue; // no query asks for it
            }
            index.computeIfAbsent(key, _ -> new ArrayList<>(1))
                    .add(new Entry(node, name.address()));
            if (key.contains(".") && !key.endsWith(NameEncoding.RESERVED)) {
                dotted.add(key);
            }
        }
    }

    private void remove(NodeId id) {
        NodeNames node = nodes.remove(id);
        if (node == null) {
            return;
        }
        claims.remove(id, node.published);
        for (String key : node.published.stream().map(NamedAddress::name).distinct().toList()) {
            List<Entry> entries = index.get(key);
            if (entries != null && entries.removeIf(it -> it.node() == node) && entries.isEmpty()) {
                index.remove(key);
                dotted.remove(key);
            }
        }
    }

    private static int compareFromEnd(String one, String other) {
        for (int i = 1; i <= Math.min(one.length(), other.length()); i++) {
            int order = one.charAt(one.length() - i) - other.charAt(other.length() - i);
            if (order != 0) {
                return order;
            }
        }
        return one.length() - other.length();
    }

    private List<Entry> entries(String key) {
        return index.getOrDefault(key, List.of());
    }

    /// Whether a container, device or node on the given networks publishes a name.
    synchronized boolean has(String name, Predicate<ContainerNetwork> networks) {
        return entries(NameEncoding.key(name)).stream().anyMatch(it -> counts(it, networks));
    }

    /// A name's replicas of every rank, in no particular order.
    ///
    /// @param client its Compose project may hide the services with this name in other projects
    synchronized List<Replica> replicas(String name, Scope.Network client, boolean withNodes) {
        if (client.sight() == Scope.Sight.EVERYTHING) {
            return toReplicas(
                    counted(withWithheld(NameEncoding.key(name)), client.matches()), name, false);
        }
        List<Entry> entries = counted(entries(NameEncoding.key(name)), client.matches());
        if (entries.isEmpty()) {
            return List.of();
        }
        String project = client.names().project().name();
        ServiceId own =
                hasService(project, name) ? ServiceId.hashed(project, name) : ServiceId.NONE;
        return toReplicas(
                owners().select(entries, name, project, own, it -> isNode(it, name)),
                name,
                withNodes && own.equals(ServiceId.NONE));
    }

    private NameOwners owners() {
        return new NameOwners(map, claims);
    }

    private List<Entry> withWithheld(String key) {
        List<Entry> withheld = entries(NameEncoding.withheld(key));
        return withheld.isEmpty()
                ? entries(key)
                : Stream.concat(entries(key).stream(), withheld.stream()).toList();
    }

    synchronized long version() {
        return version;
    }

    /// The claims of all listed nodes to a name.
    synchronized Contest contest(String name, int network) {
        return claims.contests(name).getOrDefault(network, new Contest(List.of()));
    }

    /// Whether a container still publishes a name that another set of data has won.
    synchronized boolean isSuperseded(String name, IpAddress address) {
        NodeNames owner = ownerOf(address);
        return owner != null && owners().isSuperseded(new Entry(owner, address), name);
    }

    /// See [ClusterClaims#olderNodes].
    synchronized List<NodeId> olderNodes(String name, int network, ServiceId scope) {
        return entries(NameEncoding.key(name)).stream()
                .filter(
                        it ->
                                !owners().makesClaims(it.node().id)
                                        && counts(it, on -> on.number() == network))
                .filter(it -> !isNode(it, name) && !scope.isNamesakeOf(it.service()))
                .map(it -> it.node().id)
                .distinct()
                .toList();
    }

    /// The running containers from which a name is withheld.
    synchronized List<PublishedContainer> withheld(
            String name, Predicate<ContainerNetwork> networks) {
        return entries(NameEncoding.withheld(NameEncoding.key(name))).stream()
                .filter(it -> counts(it, networks))
                .map(it -> it.node().at(it.address()))
                .toList();
    }

    private List<Entry> counted(List<Entry> entries, Predicate<ContainerNetwork> networks) {
        return entries.isEmpty()
                ? entries
                : entries.stream().filter(it -> counts(it, networks)).toList();
    }

    private List<Replica> toReplicas(List<Entry> entries, String name, boolean withNodes) {
        List<Replica> replicas = new ArrayList<>(entries.size());
        for (Entry entry : entries) {
            boolean isNode = isNode(entry, name);
            if (withNodes || !isNode) {
                Readiness state = entry.node().at(entry.address()).readiness();
                Rank node = Rank.on(map, entry.node().id);
                Rank rank = isNode ? node.atBest(Rank.NODE) : node.with(state);
                replicas.add(new Replica(entry.address(), rank, state, isLocal(entry)));
            }
        }
        return replicas;
    }

    /// The containers and devices with a [NameEncoding#key], whatever their health, and even if the
    /// name does not lead to them in DNS.
    synchronized List<IpAddress> all(String key, Predicate<ContainerNetwork> networks) {
        return NameEncoding.formsInRules(key).stream()
                .flatMap(it -> entries(it).stream())
                .filter(it -> counts(it, networks) && !isNode(it, key))
                .map(Entry::address)
                .toList();
    }

    private boolean isLocal(Entry entry) {
        return entry.node().id.equals(map.own().id());
    }

    private boolean isNode(Entry entry, String name) {
        String node = isLocal(entry) ? map.own().name() : map.name(entry.node().id);
        return NamedAddress.ofTitle(node).equals(name)
                && entry.node().at(entry.address()).isNode(node);
    }

    private boolean counts(Entry entry, Predicate<ContainerNetwork> networks) {
        return (isLocal(entry) || entry.node().id.equals(map.owner(entry.address())))
                && networks.test(map.cluster().network().around(entry.address()));
    }

    /// Whether any container has an access rule.
    synchronized boolean hasRules() {
        return index.containsKey(NameEncoding.PROTECTED);
    }

    synchronized boolean hasRule(IpAddress address) {
        return entries(NameEncoding.PROTECTED).stream()
                .anyMatch(it -> it.address().equals(address) && counts(it, _ -> true));
    }

    /// Whether the name has the form that the owner of the address, a worker, may give to devices.
    synchronized boolean isDeviceOfWorker(String name, IpAddress address) {
        NodeId owner = map.hasWorkers() ? map.owner(address) : null;
        Member member = owner == null ? null : map.member(owner);
        WorkerLimits limits = member == null ? null : member.record().content().limits();
        return limits != null && limits.isDevice(name) && !limits.names().contains(name);
    }

    synchronized boolean hasIpv6(IpAddress address) {
        return kindOf(address) != ClusterContainer.Kind.DEVICE
                && (!index.containsKey(NameEncoding.IPV4_ONLY)
                        || !at(address).names().contains(NameEncoding.IPV4_ONLY));
    }

    synchronized boolean hasNamesUnder(
            String name, Predicate<ContainerNetwork> networks, Predicate<IpAddress> addresses) {
        String suffix = "." + name;
        for (String key : dotted.tailSet(suffix)) {
            if (!key.endsWith(suffix)) {
                break;
            }
            if (entries(key).stream()
                    .anyMatch(it -> counts(it, networks) && addresses.test(it.address()))) {
                return true;
            }
        }
        return false;
    }

    synchronized ClusterContainer.Kind kindOf(IpAddress address) {
        NodeNames owner = ownerOf(address);
        return owner == null ? ClusterContainer.Kind.CONTAINER : owner.kindOf(address);
    }

    synchronized boolean hasShortId(IpAddress address) {
        return at(address).names().stream().anyMatch(NameEncoding::isShortId);
    }

    /// The name of the container or node with this address; null if there is none.
    synchronized @Nullable String nameOf(IpAddress address) {
        return at(address).title();
    }

    /// Whether the container with this address belongs to a Compose project other than this one.
    synchronized boolean isInOtherProject(IpAddress address, String project) {
        NodeNames owner = ownerOf(address);
        String theirs = owner == null ? "" : owner.serviceOf(address).project();
        return !project.isEmpty() && !theirs.isEmpty() && !theirs.equals(ServiceId.hash(project));
    }

    /// The Compose service of the container with this address; null if it has none.
    synchronized @Nullable String serviceNameOf(IpAddress address) {
        return at(address).serviceName();
    }

    /// See [ServiceDirectory#serviceOf].
    synchronized @Nullable ServiceId serviceOf(NamedAddress client) {
        NodeNames owner = ownerOf(client.address());
        return owner != null && owner.at(client.address()).has(client.name())
                ? owner.serviceOf(client.address())
                : null;
    }

    /// See [ServiceDirectory#hasService]. A node on 0.3.0 publishes only its running containers.
    /// A worker's do not count, or it could hide other projects' services from any project.
    synchronized boolean hasService(String project, String service) {
        return hasService(ServiceId.hashed(project, service), service);
    }

    /// @param wanted the hashes of the project and of `service`
    synchronized boolean hasService(ServiceId wanted, String service) {
        return !wanted.equals(ServiceId.NONE)
                && (index.containsKey(ServiceMarker.reservation(wanted))
                        || departedServices().contains(ServiceMarker.reservation(wanted))
                        || entries(NameEncoding.key(service)).stream()
                                .anyMatch(
                                        it ->
                                                wanted.equals(it.service())
                                                        && !map.isOtherWorker(it.node().id)
                                                        && counts(it, _ -> true)));
    }

    /// Whether any node has a container of this Compose project. Visits all names.
    synchronized boolean hasProject(String project) {

        return Stream.concat(index.keySet().stream(), departedServices().stream())
                .anyMatch(ServiceMarker.reservesIn(project));
    }

    /// Whether a running container on a node has the name.
    synchronized boolean isPublishedBy(NodeId node, String name) {
        return entries(NameEncoding.key(name)).stream().anyMatch(it -> it.node().id.equals(node));
    }

    /// What the owner of this address publishes for it.
    synchronized PublishedContainer at(IpAddress address) {
        NodeNames owner = ownerOf(address);
        return owner == null ? new PublishedContainer(address, List.of()) : owner.at(address);
    }

    private @Nullable NodeNames ownerOf(IpAddress address) {
        return nodes.get(Objects.requireNonNullElse(map.owner(address), map.own().id()));
    }

    /// The containers on these networks whose names are about to arrive.
    synchronized Set<IpAddress> starting(Predicate<ContainerNetwork> networks) {
        return entries(NameEncoding.STARTING).stream()
                .filter(it -> map.agentAnswers(it.node().id) && counts(it, networks))
                .map(Entry::address)
                .collect(Collectors.toSet());
    }
}
