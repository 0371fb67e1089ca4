// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.StateFile;
import warren.agent.membership.feature.Check;
import warren.agent.membership.feature.Feature;
import warren.agent.membership.feature.NodeCore;
import warren.agent.membership.feature.Registry;
import warren.agent.membership.map.LocalNetworks;
import warren.agent.membership.map.LocalState;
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
    final RuleStep rules;

    public NetworkStep(NodeCore core, RuleStep rules) {
        this.core = core;
        this.overlay = core.cluster().network();
        this.rules = rules;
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
        var next = new LocalNetworks(internal, displaced, rules.plan(table, used));
        if (!next.equals(core.map().get().local().networks())) {
            core.map().update(local -> local.withNetworks(next));
        }
    }

    /// A network is remembered while it has containers here, or while they can return.
    private void update(NetworkTable table) {
        Set<Integer> occupied =
                core.map().get().local().attachedAddresses().stream()
                        .map(it -> overlay.around(it).number())
                        .collect(Collectors.toSet());
        used.values().removeIf(it -> !occupied.contains(it.subnet()) && !mayReturn(it, table));
        for (int subnet : occupied) {
            Definition owner = table.owner(subnet);
            if (owner != null) {
                used.merge(
                        subnet, owner, (old, next) -> old.name().equals(next.name()) ? next : old);
            }
        }
    }

    /// Whether a network's stopped containers can start again. After its removal, that matters only
    /// if the network has rules, which such a container must not lose.
    private static boolean mayReturn(Definition network, NetworkTable table) {
        if (table.get(network.name()) instanceof Definition now) {
            return now.subnet() == network.subnet();
        }
        return table.owner(network.subnet()) == null
                && table.rules().stream().anyMatch(it -> it.network().equals(network.name()));
    }
}
