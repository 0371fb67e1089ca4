// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.why;

import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import warren.agent.container.AccessRule;
import warren.agent.container.Ports;

/// Finds a port to try at a container on an older node. Such a node says whether its rule admits a
/// source at given ports, but does not name a port itself.
final class OlderRule {
    /// Each port costs a request.
    private static final int MAX_PORTS = 8;

    private OlderRule() {}

    /// The first TCP port in the rule at which the source is admitted; null if there is none.
    ///
    /// @param rule as the older node has sent it
    /// @param admits asks that node
    static @Nullable Integer admittedPort(String rule, Predicate<Ports> admits) {
        AccessRule parsed;
        try {
            parsed = AccessRule.parse(rule);
        } catch (IllegalArgumentException _) {
            return null; // a malformed response counts as no response
        }
        return parsed.entries().stream()
                .map(AccessRule.Entry::ports)
                .filter(it -> it.protocols().contains(Ports.Protocol.TCP))
                .map(it -> Math.max(1, it.first()))
                .distinct()
                .limit(MAX_PORTS)
                .filter(port -> admits.test(Ports.parse(":" + port + "/tcp")))
                .findFirst()
                .orElse(null);
    }
}
