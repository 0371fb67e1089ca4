// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.remote;

import warren.control.PathSide;
import warren.control.WhyRefusal;

/// Reads the facts that agents of version 0.3.0 send only as text. The texts here are those of that
/// version, so they do not follow changes to today's messages.
public final class PreviousRelease {
    private PreviousRelease() {}

    /// See [PathSide#targetResponds].
    public static boolean targetResponds(PathSide side) {
        Boolean responds = side.targetResponds();
        return responds != null
                ? responds
                : side.steps().stream().anyMatch(it -> it.about().equals("container"));
    }

    /// See [WhyRefusal#unknownName].
    public static boolean isUnknownName(WhyRefusal refusal) {
        Boolean unknown = refusal.unknownName();
        return unknown != null
                ? unknown
                : refusal.verdict()
                        .matches(
                                "(no node or running container named|the service .* has no running replica).*");
    }
}
