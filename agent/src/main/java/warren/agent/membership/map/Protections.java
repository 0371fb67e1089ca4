// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.map;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import warren.agent.machine.container.Container;
import warren.agent.machine.container.Protection;
import warren.agent.machine.device.Device;

/// The [Protection] of this node's containers and devices. Several steps of each pass need it, so
/// it is derived only when the rules, the container or its former names change. Immutable.
///
/// @param derived by [Container#name]; empty while no network has rules
@SuppressWarnings("ReferenceEquality") // containers and rules are replaced when they change
public record Protections(NetworkRules rules, Map<String, Derived> derived) {
    public static final Protections NONE = new Protections(NetworkRules.NONE, Map.of());

    public record Derived(Container container, Protection protection) {}

    Protections next(NetworkRules nextRules, List<Container> containers) {
        if (nextRules.isEmpty()) {
            return NONE;
        }
        boolean sameRules = nextRules.networks() == rules.networks();
        Protections fresh = new Protections(nextRules, Map.of());
        Map<String, Derived> all = HashMap.newHashMap(containers.size());
        for (Container container : containers) {
            boolean unaffected =
                    nextRules == rules
                            || (sameRules
                                    && nextRules
                                            .formerNames(container)
                                            .equals(rules.formerNames(container)));
            all.put(container.name(), (unaffected ? this : fresh).derive(container));
        }
        return new Protections(nextRules, all);
    }

    private Derived derive(Container container) {
        Derived known = derived.get(container.name());
        return known != null && known.container == container
                ? known
                : new Derived(container, rules.protection(container));
    }

    public Protection of(Container container) {
        return derive(container).protection;
    }

    public Protection of(Device device) {
        return rules.protection(device);
    }
}
