// SPDX-License-Identifier: Apache-2.0
package warren.agent.node.rules;

import warren.agent.machine.container.AccessRule;
import warren.agent.naming.names.Names;
import warren.cluster.network.NetworkEntry;
import warren.cluster.network.NetworkEntry.Rule;
import warren.cluster.network.NetworkTable;
import warren.control.AccessRequest;
import warren.control.Diagnosis;
import warren.control.RefusedException;

/// Checks the fields of a request of `warren access`.
final class RuleRequests {
    private RuleRequests() {}

    static AccessRule rule(AccessRequest request) throws RefusedException {
        AccessRule rule = AccessRule.ofRequest(request.allow());
        if (rule == null) {
            throw RefusedException.of(
                    "the access rule is missing", "write `none` to admit nothing");
        }
        if (rule.toString().length() > Rule.MAX_LENGTH) {
            throw RefusedException.of(
                    "the access rule exceeds " + Rule.MAX_LENGTH + " characters",
                    "give its clients a common alias");
        }
        return rule;
    }

    /// Refuses the title of an isolated subnet that has no name.
    static String named(String network) throws RefusedException {
        if (!network.equals(Names.COMMON_NETWORK) && !NetworkEntry.isName(network)) {
            throw Diagnosis.of("only a named network can have rules")
                    .fix("give the subnet a name", "warren network create NAME --subnet " + network)
                    .refusal();
        }
        return network;
    }

    static void requireRoom(NetworkTable table) throws RefusedException {
        if (table.rules().size() >= NetworkTable.MAX_RULES) {
            throw RefusedException.of(
                    "the cluster has " + NetworkTable.MAX_RULES + " rules, the most it can have",
                    "remove a rule, or give several containers a common alias and one rule");
        }
    }

    static Diagnosis missing(String name, String network, NetworkTable table) {
        Diagnosis missing = Diagnosis.of("network %s has no rule for %s".formatted(network, name));
        return table.rules().stream()
                .filter(it -> it.name().equals(name))
                .findFirst()
                .map(
                        it ->
                                missing.fix(
                                        "add `--network %s`, which has such a rule"
                                                .formatted(it.network())))
                .orElseGet(() -> missing.fix("list the rules", "warren access list"));
    }
}
