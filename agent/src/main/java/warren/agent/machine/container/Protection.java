// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.container;

import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;

/// The access rules in force for a container or device. A client must pass them all. Immutable.
///
/// @param pending whether the container is closed only because the agent does not know its rules
public record Protection(List<AppliedRule> rules, boolean pending) {
    public static final Protection NONE = new Protection(List.of(), false);
    public static final Protection PENDING =
            new Protection(List.of(new AppliedRule(AccessRule.CLOSED, null)), true);

    public boolean hasRules() {
        return !rules.isEmpty();
    }

    /// The names of the network's rules that apply.
    public List<String> networkRules() {
        return rules.stream().map(AppliedRule::name).filter(Objects::nonNull).toList();
    }

    /// As `warren containers` shows the rules.
    public String text() {
        return rules.stream().map(it -> it.rule().toString()).collect(Collectors.joining(" AND "));
    }
}
