// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import warren.agent.base.problem.ProblemCode;
import warren.agent.machine.container.AccessRule;
import warren.agent.machine.container.AddressPool;
import warren.agent.machine.container.AddressUse;
import warren.agent.machine.container.AppliedRule;
import warren.agent.machine.container.Container;
import warren.agent.machine.container.ContainerLink;
import warren.agent.machine.container.ContainerNames;
import warren.agent.machine.container.Containers;
import warren.agent.machine.container.DataSet;
import warren.agent.machine.container.EngineContents;
import warren.agent.machine.container.Lease;
import warren.agent.machine.container.PortMapping;
import warren.agent.machine.container.Protection;
import warren.agent.machine.host.Host;
import warren.agent.machine.host.Loop;
import warren.agent.machine.kernel.NodeNetwork;
import warren.agent.membership.feature.Feature;
import warren.agent.membership.feature.NodeCore;
import warren.agent.membership.feature.Registry;
import warren.agent.membership.map.LiveMap;
import warren.agent.membership.map.LocalNetworks;
import warren.agent.membership.map.LocalState;
import warren.agent.membership.map.NetworkMap;
import warren.agent.membership.map.NetworkRules;
import warren.agent.naming.access.AccessControl;
import warren.agent.naming.names.Names;
import warren.cluster.address.AddressPlan;
import warren.cluster.node.ContainerNetwork;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeId;
import warren.control.AttachRequest;
import warren.control.Attachment;
import warren.control.Detachment;
import warren.control.Diagnosis;
import warren.control.RefusedException;
import warren.control.Routes;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// Attaches and detaches containers on request. May be called from any thread; all changes run on
/// the reconcile loop.
///
/// An engine that moves interfaces into its containers itself works in steps: [#reserve] an
/// address, [#handOver] a link, [#detach] the link, [#release] the address. Each step is
/// idempotent. The engine chooses a key that is not a valid name for a user's container: see
/// [Container#isName]. The address is held until it is released, even across agent restarts.
public final class Attachments implements AddressPool, Feature {
    /// Limits the total wait for an address. A new claim takes one gossip round, a few seconds.
    private static final Duration ADDRESS_TIMEOUT = Duration.ofSeconds(15);

    /// Deleting a link takes tens of milliseconds, and a batch must end well within the time that
    /// callers wait for the loop.
    private static final int DETACH_BATCH = 64;

    /// A running node gives a grant back well within this time.
    private static final Duration RECALL_TIMEOUT = Duration.ofSeconds(5);

    private static final long POLL_NANOS = Duration.ofMillis(50).toNanos();

    private final Host host;
    private final LiveMap map;
    private final ContainerStep step;
    private final Containers containers;
    private final Reconciler reconciler;
    private final AccessControl access;
    private final Names dns;

    public Attachments(
            NodeCore core,
            ContainerStep step,
            Reconciler reconciler,
            AccessControl access,
            Names dns) {
        this.host = core.host();
        this.map = core.map();
        this.step = step;
        this.containers = step.containers();
        this.reconciler = reconciler;
        this.access = access;
        this.dns = dns;
    }

    @Override
    public void register(Registry registry) {
        registry.addRoute(Routes.ATTACH, request -> attach(request, null, DataSet.NONE));
        registry.addRoute(
                Routes.ATTACH_PROTECTED,
                request -> attach(request.container(), request.allow(), DataSet.NONE));
        registry.addRoute(
                Routes.ATTACH_WITH_DATA,
                request ->
                        attach(
                                request.container(),
                                request.allow(),
                                DataSet.ofName(request.container().name())));
        registry.addRoute(Routes.DETACH, request -> remove(request.name()));
    }

    private Detachment remove(String name) throws IOException {
        boolean wasAttached = detach(name);
        dns.publisher().removed(name);
        return new Detachment(wasAttached);
    }

