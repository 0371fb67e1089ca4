// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import org.jspecify.annotations.Nullable;
import warren.agent.machine.kernel.DockerBridge;

/// The marks that the ruleset sets only on some nodes, because every packet pays for each rule.
///
/// @param forRouting whether the node has the dropping [PolicyRules]
/// @param dockerBridge the name of the link of Docker's gateway bridge, whose egress filter needs a
///     mark; null if the node has no such bridge
public record FailClosedMarks(boolean forRouting, @Nullable String dockerBridge) {
    public static final FailClosedMarks NONE = new FailClosedMarks(false, null);
    static final FailClosedMarks ALL = new FailClosedMarks(true, DockerBridge.NAME);
}
