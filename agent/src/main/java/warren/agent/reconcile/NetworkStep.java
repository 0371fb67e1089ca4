// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.StateFile;
import warren.agent.membership.feature.Check;
import warren.agent.membership.feature.Feature;
import warren.agent.membership.feature.NodeCore;
import warren.agent.membership.feature.Registry;
import warren.agent.membership.map.LocalNetworks;
import warren.agent.membership.map.LocalState;
import warren.agent.membership.map.NetworkMap;
import warren.agent.membership.map.NetworkRules;
import warren.agent.naming.names.Names;
import warren.cluster.network.NetworkCodec;
import warren.cluster.network.NetworkEntry.Definition;
import warren.cluster.network.NetworkTable;
import warren.cluster.node.OverlayNetwork;
import warren.control.Diagnosis;
import warren.net.IpPrefix;

/// Remembers for which named network this node uses each isolated subnet, and puts the consequences
/// into the map. During a partition, two networks can get one subnet. An address does not say which
/// of them its container is on, so each node disconnects the subnet if its own network has lost.
/// Confined to the reconcile loop, except for the findings.
public final class NetworkStep implements Feature {

    private final NodeCore core;
    private final OverlayNetwork overlay;

    /// By the number of the subnet.
    private final Map<Integer, Definition> used = new TreeMap<>();

    private final StateFile<List<Definition>> file;
    private final RuleChanges changes;

    // The inputs of the map's rules.
    private NetworkTable planned = NetworkTable.EMPTY;
    private Map<Integer, Definition> plannedUse = Map.of();

    private NetworkTable enforced = NetworkTable.EMPTY;

    public NetworkStep(NodeCore core) {
        this.core = core;
        this.overlay = core.cluster().network();
        this.changes = new RuleChanges(core.filter());
        this.file =
                new StateFile<>(
                        core.files().directory(),
                        NodeFiles.USED_NETWORKS,
                        List.of(),
                        NetworkStep::parse,
                        NetworkCodec::toFile);
        file.loadOrEmpty().forEach(it -> used.put(it.subnet(), it));
    }

    private static List<Definition> parse(byte[] file) {
        return NetworkCodec.parseFile(file).stream()
                .filter(Definition.class::isInstance)
                .map(Definition.class::cast)
                .toList();
    }

    @Override
    public void register(Registry registry) {
        registry.addFindings(Check.CONTAINERS, this::problems);
    }

    private List<Diagnosis> problems() {
        LocalState local = core.map().get().local();
        return local.networks().displaced().stream()
                .filter(it -> local.attachedAddresses().stream().anyMatch(it.subnet()::contains))
                .map(LocalNetworks.Displaced::describe)
                .toList();
    }

    /// Call it after the map has the current containers and devices.
    void publish() {
        NetworkTable table = core.gossip().networks().table();
        update(table);
        file.trySave(List.copyOf(used.values()));
        List<IpPrefix> internal = new ArrayList<>();
        List<LocalNetworks.Displaced> displaced = new ArrayList<>();
        for (Definition network : used.values()) {
            Definition owner = table.owner(network.subnet());
            if (owner != null && !owner.name().equals(network.name())) {
                displaced.add(
                        new LocalNetworks.Displaced(
                                network.name(), owner.name(), network.prefix(overlay)));
            }
            if (network.internal()) {
                internal.add(network.prefix(overlay));
            }
        }
        var next = new LocalNetworks(internal, displaced, rules(table));
        if (!next.equals(core.map().get().local().networks())) {
            core.map().update(local -> local.withNetworks(next));
        }
    }

    @SuppressWarnings("ReferenceEquality") // a table is replaced when it changes
    private NetworkRules rules(NetworkTable table) {
        if (table == planned && used.equals(plannedUse)) {
            return core.map().get().local().networks().rules();
        }
        planned = table;
        plannedUse = Map.copyOf(used);
        return NetworkRules.of(overlay, table.rules(), number -> nameOf(number, table));
    }

    /// Containers keep their network's rules even if another node has removed the network.
    private @Nullable String nameOf(int number, NetworkTable table) {
        if (number == 0) {
            return Names.COMMON_NETWORK;
        }
        Definition network = used.getOrDefault(number, table.owner(number));
        return network == null ? null : network.name();
    }

    /// Applies changed rules to open connections. Call it once the ruleset has the rules of the
    /// last
    /// [#publish].
    void rulesLoaded(NetworkMap map, List<Diagnosis> found) {
        try {
            changes.apply(map.local());
            enforced = planned;
        } catch (IOException e) {
            found.add(ReconcileStatus.failure(e));
        }
    }

    /// Whether the kernel enforces this version of a rule, or a later version.
    public boolean enforces(String key, long version) {
        String network = key.substring(0, Math.max(0, key.indexOf('/')));
        return enforced.hasReached(key, version)
                && (network.equals(Names.COMMON_NETWORK) || enforced.get(network) != null);
    }

    /// A network is remembered while it has containers here, and also while it exists, because its
    /// stopped containers can start again.
    private void update(NetworkTable table) {
        Set<Integer> occupied =
                core.map().get().local().attachedAddresses().stream()
                        .map(it -> overlay.around(it).number())
                        .collect(Collectors.toSet());
        used.values()
                .removeIf(
                        it ->
                                !occupied.contains(it.subnet())
                                        && !(table.get(it.name()) instanceof Definition now
                                                && now.subnet() == it.subnet()));
        for (int subnet : occupied) {
            Definition owner = table.owner(subnet);
            if (owner != null) {
                used.merge(
                        subnet, owner, (old, next) -> old.name().equals(next.name()) ? next : old);
            }
        }
    }
}
