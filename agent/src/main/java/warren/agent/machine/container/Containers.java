// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.container;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import warren.agent.base.store.StateDirectory;
import warren.cluster.address.AddressPlan;
import warren.cluster.node.Claim;
import warren.cluster.node.ClusterId;
import warren.cluster.node.ContainerNetwork;
import warren.cluster.node.Member;
import warren.cluster.node.NodeId;
import warren.cluster.node.OverlayNetwork;
import warren.cluster.node.WorkerLimits;
import warren.cluster.store.PendingPeer;
import warren.control.RefusedException;
import warren.linux.namespace.NamespaceId;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// The node's containers and their addresses, in memory and on disk. Confined to the reconcile
/// loop, except for [#setNames], [#all] and [#unlinked].
///
/// The order of writes protects addresses in a crash: an address is saved before a container gets
/// it, and freed on disk only after the container has lost it. [ContainerStore] keeps that order
/// even if an earlier write has failed.
public final class Containers {
    private static final Logger LOG = System.getLogger(Containers.class.getName());

    /// How long an address stays reserved for a container. Attaching takes milliseconds.
    private static final long RESERVED_NANOS = 60_000_000_000L;

    /// The allocation name of the node's own address in its first block, from which it reaches
    /// containers. Like an engine's key, it is not a name that a user can choose.
    private static final String HOST = "(host)";

    private final ContainerStore store;
    private final Leases leases;
    private final RuleFile rules;
    private final Attacher attacher;
    private final ContainerRoutes routes;
    private final OverlayNetwork network;
    private final AddressPlan plan;
    private final SortedMap<String, Container> attached = new ConcurrentSkipListMap<>();

    private final Map<String, Container> unlinked = new ConcurrentSkipListMap<>();

    /// When an address was reserved, by the name of a container that is not attached yet.
    private final Map<String, Long> reserved = new HashMap<>();

    private OptionalLong hostAddressDue = OptionalLong.empty();

    public Containers(
            StateDirectory directory,
            Attacher attacher,
            ClusterId cluster,
            OverlayNetwork network,
            NodeId self,
            RandomGenerator random)
            throws IOException {
        this.leases = new Leases(directory, network);
        this.rules = new RuleFile(directory);
        this.store = new ContainerStore(directory, rules);
        this.attacher = attacher;
        this.routes = new ContainerRoutes(attacher, cluster, network);
        this.network = network;
        this.plan = store.loadPlan(network, self, random);
        plan.leaveRoomBelowClaims();
        store.loadContainers().forEach(it -> attached.put(it.name(), it));
        matchPlanToContainers();
    }

    /// Adds the addresses that a rebuilt or outdated plan lacks, and releases those whose container
    /// was never attached because the agent stopped in between. An engine releases its own. The
    /// first full pass saves the result, so that the agent also starts with a full disk.
    private void matchPlanToContainers() {
        for (Container container : attached.values()) {
            boolean _ = plan.adopt(container.name(), container.address());
        }
        releaseUnattached(List.copyOf(plan.allocations().keySet()));
    }

    /// See [AddressPlan#avoid].
    public void avoid(Supplier<List<PendingPeer>> peers) {
        plan.avoid(peers);
    }

    /// Sets the test for networks without external access.
    public void treatAsInternal(Predicate<ContainerNetwork> test) {
        routes.treatAsInternal(test);
    }

    /// See [AddressPlan#withhold].
    public void withhold(Supplier<Set<IpAddress>> addresses) {
        plan.withhold(addresses);
    }

    /// Sets the rule with which a container will be attached. It lasts as long as the container's
    /// address.
    public void setRule(String name, @Nullable AccessRule rule) throws IOException {
        Container present = attached.get(name);
        if (present != null && present.isDocker() && rule == null) {
            return; // a repeated request of an engine whose rules come from [#settleRules]
        }
        if (present != null && !Objects.equals(present.rule(), rule)) {
            throw attachedOtherwise(
                    present,
                    present.rule() == null ? "without an access rule" : "with another access rule");
        }
        flush(); // an earlier container of this name must leave the disk before its rule does
        rules.set(name, rule);
    }

