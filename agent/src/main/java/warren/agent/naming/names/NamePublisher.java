// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.names;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.agent.base.problem.ProblemCode;
import warren.agent.machine.container.Container;
import warren.agent.machine.container.EngineContents;
import warren.agent.machine.device.Device;
import warren.agent.machine.host.Host;
import warren.agent.membership.feature.Check;
import warren.agent.membership.feature.Feature;
import warren.agent.membership.feature.NodeCore;
import warren.agent.membership.feature.Registry;
import warren.agent.membership.map.LiveMap;
import warren.agent.membership.map.NetworkMap;
import warren.agent.membership.map.Protections;
import warren.agent.membership.member.NameReplica;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeId;
import warren.control.Diagnosis;
import warren.control.PromoteRequest;
import warren.control.Promotion;
import warren.control.Routes;
import warren.net.IpAddress;

/// Decides which names this node publishes, and keeps the table of all nodes' names. Thread-safe.
public final class NamePublisher implements Feature {
    private final Host host;
    private final LiveMap map;
    private final NameReplica gossip;
    private final NameTable table;

    /// Guarded by `table`.
    private final WorkerNames workers = new WorkerNames();

    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile LocalNames local = LocalNames.NONE;

    // Guarded by `this`.
    private final ReservedServices services;
    private final HeldNames held;
    private EngineContents contents = EngineContents.UNKNOWN;
    private Set<IpAddress> ipv4Only = Set.of();
    /// What the published names derive from; null until the first names are published.
    private volatile @Nullable Source source;

    private record Source(
            List<Container> containers,
            List<Device> devices,
            Protections protections,
            @Nullable NamedAddress self) {
        static Source of(NetworkMap map) {
            String name = NamedAddress.ofTitle(map.own().name());
            IpAddress address = map.local().addresses().host();
            return new Source(
                    connected(map),
                    map.local().admittedDevices(),
                    map.local().protections(),
                    address != null && NamedAddress.isName(name)
                            ? new NamedAddress(name, address)
                            : null);
        }
    }

    public NamePublisher(NodeCore core) {
        this.host = core.host();
        this.map = core.map();
        this.gossip = core.gossip().names();
        this.table = new NameTable(map.get());
        this.services = new ReservedServices(core.files().directory());
        this.held = new HeldNames(core, this::claims);
    }

    @Override
    public void register(Registry registry) {
        registry.addRoute(Routes.PROMOTE, this::promote);
        registry.addFindings(Check.CONTAINERS, held::conflicts);
    }

    /// @param published runs after this node's names may have changed, and must not block
    public void onChange(Runnable published) {
        listeners.add(published);
    }

    boolean hasPublished() {
        return source != null;
    }

    LocalNames local() {
        return local;
    }

    /// Updated by the first call after a change.
    NameTable table() {
        return claims().table();
    }

    private KnownClaims claims() {
        synchronized (table) { // so that older inputs never replace newer ones
            Map<NodeId, List<NamedAddress>> published = gossip.all();
            List<NamedAddress> own = local.published();
            NetworkMap now = map.get();
            Map<NodeId, List<NamedAddress>> others = workers.visible(now, own, published);
            table.update(now, own, others);
            return new KnownClaims(table, now, others);
        }
    }

    /// See [HeldNames#conflicts(String, ProblemCode)].
    List<Diagnosis> conflicts(String name, ProblemCode code) {
        return held.conflicts(name, code);
    }

    /// See [HeldNames#isWaiting].
    boolean isWaiting() {
        return held.isWaiting();
    }

    /// Whether [#poll] must follow each change of other nodes' names.
    public boolean hasData() {
        return held.hasData();
    }

    /// Enters the containers that the previous agent has left into the table, because the first
    /// ruleset depends on them. Publishes nothing, and decides nothing about their claims.
    public synchronized void restore() {
        NetworkMap now = map.get();
        List<Container> containers = connected(now);
        Map<IpAddress, Set<String>> undecided =
                containers.stream()
                        .filter(it -> it.names().data().exists())
                        .collect(
                                Collectors.toMap(
                                        Container::address,
                                        it -> Set.copyOf(it.names().dnsNames())));
        var markers =
                new OwnMarkers(
                        List.of(), List.of(), List.copyOf(services.markers()), undecided, Set.of());
        local =
                local.next(
                        now.cluster().network(),
                        containers,
                        List.of(),
                        null,
                        Protections.NONE,
                        markers,
                        host.nanoTime());
    }

    /// Publishes the names of the map's containers. Waits for no loop, but may write a file.
    public synchronized void publish() {
        Source now = Source.of(map.get());
        publish(now, decide(now.containers));
    }

    /// Like [#publish], but cheap if no container or device has changed, as after most passes.
    synchronized void publishChanges() {
        if (local.starting().isEmpty() && Source.of(map.get()).equals(source)) {
            poll();
            gossip.publish(local.published()); // a busy loop may have dropped them
        } else {
            publish();
        }
    }

    private static List<Container> connected(NetworkMap now) {
        return now.local().containers().stream()
                .filter(it -> now.local().networks().displacedAt(it.address()) == null)
                .toList();
    }

    private OwnMarkers decide(List<Container> containers) {
        held.decide(containers, contents);
        return held.markers(services.markers(), ipv4Only);
    }

    private void publish(Source now, OwnMarkers markers) {
        local =
                local.next(
                        map.get().cluster().network(),
                        now.containers,
                        now.devices,
                        now.self,
                        now.protections,
                        markers,
                        host.nanoTime());
        source = now;
        gossip.publish(local.published());
        listeners.forEach(Runnable::run);
    }

    /// Reacts to other nodes' claims and to the passing of time. Call it at least every second, on
    /// a platform thread.
    public synchronized void poll() {
        if (held.poll() && source != null) {
            Source now = Source.of(map.get());
            OwnMarkers markers = decide(now.containers);
            if (!markers.equals(local.markers())) {
                publish(now, markers);
            }
        }
        held.endConnections();
    }

    /// Notes what exists in Docker, and returns whether that has changed.
    public synchronized boolean setContents(EngineContents next) {
        boolean changed = !next.equals(contents);
        contents = next;
        if (services.update(next) || (changed && hasData())) {
            publish();
        }
        return changed;
    }

    /// @param addresses those of the containers that have no IPv6 address
    public synchronized void setIpv4Only(Set<IpAddress> addresses) {
        boolean changed = !addresses.equals(ipv4Only);
        ipv4Only = addresses;
        if (changed && source != null) {
            publish();
        }
    }

    /// Releases the names of a container outside Docker, which is detached for good.
    public synchronized void removed(String container) {
        if (hasData()) {
            held.removed(container);
            publish();
        }
    }

    private synchronized Promotion promote(PromoteRequest request) throws IOException {
        publish();
        Promotion result = held.promote(request);
        publish();
        return result;
    }
}
