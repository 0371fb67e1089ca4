// SPDX-License-Identifier: Apache-2.0
package warren.agent.node.rules;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import warren.agent.base.problem.ProblemCode;
import warren.agent.diagnostics.RuleConfirmations;
import warren.agent.machine.container.AccessRule;
import warren.agent.machine.container.AppliedRule;
import warren.agent.membership.feature.Check;
import warren.agent.membership.feature.Feature;
import warren.agent.membership.feature.NodeCore;
import warren.agent.membership.feature.Registry;
import warren.agent.membership.member.NetworkReplica;
import warren.agent.naming.access.NetworkChoice;
import warren.cluster.network.NetworkEntry;
import warren.cluster.network.NetworkEntry.Rule;
import warren.cluster.network.NetworkTable;
import warren.cluster.node.Capability;
import warren.cluster.node.ContainerNetwork;
import warren.cluster.node.Member;
import warren.cluster.node.NodeRecord;
import warren.control.AccessChange;
import warren.control.AccessRequest;
import warren.control.Diagnosis;
import warren.control.NetworkRule;
import warren.control.NodeRef;
import warren.control.Outcome;
import warren.control.RefusedException;
import warren.control.Routes;
import warren.control.text.NameList;
import warren.control.text.ShellText;

/// Implements `warren access`. Thread-safe.
public record NetworkRuleFeature(
        NodeCore core, NetworkChoice choice, RuleConfirmations confirmations) implements Feature {
    private static final int NODES_SHOWN = 10;

    @Override
    public void register(Registry registry) {
        registry.addRoute(Routes.ACCESS, _ -> list());
        registry.addRoute(Routes.SET_ACCESS, this::set);
        registry.addRoute(Routes.REMOVE_ACCESS, request -> remove(request, true).get());
        registry.addRoute(Routes.REMOVE_ACCESS_IF_NEEDED, request -> remove(request, false));
        registry.addFinding(Check.CONTAINERS, this::problem);
    }

    private NetworkReplica replica() {
        return core.gossip().networks();
    }

    private List<NetworkRule> list() {
        return replica().table().rules().stream()
                .map(it -> describe(it.network(), it.name(), it.allow()))
                .toList();
    }

    private NetworkRule describe(String network, String name, @Nullable String allow) {
        if (name.equals(AppliedRule.DEFAULT)) {
            return new NetworkRule(name, network, allow, null);
        }
        ContainerNetwork on = find(network);
        return new NetworkRule(
                name,
                network,
                allow,
                on == null
                        ? 0
                        : choice.count(name, on) + choice.names().formerlyNamed(name, on).size());
    }

    /// Null if the network was removed or is disabled.
    private @Nullable ContainerNetwork find(String network) {
        try {
            return choice.parse(network);
        } catch (RefusedException _) {
            return null;
        }
    }

    private Outcome<AccessChange> set(AccessRequest request) throws IOException {
        String name = AccessRule.subjectOf(request.name());
        AccessRule rule = RuleRequests.rule(request);
        NetworkTable table = currentTable();
        ContainerNetwork network = choice.parse(request.network());
        String title = RuleRequests.named(choice.names().title(network));
        boolean isDefault = name.equals(AppliedRule.DEFAULT);
        NetworkEntry before = table.get(Rule.key(title, name));
        if (!(before instanceof Rule)) {
            RuleRequests.requireRoom(table);
            if (request.network() == null && !isDefault) {
                choice.requireOnDefaultNetwork(name);
            }
        }
        List<String> unable = unableMembers();
        if (!unable.isEmpty()) {
            throw cannotEnforce(unable).refusal();
        }
        List<NodeRef> unconfirmed = write(title, name, rule.toString());
        List<String> warnings = new ArrayList<>(isDefault ? List.of() : warnings(name, network));
        warnings.addAll(choice.warnings(rule, List.of(network)));
        return new Outcome<>(
                new AccessChange(describe(title, name, rule.toString()), unconfirmed, warnings),
                !(before instanceof Rule old && old.allow().equals(rule.toString())));
    }

    private List<String> warnings(String name, ContainerNetwork network) {
        String absence = choice.absence(name, List.of(network));
        if (absence != null) {
            return List.of(absence);
        }
        return choice.otherNetworksWith(name, List.of(network)).stream()
                .filter(it -> !(replica().table().get(Rule.key(it, name)) instanceof Rule))
                .map(
                        it ->
                                "%s is also on network %s, where this rule does not apply"
                                        .formatted(name, it))
                .toList();
    }

    /// @param strict whether to refuse if there is no such rule
    private Outcome<AccessChange> remove(AccessRequest request, boolean strict) throws IOException {
        String name = AccessRule.subjectOf(request.name());
        NetworkTable table = currentTable();
        String given = request.network();
        // The rules of a removed network can be removed too.
        String title =
                given != null && table.get(Rule.key(given, name)) != null
                        ? given
                        : choice.names().title(choice.parse(given));
        NetworkEntry before = table.get(Rule.key(title, name));
        boolean exists = before instanceof Rule;
        // A node may still not have confirmed an earlier removal.
        List<NodeRef> unconfirmed = List.of();
        if (before != null) {
            unconfirmed = exists ? write(title, name, null) : confirmations.collect(before);
        }
        if (strict && !exists && unconfirmed.isEmpty()) {
            throw RuleRequests.missing(name, title, table).refusal();
        }
        if (before == null) {
            return Outcome.unchanged(null);
        }
        return new Outcome<>(
                new AccessChange(describe(title, name, null), unconfirmed, List.of()), exists);
    }

    private NetworkTable currentTable() throws IOException {
        core.rejoiner().requireMember();
        choice.awaitFirstSync();
        return Objects.requireNonNullElseGet(replica().awaitTable(), replica()::table);
    }

    /// Returns the nodes that have not confirmed the change.
    private List<NodeRef> write(String network, String name, @Nullable String allow)
            throws IOException {
        NetworkEntry written = replica().setRule(network, name, allow);
        List<NodeRef> unconfirmed = confirmations.collect(written);
        if (!replica().table().hasReached(written)) {
            throw RefusedException.of(
                    "another node has changed this rule too, and its change has won",
                    "see `warren access list`, and repeat the command if necessary");
        }
        return unconfirmed;
    }

    private List<String> unableMembers() {
        return core.map().get().peers().stream()
                .map(Member::record)
                .filter(it -> !it.supports(Capability.NETWORK_RULES))
                .map(NodeRecord::name)
                .toList();
    }

    private @Nullable Diagnosis problem() {
        List<String> unable = replica().table().rules().isEmpty() ? List.of() : unableMembers();
        return unable.isEmpty() ? null : cannotEnforce(unable);
    }

    static Diagnosis cannotEnforce(List<String> nodes) {
        return ProblemCode.RULE_IGNORED
                .of(
                        "the rules of `warren access` do not protect the containers on "
                                + NameList.of(nodes, NODES_SHOWN))
                .because("version 0.3.0 cannot enforce these rules")
                .fix("upgrade Warren there")
                .fix(
                        "if a node is permanently gone, forget it on an admin",
                        "warren forget " + ShellText.quote(nodes.getFirst()));
    }
}
