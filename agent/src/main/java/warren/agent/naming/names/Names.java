// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.names;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.base.config.Settings;
import warren.agent.base.problem.CheckResult;
import warren.agent.base.problem.ProblemCode;
import warren.agent.machine.container.Container;
import warren.agent.machine.container.ExposedMachine;
import warren.agent.machine.container.ServiceId;
import warren.agent.machine.device.Device;
import warren.agent.machine.dns.DnsHandler;
import warren.agent.machine.dns.DnsHeader;
import warren.agent.machine.dns.DnsListeners;
import warren.agent.machine.dns.DnsQuery;
import warren.agent.machine.dns.Upstream;
import warren.agent.machine.host.Host;
import warren.agent.machine.metrics.Metric;
import warren.agent.membership.feature.Check;
import warren.agent.membership.feature.Feature;
import warren.agent.membership.feature.NodeCore;
import warren.agent.membership.feature.Registry;
import warren.agent.membership.map.LiveMap;
import warren.agent.membership.map.LocalState;
import warren.agent.membership.map.NetworkMap;
import warren.agent.membership.member.GossipLoop;
import warren.agent.naming.stable.StableAddresses;
import warren.cluster.network.NetworkTable;
import warren.cluster.node.ContainerNetwork;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeId;
import warren.cluster.node.OverlayNetwork;
import warren.control.ClusterContainer;
import warren.control.DeviceReport;
import warren.control.Diagnosis;
import warren.control.Routes;
import warren.control.text.NameText;
import warren.net.IpAddress;

/// Service discovery: resolves names for this node's containers.
/// [#serve] and [#poll] run on the reconcile loop; the other methods are thread-safe.
public final class Names implements AutoCloseable, Feature, ServiceDirectory {
    private static final Metric DNS_QUERIES_TOTAL =
            Metric.of(
                    "warren_dns_queries_total",
                    "DNS queries: noerror, nxdomain or failed",
                    "result");

    /// The domain of all containers and nodes. `internal` is reserved for private use.
    public static final String DOMAIN = "warren.internal";

    /// For `resolv.conf`, ahead of the host's domains. Names under it get the records of short
    /// names.
    public static final String SEARCH_DOMAIN = "short." + DOMAIN;

    /// What users call the network of all containers that are not on an isolated one.
    public static final String COMMON_NETWORK = NetworkTable.DEFAULT_NAME;

    private final LiveMap map;
    private final GossipLoop gossip;
    private final LiveDirectory directory = new LiveDirectory();
    private final DnsListeners listeners;
    private final QueryCounter queries = new QueryCounter();
    private final StableAddresses stable;

    private final NamePublisher publisher;
    private final FormerContainers former;
    private final Host host;
    private final GuardedNames guarded = new GuardedNames();

    private final BiFunction<Container, IpAddress, CompletableFuture<?>> admission;
    private final BiPredicate<Device, IpAddress> reach;

    /// @param admission completes once the access rule at an address is in force for a container
    /// @param reach whether a limited device may send to an address
    public Names(
            NodeCore core,
            NamePublisher publisher,
            BiFunction<Container, IpAddress, CompletableFuture<?>> admission,
            BiPredicate<Device, IpAddress> reach)
            throws IOException {
        this.reach = reach;
        this.admission = admission;
        this.host = core.host();
        this.former = new FormerContainers(host);
        this.publisher = publisher;
        this.map = core.map();

        this.gossip = core.gossip();

        Zone zone = new Zone(core.cluster(), core.config().get(Settings.DNS_IPV6), new Random());
        var resolver = new Resolver(zone, directory, Resolver.MAX_DELAY);
        this.stable =
                new StableAddresses(
                        host,
                        map,
                        new StableServices(directory, this::namesChanged),
                        core.config().runDirectory());
        this.listeners =
                host.openDns(
                        queries.counting(confined(resolver)),
                        queries.counting(confined(new StableResolver(resolver, stable))));
        gossip.names().onChange(stable::wake);
        publisher.onChange(stable::wake);
    }

    /// Keeps the queries of a container that has only internal networks on this host, as Docker
    /// does.
    private DnsHandler confined(DnsHandler handler) {
        Upstream nowhere =
                query -> CompletableFuture.completedFuture(query.respond(DnsHeader.NXDOMAIN));
        return (query, client, upstream) -> {
            NetworkMap now = map.get();
            boolean internal =
                    upstream.isExternal()
                            && client.stream()
                                    .allMatch(
                                            it ->
                                                    now.local().networks().isInternal(it)
                                                            && now.device(it) == null);
            return handler.answer(query, client, internal ? nowhere : upstream);
        };
    }

    private void namesChanged() {
        stable.wake();
    }

    @Override
    public void register(Registry registry) {
        registry.addRoute(Routes.CONTAINERS, _ -> containers());
        registry.addRoute(Routes.ALL_DEVICES, _ -> devices());
        registry.addFindings(Check.CONTAINERS, this::problems);
        registry.addFindings(Check.CONTAINERS, stable::problems);
        registry.addMetrics(scrape -> scrape.addAll(DNS_QUERIES_TOTAL, queries.counts()));
    }

