// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.container;

import org.jspecify.annotations.Nullable;
import warren.agent.base.problem.ProblemCode;
import warren.control.Diagnosis;

/// Explains why a container with a [Container#rulePending] is closed.
public final class PendingRule {
    private PendingRule() {}

    public static Diagnosis describe(Container container) {
        return container.isDocker()
                ? uninspected(container, null)
                : closed(container)
                        .because(
                                "rules.json was damaged, so the agent does not know the container's access rule")
                        .fix("restart the container, or detach it and attach it again");
    }

    /// @param failure why the inspection has failed; null if Docker has not responded
    public static Diagnosis uninspected(Container container, @Nullable String failure) {
        return closed(container)
                .because("the agent must inspect the container to learn its access rule")
                .because(
                        failure == null
                                ? "Docker has not described the container yet"
                                : "the inspection failed: " + failure)
                .fix(
                        "check on the container's node that Docker responds, and the agent retries automatically",
                        "docker ps");
    }

    private static Diagnosis closed(Container container) {
        String subject =
                container.isUnnamed()
                        ? "the container at " + container.address()
                        : "container " + container.title();
        return ProblemCode.RULE_UNKNOWN.of(subject + " accepts no connections");
    }
}
