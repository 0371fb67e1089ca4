// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.AccessRule;
import warren.agent.machine.container.Container;
import warren.agent.reconcile.Attachments;

/// Decides which rules a container keeps when Docker would make it lose them. Confined to the
/// Docker loop.
///
/// @param networks Docker's networks
record RuleKeeper(KeptRules kept, Attachments attachments, Supplier<List<LocalNetwork>> networks) {
    /// @param before the previous inspection; null if this agent has made none
    /// @param now null if the container has been removed
    void inspected(String id, @Nullable DockerContainer before, @Nullable DockerContainer now) {
        if (now == null) {
            kept.remove(id);
            return;
        }
        now.options()
                .forEach(
                        (network, option) -> {
                            if (option instanceof RuleSetting.Valid(AccessRule rule)) {
                                kept.put(id, network, rule);
                            }
                        });
        if (attachments.networkRules().isEmpty()) {
            return;
        }
        String formerName = before == null ? attachedName(now) : before.name();
        if (!formerName.equals(now.name()) && now.labels().rule() instanceof RuleSetting.Absent) {
            now.networks().forEach(network -> keepRuleOfName(id, network, formerName));
        }
    }

    /// The name that the previous agent has stored for a running container.
    private String attachedName(DockerContainer container) {
        List<String> keys =
                container.endpoints().stream().map(DockerContainer.Endpoint::key).toList();
        return attachments.all().stream()
                .filter(it -> keys.contains(it.name()) && !it.isUnnamed())
                .map(Container::title)
                .findFirst()
                .orElse(container.name());
    }

    /// Without this, `docker rename db db-old` would open the old database to its whole network.
    private void keepRuleOfName(String id, String network, String formerName) {
        int number =
                networks.get().stream()
                        .filter(it -> it.name().equals(network))
                        .mapToInt(LocalNetwork::subnet)
                        .findFirst()
                        .orElse(0);
        AccessRule rule = attachments.networkRules().ruleFor(formerName, number);
        if (rule != null && !AccessRule.admitsAll(rule) && kept.get(id, network) == null) {
            kept.put(id, network, rule);
        }
    }
}