    public NamePublisher publisher() {
        return publisher;
    }

    /// Publishes the map's containers and answers their queries. Their links must be configured.
    public void serve() {
        publisher.publishChanges();
        stable.resume();
        LocalState now = map.get().local();
        guardNames();
        listeners.serve(now.containers(), !now.devices().isEmpty());
    }

    /// Reacts to other nodes' names and to the passing of time. Call it on the reconcile loop, at
    /// least every second.
    public void poll() {
        publisher.poll();
        guardNames();
    }

    private void guardNames() {
        listeners.guard(
                guarded.find(
                        publisher.local(),
                        publisher::table,
                        map.get().cluster().network(),
                        host.nanoTime()));
    }

    private final class LiveDirectory implements Resolver.Directory {
        @Override
        public NameTable table() {
            return publisher.table();
        }

        @Override
        public Scope scope(List<IpAddress> client) {
            LocalNames local = publisher.local();
            Scope scope = local.scope(map.get().cluster().network(), client);
            Device device = local.devices().get(client.getFirst());
            if (device == null || device.reach() == null) {
                return scope;
            }
            List<Device> attachments = device.attachmentsIn(local.devices().values());
            return scope.limitedTo(
                    address -> attachments.stream().anyMatch(it -> reach.test(it, address)));
        }

        @Override
        public boolean isStarting(List<IpAddress> client) {
            return !Collections.disjoint(publisher.local().starting(), client);
        }

        @Override
        public CompletableFuture<?> admission(List<IpAddress> client, IpAddress target) {
            Container source =
                    publisher.local().source(map.get().cluster().network(), client, target);
            return source == null
                    ? CompletableFuture.completedFuture(true)
                    : admission.apply(source, target);
        }

        @Override
        public boolean isSynchronized() {
            return gossip.names().isCurrent();
        }
    }

    /// The names as one client sees them.
    ///
    /// @param client the addresses of a container or device on any node; empty for a node
    public NameView viewOf(List<IpAddress> client) {
        OverlayNetwork overlay = map.get().cluster().network();
        Scope scope = client.isEmpty() ? Scope.HOST : publisher.local().scope(overlay, client);
        return new NameView(
                directory.table(),
                scope.networks().isEmpty() ? Scope.ofRemote(overlay, client) : scope);
    }

    /// One problem for each running container from which a name is withheld, on a client's
    /// networks.
    public List<Diagnosis> withheld(String name, NameView client) {
        return new NameConflicts(client.table(), map.get())
                .withheld(NamedAddress.ofTitle(name), client, publisher.isWaiting());
    }

    /// The problems of one kind that this node's sets of data have with a name.
    public List<Diagnosis> conflicts(String name, ProblemCode code) {
        return publisher.conflicts(NamedAddress.ofTitle(name), code);
    }

    /// Sends a real DNS query from inside a container. Blocks.
    ///
    /// @return why the query has failed; null if it has succeeded
    public @Nullable String queryFailure(Container client, String name, int type) {
        try {
            byte[] response = listeners.queryFrom(client, DnsQuery.of(name, type, false));
            return DnsHeader.answerCount(response) > 0 ? null : "the response has no address";
        } catch (IOException e) {
            return Objects.requireNonNullElse(e.getMessage(), "port unreachable");
        }
    }

    /// The containers and devices that an entry of an access rule names, according to gossip.
    ///
    /// @param key see [ClientNames]
    public List<IpAddress> clients(String key, ContainerNetwork network) {
        return directory.table().all(key, network::equals);
    }

    @Override
    public boolean hasService(String project, String service) {
        return directory.table().hasService(project, service);
    }

    @Override
    public @Nullable ServiceId serviceOf(NamedAddress client) {
        return directory.table().serviceOf(client);
    }

    /// The containers that have lost a name, but are still under its rule.
    public List<IpAddress> formerlyNamed(String name, ContainerNetwork network) {
        return directory.table().all(NameEncoding.former(name), network::equals);
    }

    /// The containers of all nodes that have an access rule.
    public List<IpAddress> withRules() {
        return directory.table().all(NameEncoding.PROTECTED, _ -> true);
    }

    public ClusterContainer.Kind kindOf(IpAddress address) {
        return directory.table().kindOf(address);
    }

    /// Whether the container with this address has a short ID as one of its names.
    public boolean hasShortId(IpAddress address) {
        return directory.table().hasShortId(address);
    }

    /// False if the container with this IPv4 address has disabled IPv6.
    public boolean hasIpv6(IpAddress address) {
        return directory.table().hasIpv6(address);
    }

    public @Nullable String nameOf(IpAddress address) {
        return directory.table().nameOf(address);
    }

    /// The Compose service of the container with this address; null if it has none.
    public @Nullable String serviceNameOf(IpAddress address) {
        return directory.table().serviceNameOf(address);
    }

    /// Whether the container with this address belongs to a Compose project other than this one.
    public boolean isInOtherProject(IpAddress address, String project) {
        return directory.table().isInOtherProject(address, project);
    }

    /// The name for which a container on this node has a stable address; null if there is none.
    public @Nullable String stableName(IpAddress address) {
        String service = stable.given().nameOf(address);
        return service == null ? null : service + StableResolver.SUFFIX;
    }

