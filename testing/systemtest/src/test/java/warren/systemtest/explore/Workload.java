// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

import java.util.List;
import java.util.stream.Stream;

/// A container or a device in the model.
///
/// @param node the container's node, or the device's gateway
/// @param networks one or two of `default` and the isolated networks `red` and `blue`, in the
///     alphabetical order in which DNS searches them
/// @param allow the one client that its access rule lists; empty without a rule
/// @param limitsPorts whether the rule leaves out [Port#EXCLUDED]
/// @param service the name that it shares with its replicas; empty if it has none
record Workload(
        String name,
        String node,
        boolean isDevice,
        List<String> networks,
        String allow,
        boolean limitsPorts,
        String service) {
    /// @param step an `attach` or `add-device` step
    static Workload of(Step step) {
        String network = step.option("network", "default");
        return new Workload(
                step.subject(),
                step.node(),
                step.verb() == Step.Verb.ADD_DEVICE,
                Stream.of(network, step.option("also", network)).distinct().sorted().toList(),
                step.option("allow", ""),
                step.options().containsKey("ports"),
                step.option("service", ""));
    }

    /// The text of the access rule; empty without a rule.
    String rule() {
        return limitsPorts ? allow + ":" + Port.OPEN.number + "-" + Port.LOCALHOST.number : allow;
    }

    /// `warren attach` gives a namespace no alias, and no second interface under the same name.
    boolean needsCni() {
        return networks.size() > 1 || !service.isEmpty();
    }
}
