// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.names;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import warren.agent.machine.container.Container;
import warren.agent.machine.container.EngineContents;
import warren.agent.machine.host.Host;
import warren.agent.membership.feature.Check;
import warren.agent.membership.feature.Feature;
import warren.agent.membership.feature.NodeCore;
import warren.agent.membership.feature.Registry;
import warren.agent.membership.map.LiveMap;
import warren.agent.membership.map.NetworkMap;
import warren.agent.membership.member.NameReplica;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeId;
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
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile LocalNames local = LocalNames.NONE;

    // Guarded by `this`.
    private final ReservedServices services;
    private final HeldNames held;
    private EngineContents contents = EngineContents.UNKNOWN;
    private Set<IpAddress> ipv4Only = Set.of();
    private boolean hasPublished;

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
    void onChange(Runnable published) {
        listeners.add(published);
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
            Map<NodeId, List<NamedAddress>> others = gossip.all();
            NetworkMap now = map.get();
            table.update(now, local.published(), others);
            return new KnownClaims(table, now, others);
        }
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
                        markers,
                        host.nanoTime());
    }

    /// Publishes the names of the map's containers. Waits for no loop, but may write a file.
    public synchronized void publish() {
        NetworkMap now = map.get();
        List<Container> containers = connected(now);
        publish(now, containers, decide(containers));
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

    private void publish(NetworkMap now, List<Container> containers, OwnMarkers markers) {
        String name = NamedAddress.ofTitle(now.own().name());
        IpAddress address = now.local().addresses().host();
        NamedAddress self =
                address != null && NamedAddress.isName(name)
                        ? new NamedAddress(name, address)
                        : null;
        local =
                local.next(
                        now.cluster().network(),
                        containers,
                        now.local().admittedDevices(),
                        self,
                        markers,
                        host.nanoTime());
        hasPublished = true;
        gossip.publish(local.published()); // each time, because a busy loop may drop it
        listeners.forEach(Runnable::run);
    }

    /// Reacts to other nodes' claims and to the passing of time. Call it at least every second, on
    /// a platform thread.
    public synchronized void poll() {
        if (held.poll() && hasPublished) {
            NetworkMap now = map.get();
            List<Container> containers = connected(now);
            OwnMarkers markers = decide(containers);
            if (!markers.equals(local.markers())) {
                publish(now, containers, markers);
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
        if (changed && hasPublished) {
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
