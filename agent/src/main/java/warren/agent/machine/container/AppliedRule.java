// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.container;

import org.jspecify.annotations.Nullable;

/// An access rule in force for a container or device, and where the rule comes from. Immutable.
///
/// @param name the name for which the network has the rule, or [#DEFAULT]; null for the container's
///     own rule
/// @param isFormer whether the container no longer has that name
public record AppliedRule(AccessRule rule, @Nullable String name, boolean isFormer) {
    /// The name of a network's rule for everything that has no other rule.
    public static final String DEFAULT = "*";

    public AppliedRule(AccessRule rule, @Nullable String name) {
        this(rule, name, false);
    }

    public boolean isOwn() {
        return name == null;
    }
}
