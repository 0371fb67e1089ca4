// SPDX-License-Identifier: Apache-2.0
package warren.agent.node.rules;

import java.util.List;
import warren.control.Diagnosis;

/// The problems of the networks' rules.
public final class NetworkRuleSamples {
    private NetworkRuleSamples() {}

    public static List<Diagnosis> all() {
        return List.of(NetworkRuleFeature.cannotEnforce(List.of("host-b")));
    }
}