    /// Attaches a container. Blocks if a new address claim must first reach the other nodes.
    private Attachment attach(AttachRequest request, @Nullable String allow, DataSet data)
            throws IOException {
        AccessRule rule = AccessRule.ofRequest(allow);
        IpPrefix wanted = wanted(request.address());
        Path netns = netns(request.netns());
        String ifname = interfaceName(request.ifname());
        String name = request.name();
        ContainerNames names = ContainerNames.of(name).with(data);
        IpAddress address = reserve(name, names, netns, wanted);
        Container container = connect(name, names, rule, List.of(), netns, ifname, address);
        return new Attachment(
                name,
                container.address().toString(),
                NodeNetwork.GATEWAY_IPV4.toString(),
                map.get().mtu());
    }

    /// Reserves an address for a container that is about to be attached. Blocks if a new address
    /// claim must first reach the other nodes. Without [#attachLink], the address is freed after a
    /// minute.
    ///
    /// @param wanted see [Containers#hold]
    public IpAddress reserve(
            String name, ContainerNames names, Path netns, @Nullable IpPrefix wanted)
            throws IOException {
        if (wanted != null && wanted.isSingle()) {
            requireUnusedElsewhere(wanted.address());
            awaitRecall(wanted.address(), names);
        }
        return await(() -> containers.reserve(name, netns, wanted, members(), host.nanoTime()));
    }

    /// Refuses an address in another node's block while that node publishes a name for the address.
    /// Claiming the address would not reveal the conflict, because a stopped agent cannot object.
    /// Waits one gossip round first, in case the container has just been removed.
    private void requireUnusedElsewhere(IpAddress address) throws RefusedException {
        NetworkMap now = map.get();
        NodeId id = now.owner(address);
        Member owner = id == null ? null : now.member(id);
        if (owner == null
                || reserved().containsValue(address)
                || now.blocks(owner.record()).contains(IpPrefix.of(address))) {
            return; // the nodes' address claims decide who gets the address
        }
        boolean dead = owner.state() == MemberState.DEAD;
        if (!dead) {
            host.await(() -> dns.nameOf(address) == null, POLL_NANOS, AddressPlan.SETTLE_NANOS);
        }
        String user = dns.nameOf(address);
        if (user != null) {
            throw RefusedException.of(
                    address + " is in use on node " + owner.record().name() + " by " + user,
                    dead
                            ? "that node's agent does not answer; if the node is gone, release its addresses with `warren forget "
                                    + id
                                    + "`"
                            : null);
        }
    }

    /// The addresses that other nodes' access rules admit.
    public Set<IpAddress> granted() throws IOException {
        return call(() -> access.granted(map.get()));
    }

    /// Waits while another node's access rule still admits a free address under a name that the new
    /// container lacks. Refuses the address if that grant is not given back in time.
    ///
    /// @param names the new container's names; null if they are unknown
    public void awaitRecall(IpAddress address, @Nullable ContainerNames names) throws IOException {
        long deadlineNanos = host.nanoTime() + RECALL_TIMEOUT.toNanos();
        Loop.Work<Optional<Diagnosis>> obstacle =
                () -> Optional.ofNullable(access.obstacle(map.get(), address, names));
        for (Optional<Diagnosis> found = call(obstacle);
                found.isPresent();
                found = call(obstacle)) {
            if (host.nanoTime() - deadlineNanos >= 0) {
                throw found.get().refusal();
            }
            host.sleep(POLL_NANOS);
        }
    }

    /// Creates a container's link with its reserved address. The link and the address are released
    /// if attaching fails, or once the container's namespace is gone.
    ///
    /// @param ports see [Containers#publish]
    public ContainerLink attachLink(
            String name,
            ContainerNames names,
            @Nullable AccessRule rule,
            List<PortMapping> ports,
            Path netns,
            String ifname,
            IpAddress address)
            throws IOException {
        return call(
                () -> {
                    Container _ = connect(name, names, rule, ports, netns, ifname, address);
                    try {
                        ContainerLink link = containers.link(name);
                        if (link == null) {
                            throw new IOException(
                                    "container " + names.title() + " has disappeared");
                        }
                        return link;
                    } catch (IOException e) {
                        boolean _ = containers.detach(name);
                        throw e;
                    }
                });
    }

