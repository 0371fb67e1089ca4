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
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.AccessRule;
import warren.agent.machine.container.Ports;
import warren.agent.machine.firewall.AccessFilters;
import warren.agent.machine.firewall.AccessFilters.Permit;
import warren.agent.machine.firewall.Clients;
import warren.agent.membership.map.Restricted;
import warren.agent.naming.names.ServiceDirectory;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.OverlayNetwork;
import warren.net.IpAddress;

/// Replaces the names in rules with addresses, while the result fits [#LIMIT]. Not thread-safe.
final class RuleCompiler {
    /// The limit for the sum of all rules' entries and the clients of each name that they list. It
    /// keeps the ruleset within the agent's memory. The clients of a name count only once.
    static final int LIMIT = 50_000;

    /// An entry of a rule, or what the entries of several rules have in common.
    ///
    /// @param clients null for any
    private record Admitted(@Nullable Clients clients, Ports ports) {
        Permit toPermit() {
            List<String> protocols =
                    ports.protocols().stream()
                            .map(it -> it.name().toLowerCase(Locale.ROOT))
                            .toList();
            return new Permit(
                    clients,
                    ports.equals(Ports.ALL) ? List.of() : protocols,
                    ports.first(),
                    ports.last());
        }
    }

    /// See [Admissions#overLimit].
    final Set<IpAddress> overLimit = new HashSet<>();

    /// See [Admissions#compiled].
    final Map<IpAddress, Map<AccessRule, List<Permit>>> compiled = new HashMap<>();

    private final OverlayNetwork overlay;
    private final Map<Client, List<NamedAddress>> clients;
    private final ServiceDirectory services;
    private final Map<ClientSelector, Clients> selected = new HashMap<>();
    private final Map<List<Clients>, Clients> common = new HashMap<>();
    private final Set<Clients> counted = new HashSet<>();
    private int room = LIMIT;

    /// @param admitted the names that are certain to have their addresses
    RuleCompiler(OverlayNetwork overlay, List<NamedAddress> admitted, ServiceDirectory services) {
        this.overlay = overlay;
        this.clients =
                admitted.stream()
                        .sorted()
                        .collect(Collectors.groupingBy(it -> Client.of(it, overlay)));
        this.services = services;
    }

    /// Permits the traffic that passes all of these rules, or nothing if that exceeds the limit.
    ///
    /// @param rules not empty
    AccessFilters.Target compile(Restricted subject, List<AccessRule> rules) {
        List<List<Admitted>> resolved = rules.stream().map(it -> resolve(it, subject)).toList();
        List<Admitted> all = resolved.getFirst();
        for (int i = 1; i < resolved.size() && all.size() <= room; i++) {
            all = intersect(all, resolved.get(i));
        }
        if (!takeRoom(all)) {
            overLimit.add(subject.address());
            return new AccessFilters.Target(subject.link(), subject.address(), List.of());
        }
        List<Permit> permits = toPermits(all);
        Map<AccessRule, List<Permit>> byRule =
                compiled.computeIfAbsent(subject.address(), _ -> new HashMap<>());
        for (int i = 0; i < rules.size(); i++) {
            byRule.put(rules.get(i), rules.size() == 1 ? permits : toPermits(resolved.get(i)));
        }
        return new AccessFilters.Target(subject.link(), subject.address(), permits);
    }

    private static List<Permit> toPermits(List<Admitted> all) {
        return all.stream().map(Admitted::toPermit).toList();
    }

    private List<Admitted> resolve(AccessRule rule, Restricted subject) {
        List<Admitted> all = new ArrayList<>();
        for (AccessRule.Entry entry : rule.entries()) {
            Clients found =
                    entry.isForAnyone()
                            ? null
                            : selected.computeIfAbsent(
                                    ClientSelector.of(entry, subject, overlay), this::select);
            all.add(new Admitted(found, entry.ports()));
        }
        return all;
    }

    private Clients select(ClientSelector selector) {
        return new Clients(
                selector.key(),
                selector.candidates().stream()
                        .flatMap(it -> clients.getOrDefault(it, List.of()).stream())
                        .filter(selector.filter(services, false))
                        .map(NamedAddress::address)
                        .distinct()
                        .toList());
    }

    /// Compares addresses, because the rules may list one client under different names. Stops once
    /// the result is too large.
    private List<Admitted> intersect(List<Admitted> some, List<Admitted> others) {
        List<Admitted> both = new ArrayList<>();
        for (int i = 0; i < some.size() && both.size() <= room; i++) {
            Admitted one = some.get(i);
            for (Admitted other : others) {
                if (one.ports.overlaps(other.ports)) {
                    both.add(
                            new Admitted(
                                    intersect(one.clients, other.clients),
                                    one.ports.intersection(other.ports)));
                }
            }
        }
        return both;
    }

    private @Nullable Clients intersect(@Nullable Clients one, @Nullable Clients other) {
        if (one == null || other == null || one.equals(other)) {
            return one == null ? other : one;
        }
        return common.computeIfAbsent(
                List.of(one, other),
                _ ->
                        new Clients(
                                one.key() + other.key(),
                                one.addresses().stream()
                                        .filter(Set.copyOf(other.addresses())::contains)
                                        .toList()));
    }

    private boolean takeRoom(List<Admitted> all) {
        Set<Clients> added =
                all.stream()
                        .map(Admitted::clients)
                        .filter(it -> it != null && !counted.contains(it))
                        .map(Objects::requireNonNull)
                        .collect(Collectors.toSet());
        long size = all.size() + added.stream().mapToLong(it -> it.addresses().size()).sum();
        if (size > room) {
            return false;
        }
        room -= (int) size;
        counted.addAll(added);
        return true;
    }
}
