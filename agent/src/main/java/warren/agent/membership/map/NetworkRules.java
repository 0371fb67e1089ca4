// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.map;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.AccessRule;
import warren.agent.machine.container.AppliedRule;
import warren.agent.machine.container.ComposeProject;
import warren.agent.machine.container.Container;
import warren.agent.machine.container.ContainerNames;
import warren.agent.machine.container.Protection;
import warren.agent.machine.device.Device;
import warren.cluster.network.NetworkEntry;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.OverlayNetwork;
import warren.net.IpAddress;

/// The access rules of all networks, which decide the [Protection] of a container or device. The
/// first of these that exists applies:
///
/// 1. The network's rules for any of the container's names. They include the names that it has
///    lost, so that `docker rename db db-old` does not open the old database.
/// 2. The container's own rule.
/// 3. The network's rule for `*`.
///
/// Immutable.
///
/// @param networks by their number; only the networks that have rules
/// @param formerNames by the network's name, and then by [Container#engineId]
public record NetworkRules(
        OverlayNetwork overlay,
        Map<Integer, Network> networks,
        Map<String, Map<String, List<String>>> formerNames) {
    public static final NetworkRules NONE =
            new NetworkRules(OverlayNetwork.DEFAULT, Map.of(), Map.of());

    /// @param rules by the name that they protect
    public record Network(String name, Map<String, AccessRule> rules) {
        private boolean hasRulesForNames() {
            return rules.size() > (rules.containsKey(AppliedRule.DEFAULT) ? 1 : 0);
        }

        /// The rules of lost names apply until the container comes under a further rule.
        private List<AppliedRule> rulesFor(ContainerNames names, List<String> before) {
            List<AppliedRule> all = new ArrayList<>(rulesFor(names));
            List<String> current =
                    all.stream().map(AppliedRule::name).filter(Objects::nonNull).toList();
            if (before.containsAll(current)) {
                for (String lost : before) {
                    AccessRule rule = rules.get(lost);
                    if (rule != null && !current.contains(lost)) {
                        all.add(new AppliedRule(rule, lost, true));
                    }
                }
            }
            return List.copyOf(all);
        }

        /// A rule can name a container in the same ways as a rule's entry can.
        private List<AppliedRule> rulesFor(ContainerNames names) {
            List<String> spellings = new ArrayList<>();
            for (String each : names.ruleNames()) {
                spellings.add(each);
                spellings.add(each + "." + name);
            }
            ComposeProject project = names.project();
            if (!project.equals(ComposeProject.NONE)) {
                spellings.add(project.service() + "." + project.name());
            }
            return spellings.stream()
                    .map(NamedAddress::ofTitle)
                    .filter(it -> !it.equals(AppliedRule.DEFAULT))
                    .flatMap(
                            it ->
                                    Stream.ofNullable(rules.get(it))
                                            .map(rule -> new AppliedRule(rule, it)))
                    .distinct()
                    .toList();
        }
    }

    /// @param nameOf the name of the network with a number; null if the network has none
    public static NetworkRules of(
            OverlayNetwork overlay,
            List<NetworkEntry.Rule> rules,
            IntFunction<@Nullable String> nameOf) {
        Map<String, Map<String, AccessRule>> byNetwork = new HashMap<>();
        for (NetworkEntry.Rule each : rules) {
            byNetwork
                    .computeIfAbsent(each.network(), _ -> new HashMap<>())
                    .put(each.name(), parse(each.allow()));
        }
        Map<Integer, Network> networks = new HashMap<>();
        for (int number = 0; number <= NetworkEntry.SUBNETS; number++) {
            String name = nameOf.apply(number);
            Map<String, AccessRule> own = name == null ? null : byNetwork.get(name);
            if (name != null && own != null) {
                networks.put(number, new Network(name, own));
            }
        }
        return networks.isEmpty() ? NONE : new NetworkRules(overlay, networks, Map.of());
    }

    public NetworkRules withFormerNames(Map<String, Map<String, List<String>>> names) {
        return isEmpty() ? this : new NetworkRules(overlay, networks, names);
    }

    /// The names whose rules have last protected a container.
    List<String> formerNames(Container container) {
        Network network = networkAt(container.address());
        return network == null
                ? List.of()
                : formerNames
                        .getOrDefault(network.name, Map.of())
                        .getOrDefault(container.engineId(), List.of());
    }

    /// A rule in the syntax of a later version closes its containers.
    private static AccessRule parse(String text) {
        try {
            return AccessRule.parse(text);
        } catch (IllegalArgumentException _) {
            return AccessRule.CLOSED;
        }
    }

    public boolean isEmpty() {
        return networks.isEmpty();
    }

    /// A Docker container stays closed until its names are known, if any name could have a rule.
    public Protection protection(Container container) {
        Network network = networkAt(container.address());
        return container.rulePending()
                        || (container.isUnnamed() && network != null && network.hasRulesForNames())
                ? Protection.PENDING
                : protection(network, container.names(), formerNames(container), container.rule());
    }

    public Protection protection(Device device) {
        return protection(
                networkAt(device.address()), ContainerNames.of(device.name()), List.of(), null);
    }

    /// The name by which the entries of a container's rules can mean its network, as in
    /// `web.backend`. `warren attach` gives a container no such name.
    String networkName(Container container) {
        Network network = networkAt(container.address());
        String own = container.names().network();
        return own.isEmpty() && network != null ? network.name : own;
    }

    /// Null unless the network of the address has rules.
    public @Nullable Network networkAt(IpAddress address) {
        return networks.isEmpty() ? null : networks.get(overlay.around(address).number());
    }

    private static Protection protection(
            @Nullable Network network,
            ContainerNames names,
            List<String> formerNames,
            @Nullable AccessRule own) {
        List<AppliedRule> named =
                network != null && network.hasRulesForNames()
                        ? network.rulesFor(names, formerNames)
                        : List.of();
        if (!named.isEmpty()) {
            return new Protection(named, false);
        }
        if (own != null) {
            return new Protection(List.of(new AppliedRule(own, null)), false);
        }
        AccessRule fallback = network == null ? null : network.rules.get(AppliedRule.DEFAULT);
        return fallback == null
                ? Protection.NONE
                : new Protection(List.of(new AppliedRule(fallback, AppliedRule.DEFAULT)), false);
    }
}