    /// Applies the rules that an engine has revealed for running containers, in memory. See
    /// [Container#settled]. The next write or sweep saves the change, so that a full
    /// disk delays no rule.
    ///
    /// @param found by name; empty for a container without a rule
    /// @return whether any container has changed
    public boolean settleRules(Map<String, Optional<AccessRule>> found) {
        List<Container> before = all();
        attached.replaceAll((_, it) -> it.settled(found));
        boolean changed = !before.equals(all());
        if (changed) {
            store.containersChanged();
        }
        return changed;
    }

    public List<Container> all() {
        return List.copyOf(attached.values());
    }

    /// The containers whose link has disappeared while their engine still holds their address.
    public List<Container> unlinked() {
        return List.copyOf(unlinked.values());
    }

    public List<Claim> claims() {
        return plan.claims();
    }

    /// See [AddressPlan#setEphemeral].
    public void setEphemeral(boolean ephemeral) {
        plan.setEphemeral(ephemeral);
    }

    /// See [AddressPlan#limitTo].
    public void limitTo(WorkerLimits limits, Function<ContainerNetwork, String> titles) {
        plan.limitTo(limits, titles);
    }

    /// See [AddressPlan#useClock].
    public void useClock(InstantSource clock) {
        plan.useClock(clock);
    }

    /// See [AddressPlan#limitClaims].
    public void limitClaims(ToIntFunction<List<Claim>> recordExcess) {
        plan.limitClaims(recordExcess);
    }

    /// The node's own address in the overlay network; null while it has none.
    public @Nullable IpAddress hostAddress() {
        return plan.allocations().get(HOST);
    }

    /// A copy of the addresses by container name, without the node's own.
    public SortedMap<String, IpAddress> allocations() {
        SortedMap<String, IpAddress> all = plan.allocations();
        all.remove(HOST);
        return all;
    }

    /// Addresses of containers for which this node's record has no room.
    public List<IpAddress> unpublished() {
        return plan.unpublished();
    }

    /// Brings the addresses up to date: resolves conflicts with other nodes' claims, makes sure
    /// that there is a block for the next container, frees addresses whose container was never
    /// attached, and assigns the host an address if it has none or lost it in a conflict.
    ///
    /// @return the containers that lost an address conflict with another node
    public List<AddressPlan.Conflict> settle(Collection<Member> others, long nowNanos)
            throws IOException {
        byte[] before = plan.toBytes();
        releaseExpired(nowNanos);
        List<AddressPlan.Conflict> conflicts = new ArrayList<>(plan.resolve(others, nowNanos));
        if (conflicts.removeIf(conflict -> conflict.container().equals(HOST))) {
            plan.release(HOST);
        }
        IpAddress own = hostAddress();
        if (own != null && !network.around(own).isCommon()) {
            plan.release(HOST); // it dates from when the overlay was flat
        }
        plan.prepare(others, nowNanos);
        hostAddressDue =
                plan.allocate(HOST, null, others, nowNanos)
                                instanceof AddressPlan.Allocation.Wait(long untilNanos)
                        ? OptionalLong.of(untilNanos)
                        : OptionalLong.empty();
        flushIfPlanDiffers(before);
        return conflicts;
    }

    /// When [#settle] can give this node its own address; empty unless the node waits for its claim
    /// to spread.
    public OptionalLong hostAddressDue() {
        return hostAddressDue;
    }

    /// Frees addresses that were reserved for containers that were never attached, for whatever
    /// reason.
    private void releaseExpired(long nowNanos) {
        reserved.keySet().removeAll(attached.keySet());
        for (String name : List.copyOf(reserved.keySet())) {
            if (nowNanos - Objects.requireNonNull(reserved.get(name)) >= RESERVED_NANOS) {
                reserved.remove(name);
                if (plan.release(name)) {
                    LOG.log(Level.INFO, "leaked address freed name={0}", name);
                }
            }
        }
    }

