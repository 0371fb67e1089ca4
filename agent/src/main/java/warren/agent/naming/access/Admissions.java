// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.access;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.AccessRule;
import warren.agent.machine.container.Container;
import warren.agent.machine.container.Ports;
import warren.agent.machine.firewall.AccessFilters;
import warren.agent.machine.firewall.Clients;
import warren.agent.machine.firewall.NftRuleset;
import warren.agent.membership.map.NetworkMap;
import warren.agent.naming.names.ServiceDirectory;
import warren.cluster.node.Member;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeId;
import warren.cluster.node.OverlayNetwork;
import warren.control.Diagnosis;
import warren.net.IpAddress;

/// Which addresses this node's rules admit, and which of its own may not send to other nodes.
/// An immutable function of the map, the grants and the clients' Compose services.
///
/// @param grants the admitted names on other nodes, by the node that issued their grants
/// @param overLimit the addresses of the containers that are closed because of [#LIMIT]
public record Admissions(
        AccessFilters filters, Map<NodeId, Set<NamedAddress>> grants, Set<IpAddress> overLimit) {
    static final Admissions NONE = new Admissions(AccessFilters.NONE, Map.of(), Set.of());

    /// The limit for the sum of all rules' entries and the clients of each name that they list. It
    /// keeps the ruleset within the agent's memory.
    static final int LIMIT = 50_000;

    /// @param local the names on this node that rules mention
    /// @param held the grants that this node holds, by issuer
    static Admissions of(
            NetworkMap map,
            ServiceDirectory services,
            List<NamedAddress> local,
            Map<NodeId, Set<NamedAddress>> held,
            List<IpAddress> quarantined) {
        OverlayNetwork overlay = map.cluster().network();
        List<NamedAddress> admitted = new ArrayList<>(local);
        held.values().forEach(admitted::addAll);
        Map<Client, List<NamedAddress>> clients =
                admitted.stream()
                        .sorted()
                        .collect(Collectors.groupingBy(it -> Client.of(it, overlay)));
        var budget = new Budget(overlay, selector -> select(selector, clients, services));
        List<AccessFilters.Target> targets = new ArrayList<>();
        List<AccessFilters.Target> pending = new ArrayList<>();
        Set<IpAddress> overLimit = new HashSet<>();
        for (Container container : map.local().containers()) {
            AccessRule rule = container.rule();
            if (container.rulePending()) {
                pending.add(target(container, List.of()));
            } else if (rule != null) {
                List<AccessFilters.Permit> permits = budget.permits(container, rule);
                if (permits == null) {
                    overLimit.add(container.address());
                }
                targets.add(target(container, Objects.requireNonNullElse(permits, List.of())));
            }
        }
        List<IpAddress> here =
                local.stream().map(NamedAddress::address).distinct().sorted().toList();
        return new Admissions(
                new AccessFilters(targets, here, quarantined, pending), held, overLimit);
    }

    /// Turns rules into permits while they fit [#LIMIT]. The clients of a name count only once.
    private static final class Budget {
        private final OverlayNetwork overlay;
        private final Function<ClientSelector, Clients> finder;
        private final Map<ClientSelector, Clients> found = new HashMap<>();
        private final Set<Clients> counted = new HashSet<>();
        private int room = LIMIT;

        Budget(OverlayNetwork overlay, Function<ClientSelector, Clients> finder) {
            this.overlay = overlay;
            this.finder = finder;
        }

        /// Null if the rule does not fit.
        @Nullable List<AccessFilters.Permit> permits(Container container, AccessRule rule) {
            List<AccessFilters.Permit> permits = new ArrayList<>();
            Set<Clients> added = new HashSet<>();
            int size = rule.entries().size();
            for (AccessRule.Entry entry : rule.entries()) {
                Clients sources = null;
                if (!entry.isForAnyone()) {
                    sources =
                            found.computeIfAbsent(
                                    ClientSelector.of(entry, container, overlay), finder);
                    if (!counted.contains(sources) && added.add(sources)) {
                        size += sources.addresses().size();
                    }
                }
                permits.add(permit(sources, entry.ports()));
            }
            if (size > room) {
                return null;
            }
            room -= size;
            counted.addAll(added);
            return permits;
        }
    }

    private static AccessFilters.Target target(
            Container container, List<AccessFilters.Permit> permits) {
        return new AccessFilters.Target(container.hostInterface(), container.address(), permits);
    }

    private static Clients select(
            ClientSelector selector,
            Map<Client, List<NamedAddress>> clients,
            ServiceDirectory services) {
        return new Clients(
                selector.key(),
                selector.candidates().stream()
                        .flatMap(it -> clients.getOrDefault(it, List.of()).stream())
                        .filter(selector.filter(services, false))
                        .map(NamedAddress::address)
                        .distinct()
                        .toList());
    }

    /// Why a container is closed although its rule is valid; null if its rule is in force.
    public @Nullable Diagnosis limitProblem(Container container) {
        return overLimit.contains(container.address())
                ? AccessFindings.overLimit(List.of(container.title()))
                : null;
    }

    private static AccessFilters.Permit permit(@Nullable Clients sources, Ports ports) {
        List<String> protocols =
                ports.protocols().stream().map(it -> it.name().toLowerCase(Locale.ROOT)).toList();
        return new AccessFilters.Permit(
                sources,
                ports.equals(Ports.ALL) ? List.of() : protocols,
                ports.first(),
                ports.last());
    }

    /// The entries of a container's rule that admit an IPv4 address.
    ///
    /// @param source null for a node
    public List<AccessRule.Entry> admitting(Container container, @Nullable IpAddress source) {
        List<AccessRule.Entry> entries = Objects.requireNonNull(container.rule()).entries();
        String link = container.hostInterface();
        List<AccessRule.Entry> found = new ArrayList<>();
        for (AccessFilters.Target target : filters.targets()) {
            if (target.link().equals(link) && target.permits().size() == entries.size()) {
                for (int i = 0; i < entries.size(); i++) {
                    List<IpAddress> sources = target.permits().get(i).sources();
                    if (sources == null || (source != null && sources.contains(source))) {
                        found.add(entries.get(i));
                    }
                }
            }
        }
        return found;
    }

    /// Whether an entry of a container's rule lists a client's name, but does not admit its
    /// address.
    boolean isPending(
            Container container,
            NamedAddress client,
            OverlayNetwork overlay,
            ServiceDirectory services) {
        AccessRule rule = container.rule();
        if (rule == null || overLimit.contains(container.address())) {
            return false;
        }
        List<AccessRule.Entry> admitting = admitting(container, client.address());
        return rule.entries().stream()
                .filter(it -> !it.isForAnyone() && !admitting.contains(it))
                .anyMatch(
                        it ->
                                ClientSelector.of(it, container, overlay)
                                        .filter(services, true)
                                        .test(client));
    }

    /// Takes each admitted address from all VXLAN senders but its issuer. Unlike WireGuard, the
    /// VXLAN rules would also accept it from the owner of the surrounding block.
    public List<NftRuleset.VxlanSender> restrict(
            List<NftRuleset.VxlanSender> senders, NetworkMap map) {
        List<NftRuleset.VxlanSender> restricted = new ArrayList<>(senders);
        Map<IpAddress, NodeId> issuers = new TreeMap<>();
        grants.forEach((issuer, names) -> names.forEach(it -> issuers.put(it.address(), issuer)));
        issuers.forEach(
                (address, id) -> {
                    Member issuer = map.member(id);
                    IpAddress underlay = issuer == null ? null : map.vxlanSender(issuer.record());
                    restricted.replaceAll(
                            it -> it.address().equals(underlay) ? it : it.without(address));
                });
        return restricted;
    }
}