    /// Refuses a path that is not a container's network namespace.
    public void requireNamespace(Path netns) throws IOException {
        run(() -> containers.requireNamespace(netns));
    }

    /// Whether a container of this name is attached, and its namespace still exists.
    public boolean isAttached(String name) throws IOException {
        return all().stream().anyMatch(it -> it.name().equals(name))
                && call(() -> containers.isAttached(name));
    }

    /// The current state of the container's end of its veth pair; null if that end does not exist.
    public @Nullable ContainerLink link(String name) throws IOException {
        return call(() -> Optional.ofNullable(containers.link(name))).orElse(null);
    }

    /// Describes the conflict over an address or a subnet that cuts off a container; null if there
    /// is no conflict.
    public @Nullable String isolation(String name) throws IOException {
        LocalState local = map.get().local();
        for (Container container : local.containers()) {
            LocalNetworks.Displaced network = local.networks().displacedAt(container.address());
            if (network != null && container.name().equals(name)) {
                return network.describe().line();
            }
        }
        for (AddressPlan.Conflict conflict : local.addresses().conflicts()) {
            if (conflict.container().equals(name)) {
                return call(
                        () -> AddressUse.describe(conflict, members(), containers::titled).line());
            }
        }
        return null;
    }

    /// Whether the tunnel has started.
    public boolean hasStarted() {
        return map.get().mtu() != 0;
    }

    /// Whether containers can be attached.
    public boolean isReady() {
        return hasStarted() && tunnelConflict() == null;
    }

    /// The finding that another program holds the tunnel's port or interface; null if no program
    /// does. During such a conflict, every pass fails before it configures a container's link.
    private @Nullable Diagnosis tunnelConflict() {
        for (Diagnosis problem : reconciler.problems()) {
            if (ProblemCode.TUNNEL_PORT_IN_USE.matches(problem)
                    || ProblemCode.INTERFACE_IN_USE.matches(problem)) {
                return problem;
            }
        }
        return null;
    }

    /// Refuses the request unless the tunnel is up.
    public void requireReady() throws IOException {
        run(this::requireTunnel);
    }

    /// Refuses if no further container can get an address.
    public void requireRoom() throws IOException {
        run(
                () -> {
                    AddressPlan.Allocation.Refused refused = containers.exhaustion(members());
                    if (refused != null) {
                        throw RefusedException.of(refused.message(), refused.hint());
                    }
                });
    }

    @Override
    public IpAddress reserve(String key, @Nullable IpPrefix wanted) throws IOException {
        if (wanted != null && wanted.isSingle()) {
            requireUnusedElsewhere(wanted.address());
        }
        return await(() -> containers.hold(key, wanted, members(), host.nanoTime()));
    }

    /// See [Containers#holdPreferred].
    public IpAddress reservePreferred(
            String key, ContainerNetwork within, List<IpAddress> preferred) throws IOException {
        return await(
                () -> containers.holdPreferred(key, within, preferred, members(), host.nanoTime()));
    }

    /// See [Containers#leases].
    public List<Lease> leases(ContainerNetwork within) throws IOException {
        return call(() -> containers.leases(within));
    }

    /// The reserved addresses, by an engine's key or by the container name that a user chose.
    public SortedMap<String, IpAddress> reserved() {
        return map.get().local().addresses().containers();
    }

    public List<Container> all() {
        return map.get().local().containers();
    }

    /// The containers whose own rule is in force, or would be if they had one. A container that is
    /// closed until its names are known has a pending rule here.
    public List<Container> withoutNamedRules() {
        LocalState local = map.get().local();
        List<Container> found = new ArrayList<>();
        for (Container container : local.containers()) {
            Protection protection = local.protection(container);
            if (protection.networkRules().stream().allMatch(AppliedRule.DEFAULT::equals)) {
                found.add(protection.pending() ? container.withPendingRule() : container);
            }
        }
        return found;
    }