    /// Checks that a container may be attached, and reserves an address for it.
    ///
    /// @param wanted see [#hold]
    public AddressPlan.Allocation reserve(
            String name,
            Path netns,
            @Nullable IpPrefix wanted,
            Collection<Member> others,
            long nowNanos)
            throws IOException {
        if (!Container.isName(name)) {
            throw RefusedException.of(
                    "invalid container name: " + name,
                    "use letters, digits and _./:-, at most 255");
        }
        NamespaceId namespace = attacher.identify(netns);
        if (attached.containsKey(name) && !isAttached(name)) {
            detach(name); // its namespace is gone, and the sweep has not noticed yet
        }
        Container present = attached.get(name);
        if (present != null) {
            requireSame(present, namespace, wanted);
        }
        AddressPlan.Allocation allocation = hold(name, wanted, others, nowNanos);
        if (present == null && allocation instanceof AddressPlan.Allocation.Given) {
            reserved.put(name, nowNanos);
        }
        return allocation;
    }

    /// Refuses a path that is not a container's network namespace.
    public void requireNamespace(Path netns) throws IOException {
        NamespaceId _ = attacher.identify(netns);
    }

    /// Whether a container of this name is attached, and its namespace still exists.
    public boolean isAttached(String name) throws IOException {
        Container container = attached.get(name);
        return container != null && attacher.isAlive(container);
    }

    /// The current state of the container's end of its pair; null if there is none.
    public @Nullable ContainerLink link(String name) throws IOException {
        Container container = attached.get(name);
        return container == null ? null : attacher.link(container);
    }

    /// Why no further container can get an address; null if one can.
    public AddressPlan.Allocation.@Nullable Refused exhaustion(Collection<Member> others) {
        return plan.exhaustion(others);
    }

    /// Allocates an address for an engine, which holds it until [#release].
    ///
    /// @param wanted a single address, an isolated network to allocate from, or null to allocate
    ///     from the common network
    public AddressPlan.Allocation hold(
            String name, @Nullable IpPrefix wanted, Collection<Member> others, long nowNanos)
            throws IOException {
        boolean held = plan.allocations().containsKey(name);
        AddressPlan.Allocation allocation =
                wanted == null || wanted.isSingle()
                        ? plan.allocate(
                                name, wanted == null ? null : wanted.address(), others, nowNanos)
                        : plan.allocateIn(wanted, name, others, nowNanos);
        try {
            flush();
        } catch (IOException e) {
            if (!held) { // the caller does not learn the address, so it would never release it
                boolean _ = plan.release(name);
            }
            throw e;
        }
        return allocation instanceof AddressPlan.Allocation.Refused(String message, String hint)
                ? new AddressPlan.Allocation.Refused(titled(message), hint)
                : allocation;
    }

    /// Like [#hold], for the first free address of `preferred`. Failing that, it avoids leased
    /// addresses while the node's blocks have others.
    public AddressPlan.Allocation holdPreferred(
            String name,
            ContainerNetwork within,
            List<IpAddress> preferred,
            Collection<Member> others,
            long nowNanos)
            throws IOException {
        IpAddress choice = plan.suggest(within, preferred, leases.addresses(), others, nowNanos);
        return hold(name, within.wish(choice), others, nowNanos);
    }

    /// The leases on a network whose addresses are not in use here, oldest first.
    public List<Lease> leases(ContainerNetwork within) {
        Set<IpAddress> used = Set.copyOf(plan.allocations().values());
        return leases.all().stream()
                .filter(it -> within.isUsable(it.address()) && !used.contains(it.address()))
                .toList();
    }

    /// Replaces the attachment names in a message with the names that users know.
    public String titled(String message) {
        String titled = message;
        for (Container container : attached.values()) {
            titled = titled.replace(container.name(), container.title());
        }
        return titled;
    }

    /// Makes the allocations of one kind match the addresses that their owner has saved. An address
    /// that something else has taken meanwhile stays with that.
    public void matchHeld(Predicate<String> kind, Map<String, IpAddress> saved) throws IOException {
        byte[] before = plan.toBytes();
        plan.allocations().keySet().stream()
                .filter(key -> kind.test(key) && !saved.containsKey(key))
                .forEach(plan::release);
        Set<IpAddress> used = Set.copyOf(plan.allocations().values());
        for (Map.Entry<String, IpAddress> held : saved.entrySet()) {
            if (!used.contains(held.getValue()) && network.prefix().contains(held.getValue())) {
                boolean _ = plan.adopt(held.getKey(), held.getValue());
            }
        }
        flushIfPlanDiffers(before);
    }

    /// Moves an engine's address to another name. Idempotent.
    public void rename(String name, String next) throws IOException {
        boolean _ = plan.rename(name, next);
        flush();
    }