    /// The `NAME` of `NAME.vip.warren.internal`, as a user may type it; null for any other name.
    public static @Nullable String stableService(String name) {
        return NameText.spellings(name.toLowerCase(Locale.ROOT)).stream()
                .flatMap(it -> Stream.ofNullable(StableResolver.serviceOf(it)))
                .findFirst()
                .orElse(null);
    }

    /// Null unless the name is `NAME.vip.warren.internal`, and the container has looked it up.
    public @Nullable IpAddress stableAddress(Container client, String name) {
        String service = stableService(name);
        return service == null ? null : stable.given().addressOf(client, service);
    }

    /// Whether a container, device or node on that network has the name.
    public boolean isTaken(String name, ContainerNetwork network) {
        return directory.table().has(NamedAddress.ofTitle(name), network::equals);
    }

    /// See [NetworkTable#title].
    public String title(ContainerNetwork network) {
        return gossip.networks().table().title(network);
    }

    /// Whether any node has a container of this Compose project.
    public boolean hasProject(String project) {
        return directory.table().hasProject(project);
    }

    public AddressNames addresses() {
        NetworkMap now = map.get();
        NameTable table = directory.table();
        NetworkTable networks = gossip.networks().table();
        return new AddressNames(
                now,
                table,
                networks,
                new KnownAddresses(now, table, networks, published(), former.all()));
    }

    public FormerContainers former() {
        return former;
    }

    /// What each node publishes, even beyond a worker's limits. Lacks this node until it has
    /// published its names.
    public Map<NodeId, List<NamedAddress>> published() {
        Map<NodeId, List<NamedAddress>> all = new HashMap<>(gossip.names().all());
        if (publisher.hasPublished()) {
            all.put(map.get().own().id(), publisher.local().published());
        }
        return all;
    }

    public List<ClusterContainer> containers() {
        return new ContainerList(map.get(), gossip.networks().table(), directory.table())
                .of(publisher.local(), gossip.names().all());
    }

    public DeviceReport devices() {
        return new ContainerList(map.get(), gossip.networks().table(), directory.table())
                .devices(publisher.local(), gossip.names().all());
    }

    /// Why this node's resolver does not serve its devices; null if it does.
    public @Nullable Diagnosis deviceProblem() {
        String cause = listeners.deviceProblem();
        return cause == null ? null : NameProblems.devicesUnserved(cause);
    }

    /// Whether several addresses on the network of `address` have a name, whatever their health.
    private boolean isShared(String title, IpAddress address) {
        ContainerNetwork network = map.get().cluster().network().around(address);
        return clients(ClientNames.key(NamedAddress.ofTitle(title)), network).size() > 1;
    }

    /// What keeps containers and devices from resolving names, one sentence each.
    public List<Diagnosis> problems() {
        List<Diagnosis> all = new ArrayList<>();
        Stream.ofNullable(deviceProblem()).forEach(all::add);
        all.addAll(listeners.problems());
        for (Device device : publisher.local().devices().values()) {
            if (isShared(device.name(), device.address())) {
                all.add(NameProblems.sharedWithDevice(device.name()));
            }
        }
        for (ExposedMachine machine : map.get().local().exposed()) {
            if (isShared(machine.name(), machine.address())) {
                all.add(NameProblems.sharedWithMachine(machine.name()));
            }
        }
        Stream.ofNullable(WorkerReports.ownHiddenNames(map.get(), publisher.local()))
                .forEach(all::add);
        long unnamed = publisher.local().missedNames(gossip.names().omitted());
        if (unnamed > 0) {
            all.add(NameProblems.tooMany(unnamed));
        }
        Set<NodeId> omitted = gossip.names().incomplete();
        List<String> incomplete =
                map.get().peers().stream()
                        .filter(it -> omitted.contains(it.id()))
                        .map(it -> it.record().name())
                        .toList();
        if (!incomplete.isEmpty()) {
            all.add(NameProblems.tooManyInCluster(incomplete));
        }
        return all;
    }

    @Override
    public boolean isOnWorker(NamedAddress client) {
        NetworkMap now = map.get();
        return now.isOtherWorker(now.owner(client.address()));
    }

    /// See [WorkerReports#hidden].
    public @Nullable Diagnosis hidden(String name) {
        return WorkerReports.hidden(name, map.get(), gossip.names().all());
    }

    /// See [WorkerReports#hiddenAt].
    public List<IpAddress> hiddenAt(String name) {
        return WorkerReports.hiddenAt(name, map.get(), gossip.names().all());
    }

    /// See [WorkerReports#titleAt].
    public String hiddenTitleOf(IpAddress container) {
        return WorkerReports.titleAt(container, map.get(), gossip.names().all());
    }

    /// Tests DNS from inside the containers, for `warren doctor`. Blocks.
    public List<CheckResult> check() {
        return new DnsCheck(listeners).run(publisher.local());
    }

    /// To be called when the reconcile loop has ended.
    @Override
    public void close() throws IOException {
        try (stable) {
            listeners.close();
        }
    }
}