    /// Moves an address to its final key, and sets the access rule for [#handOver].
    public void assign(String key, String next, @Nullable AccessRule rule) throws IOException {
        run(
                () -> {
                    containers.rename(key, next);
                    containers.setRule(next, rule);
                });
    }

    /// Creates a link for a reserved address. The container's end waits on the host for the engine,
    /// which finds that end by [Container#interfaceName]. Without a rule from [#assign], the
    /// container accepts no connection until [#settleRules].
    ///
    /// @param netns where the container's namespace is, or will be
    public Container handOver(String key, Path netns) throws IOException {
        return connect(() -> containers.handOver(key, netns, map.get().mtu()));
    }

    /// Enforces the rules that an engine has revealed for running containers. Call it before
    /// [#setNames], so that a client that resolves a name finds the final rule in force. Waits for
    /// the reconcile loop only if a container changes.
    ///
    /// @param found see [Containers#settleRules]
    public void settleRules(Map<String, Optional<AccessRule>> found) throws IOException {
        if (all().stream().anyMatch(it -> !it.settled(found).equals(it))) {
            run(
                    () -> {
                        if (containers.settleRules(found)) {
                            reconciler.rulesChanged();
                        }
                    });
        }
    }

    /// Notes what exists in Docker. Call it before [#setNames], so that a new client never sees the
    /// service of another project in place of its own.
    public void setContents(EngineContents contents) {
        if (dns.publisher().setContents(contents)) {
            reconciler.namesChanged();
        }
    }

    /// Replaces the DNS names of the containers with these keys. The ruleset follows them first.
    /// The new names resolve before they are saved.
    public void setNames(Map<String, ContainerNames> names) throws IOException {
        boolean changesRules = changesRules(names);
        if (changesRules) {
            run(
                    () -> {
                        boolean _ = containers.setNames(names);
                        reconciler.rulesChanged();
                        dns.publisher().publish();
                    });
        }
        if (changesRules || step.setNames(names)) {
            reconciler.wake(); // for the resolvers inside the containers
            reconciler.runEvenIfLate(containers::save);
        }
    }

    private boolean changesRules(Map<String, ContainerNames> names) {
        NetworkRules rules = map.get().local().networks().rules();
        if (rules.isEmpty()) {
            return false;
        }
        for (Container container : all()) {
            ContainerNames next = names.getOrDefault(container.name(), container.names());
            if (!next.equals(container.names())
                    && !rules.protection(container.withNames(next))
                            .equals(rules.protection(container))) {
                return true;
            }
        }
        return false;
    }

    @Override
    public void release(String key) throws IOException {
        reconciler.runEvenIfLate(
                () -> {
                    detach(key);
                    run(() -> containers.release(key));
                    reconciler.wake();
                });
    }

    /// Runs work on the reconcile loop, and updates the map afterwards.
    private <T> T call(Loop.Work<T> work) throws IOException {
        return reconciler.call(
                () -> {
                    try {
                        return work.run();
                    } finally {
                        step.publish();
                    }
                });
    }

    private void run(Loop.Task work) throws IOException {
        boolean _ = call(work.asWork());
    }

    private Collection<Member> members() {
        return map.get().view().members();
    }

    private IpAddress await(Loop.Work<AddressPlan.Allocation> reserving) throws IOException {
        long deadlineNanos = host.nanoTime() + ADDRESS_TIMEOUT.toNanos();
        while (true) {
            switch (call(() -> allocate(reserving))) {
                case AddressPlan.Allocation.Given(IpAddress address) -> {
                    return address;
                }
                case AddressPlan.Allocation.Refused(String message, String hint) ->
                        throw RefusedException.of(message, hint);
                case AddressPlan.Allocation.Wait(long untilNanos) -> {
                    if (deadlineNanos - untilNanos < 0) {
                        throw new IOException("no address became free in time; try again");
                    }
                    host.sleep(Math.max(untilNanos - host.nanoTime(), 1));
                }
            }
        }
    }

