// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.names;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import warren.agent.machine.container.Container;
import warren.agent.machine.container.ContainerNames;
import warren.agent.machine.device.Device;
import warren.agent.membership.map.LocalState;
import warren.cluster.node.NamedAddress;

/// The names by which access rules admit containers and devices, in the form that gossip carries.
public final class ClientNames {
    private ClientNames() {}

    public static String key(String name) {
        return NameEncoding.key(name);
    }

    public static List<String> of(ContainerNames names) {
        return names.ruleNames().stream().map(NameEncoding::key).toList();
    }

    /// Those of this node's containers and devices, except ones with an address conflict.
    public static Set<NamedAddress> of(LocalState local) {
        Set<NamedAddress> all = new HashSet<>();
        for (Container container : local.containers()) {
            if (!container.isUnnamed() && !local.isDisconnected(container)) {
                of(container.names())
                        .forEach(name -> all.add(new NamedAddress(name, container.address())));
            }
        }
        for (Device device : local.admittedDevices()) {
            all.add(new NamedAddress(NamedAddress.ofTitle(device.name()), device.address()));
        }
        return all;
    }
}