    /// Creates the link for an address that an engine holds, for the engine to move into the
    /// container. Without a rule from [#setRule], the container is closed until [#settleRules].
    /// Idempotent.
    public Container handOver(String name, Path netns, int mtu) throws IOException {
        IpAddress address = plan.allocations().get(name);
        if (address == null) {
            throw RefusedException.of("no address is reserved for " + name, null);
        }
        Container present = attached.get(name);
        if (present != null) {
            return present;
        }
        Container waiting = rules.complete(Container.waiting(name, netns, address));
        // A stored `none` may stand for the pending rule of an earlier attempt.
        boolean known = waiting.rule() != null && !waiting.rule().equals(AccessRule.CLOSED);
        return add(known ? waiting : waiting.withPendingRule(), mtu);
    }

    /// Replaces the DNS names of the containers with these keys, in memory. May be called from any
    /// thread.
    ///
    /// @return whether any changed, so that [#save] is due
    public boolean setNames(Map<String, ContainerNames> names) {
        boolean changed = false;
        for (Container container : all()) {
            ContainerNames next = names.getOrDefault(container.name(), container.names());
            boolean isInherited = container.names().data().isInherited();
            if (next.data().isInherited() != isInherited) {
                next = next.with(next.data().inherited(isInherited));
            }
            changed |=
                    !next.equals(container.names())
                            && attached.replace(
                                    container.name(), container, container.withNames(next));
        }
        return changed;
    }

    public void save() throws IOException {
        store.containersChanged();
        flush();
    }

    private static void requireSame(
            Container present, NamespaceId namespace, @Nullable IpPrefix wanted)
            throws RefusedException {
        boolean same =
                namespace.equals(present.namespace())
                        && (wanted == null || wanted.contains(present.address()));
        if (!same) {
            throw attachedOtherwise(present, "with " + present.address());
        }
    }

    private static RefusedException attachedOtherwise(Container present, String how) {
        return RefusedException.of(
                "container " + present.name() + " is attached " + how, "detach it first");
    }

    /// Attaches a container with its reserved address. If that fails, the address is freed. Refuses
    /// if the name was given to another namespace since the reservation.
    public Container attach(
            String name,
            ContainerNames names,
            Path netns,
            String ifname,
            IpAddress address,
            int mtu)
            throws IOException {
        NamespaceId namespace = identifyReserved(name, netns);
        Container present = attached.get(name);
        if (present != null) {
            requireSame(present, namespace, IpPrefix.of(address));
            if (present.names().data().exists() != names.data().exists()) {
                throw attachedOtherwise(
                        present, names.data().exists() ? "as a replica" : "as keeping data");
            }
            if (!present.interfaceName().equals(ifname)) {
                throw attachedOtherwise(present, "by its interface " + present.interfaceName());
            }
            return present;
        }
        return add(
                rules.complete(new Container(name, names, netns, namespace, address, ifname)), mtu);
    }

    /// Publishes the ports of an attached container, subject to [ContainerRoutes#canPublish].
    ///
    /// @return the container as it is now
    public Container publish(Container container, List<PortMapping> ports) throws IOException {
        if (!ports.isEmpty() && routes.canPublish(container)) {
            attached.computeIfPresent(container.name(), (_, it) -> it.withPorts(ports));
            save();
        }
        return Objects.requireNonNull(attached.get(container.name()));
    }

    private Container add(Container container, int mtu) throws IOException {
        try {
            attacher.detach(container); // the rollback of an earlier attempt may have failed
            routes.createLink(container, mtu);
            attached.put(container.name(), container);
            save();
        } catch (IOException e) {
            attached.remove(container.name());
            rollBack(container, e);
            throw e;
        }
        LOG.log(
                Level.INFO,
                "container attached name={0} address={1}",
                container.name(),
                container.address());
        return container;
    }

    /// Identifies the namespace again, because it may have gone since the address was reserved. If
    /// so, frees the address.
    private NamespaceId identifyReserved(String name, Path netns) throws IOException {
        try {
            return attacher.identify(netns);
        } catch (IOException e) {
            release(name);
            throw e;
        }
    }

    private void rollBack(Container container, IOException failure) {
        try {
            attacher.detach(container);
            releaseUnattached(List.of(container.name()));
            flush();
        } catch (IOException e) {
            failure.addSuppressed(e);
        }
    }