    private static @Nullable IpPrefix wanted(@Nullable String text) throws RefusedException {
        if (text == null) {
            return null;
        }
        try {
            IpPrefix wanted = IpPrefix.parseExact(text);
            if (wanted.address().isV4()) {
                return wanted;
            }
        } catch (IllegalArgumentException _) {
            // Reported below, together with addresses of the other family.
        }
        throw RefusedException.of(
                "not an IPv4 address or network: " + text,
                "as in 10.100.0.2; a network has no host bits");
    }

    private static String interfaceName(@Nullable String wanted) throws RefusedException {
        String name = wanted == null ? Container.INTERFACE : wanted;
        if (!Container.isInterfaceName(name)) {
            throw RefusedException.of(
                    "invalid interface name: " + name,
                    "use letters, digits and _.-, at most 15, as in eth1; lo is reserved");
        }
        return name;
    }

    private static Path netns(String text) throws RefusedException {
        if (!Container.isNamespacePath(text)) {
            throw RefusedException.of(
                    "not the path of a network namespace: " + text,
                    "give an absolute path such as /run/netns/NAME or /proc/PID/ns/net");
        }
        return Path.of(text);
    }

    private AddressPlan.Allocation allocate(Loop.Work<AddressPlan.Allocation> reserving)
            throws IOException {
        requireTunnel();
        AddressPlan.Allocation allocation = reserving.run();
        reconciler.announce();
        return allocation;
    }

    private void requireTunnel() throws IOException {
        if (!isReady()) { // the agent has just started
            reconciler.passNow();
        }
        Diagnosis conflict = tunnelConflict();
        if (conflict != null) {
            throw RefusedException.of(
                    "the tunnel is not up, because " + conflict.cause(), conflict.remedy());
        }
        if (!hasStarted()) {
            List<Diagnosis> problems = reconciler.problems();
            String reason = problems.isEmpty() ? "" : " (" + problems.getFirst().line() + ")";
            throw RefusedException.of("the tunnel is not up yet" + reason, "try again");
        }
    }

    private Container connect(
            String name,
            ContainerNames names,
            @Nullable AccessRule rule,
            List<PortMapping> ports,
            Path netns,
            String ifname,
            IpAddress address)
            throws IOException {
        return connect(
                () -> {
                    try {
                        containers.setRule(name, rule);
                    } catch (IOException e) {
                        containers.release(name);
                        throw e;
                    }
                    Container attached =
                            containers.attach(name, names, netns, ifname, address, map.get().mtu());
                    try {
                        return containers.publish(attached, ports);
                    } catch (IOException e) {
                        containers.detach(name);
                        throw e;
                    }
                });
    }

    private Container connect(Loop.Work<Container> attaching) throws IOException {
        return call(
                () -> {
                    requireTunnel();
                    Container container = attaching.run();
                    try {
                        reconciler.attached(container);
                    } catch (IOException e) {
                        containers.detach(container.name());
                        throw e;
                    }
                    return container;
                });
    }

    /// Undoes [#attachLink]. Returns before the ruleset is updated, which is safe because a deleted
    /// link sends nothing. On return, this node's DNS no longer counts the container as attached.
    public void detachLink(String name) throws IOException {
        reconciler.runEvenIfLate(
                () -> {
                    boolean _ = call(() -> containers.detach(name));
                    dns.publisher().publish();
                    reconciler.wake();
                });
    }

    /// Like [#detach] for each name, with one pass per batch.
    public void detachAll(List<String> names) throws IOException {
        for (int from = 0; from < names.size(); from += DETACH_BATCH) {
            List<String> batch = names.subList(from, Math.min(from + DETACH_BATCH, names.size()));
            run(
                    () -> {
                        containers.detachAll(batch);
                        reconciler.detached();
                    });
        }
    }

    /// Deletes the link, and frees the address unless an engine holds it.
    ///
    /// @return whether there was a link
    public boolean detach(String name) throws IOException {
        return call(
                () -> {
                    boolean attached = containers.detach(name);
                    if (attached) {
                        reconciler.detached();
                    } else {
                        reconciler.wake(); // an address may have been reserved
                    }
                    return attached;
                });
    }
}