    /// Frees a reserved address that will not be used.
    public void release(String name) throws IOException {
        if (!attached.containsKey(name)) {
            boolean _ = plan.release(name);
        }
        flush();
    }

    /// Deletes a container's interface, and frees its address unless an engine holds it. Returns
    /// false if it had no interface.
    public boolean detach(String name) throws IOException {
        boolean wasAttached = attached.containsKey(name);
        detachAll(List.of(name));
        return wasAttached;
    }

    /// Like [#detach] for each name, but writes each file once. If a link cannot be deleted, the
    /// containers before it are still detached. Also repeats the writes that have failed earlier.
    public void detachAll(List<String> names) throws IOException {
        try {
            removeLinks(names);
        } finally {
            flush();
        }
    }

    /// Leaves the writes to [#flush].
    private void removeLinks(List<String> names) throws IOException {
        List<Container> detached = new ArrayList<>();
        try {
            for (String name : names) {
                unlinked.remove(name);
                Container container = attached.get(name);
                if (container != null) {
                    attacher.detach(container);
                    attached.remove(name);
                    detached.add(container);
                    LOG.log(
                            Level.INFO,
                            "container detached name={0} address={1}",
                            name,
                            container.address());
                }
            }
        } finally {
            if (!detached.isEmpty()) {
                store.containersChanged();
            }
            releaseUnattached(names);
            detached.forEach(this::handOverRoutes);
            leases.remember(detached.stream().filter(it -> it.isDocker()).toList());
        }
    }

    /// Gives the routes and the published ports of a deleted link to the container's remaining
    /// attachments.
    private void handOverRoutes(Container detached) {
        for (Container heir : attached.values()) {
            if (heir.sharesNamespaceWith(detached) && routes.handOver(detached, heir)) {
                attached.computeIfPresent(heir.name(), (_, it) -> it.withPorts(detached.ports()));
            }
        }
    }

    /// Skips the addresses that an engine holds.
    private void releaseUnattached(List<String> names) {
        for (String name : names) {
            if (Container.isName(name) && !attached.containsKey(name)) {
                boolean _ = plan.release(name);
            }
        }
    }

    /// Detaches containers whose namespace is gone, and gives containers that lost their interface
    /// a new one. Also repeats the writes that have failed earlier.
    ///
    /// @param present the names of the host's links
    public void sweep(Collection<String> present, int mtu) throws IOException {
        Set<String> links = Set.copyOf(present);
        List<Container> gone = new ArrayList<>();
        for (Container container : attached.values()) {
            // The list saves asking the kernel about each Docker container.
            boolean hasLink = container.isDocker() && links.contains(container.hostInterface());
            if (!hasLink && !attacher.isAlive(container)) {
                LOG.log(Level.INFO, "container is gone name={0}", container.name());
                gone.add(container);
            }
        }
        removeLinks(gone.stream().map(Container::name).toList());
        gone.stream().filter(it -> it.isDocker()).forEach(it -> unlinked.put(it.name(), it));
        for (Container container : attached.values()) {
            if (!links.contains(container.hostInterface())) {
                reattach(container, mtu);
            }
        }
        flush();
    }

    private void reattach(Container container, int mtu) {
        try {
            routes.createLink(container, mtu);
            LOG.log(Level.INFO, "container reattached name={0}", container.name());
        } catch (IOException e) {
            LOG.log(
                    Level.WARNING,
                    "container has lost its interface name={0} reason={1}",
                    container.name(),
                    e.getMessage());
        }
    }

    /// Changes the MTU of every container.
    public void resize(int mtu) {
        for (Container container : attached.values()) {
            try {
                attacher.resize(container, mtu);
            } catch (IOException e) { // its namespace is going away; the next sweep detaches it
                LOG.log(Level.DEBUG, "container not resized reason={0}", e.getMessage());
            }
        }
    }

    /// Writes only after a change, so that an earlier failed write does not fail every pass.
    private void flushIfPlanDiffers(byte[] before) throws IOException {
        if (!Arrays.equals(before, plan.toBytes())) {
            flush();
        }
    }

    private void flush() throws IOException {
        store.flush(attached, plan);
    }
}
