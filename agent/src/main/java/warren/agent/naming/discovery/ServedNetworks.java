// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.discovery;

import java.util.ArrayList;
import java.util.List;
import warren.agent.membership.map.NetworkMap;
import warren.agent.naming.names.Names;
import warren.cluster.network.NetworkEntry;
import warren.cluster.network.NetworkTable;
import warren.control.text.NameHash;
import warren.net.IpAddress;

/// The networks in the setting `discovery`. Immutable.
///
/// @param names in the setting's order
record ServedNetworks(List<String> names, NetworkTable table) {
    /// A container's address on a served network.
    record Address(String network, IpAddress ip) {}

    /// Docker's own IDs for a network differ from host to host.
    static String id(String name) {
        return NameHash.of(name, 32);
    }

    /// The container's addresses on these networks, in the setting's order.
    List<Address> addressesOf(Announcements.Announced container, NetworkMap map) {
        List<IpAddress> owned = container.ownedAddresses(map);
        List<Address> served = new ArrayList<>();
        for (String name : names) {
            for (IpAddress address : owned) {
                if (name.equals(table.title(map.cluster().network().around(address)))) {
                    served.add(new Address(name, address));
                    break;
                }
            }
        }
        return List.copyOf(served);
    }

    /// Whether a label tells Traefik to use another of the container's Warren networks. Traefik
    /// would not see that network here, and would fall back to a served network.
    boolean isPinnedElsewhere(
            Announcements.Announced container, EncodedDescription description, NetworkMap map) {
        List<String> others =
                container.ownedAddresses(map).stream()
                        .map(it -> table.title(map.cluster().network().around(it)))
                        .filter(it -> !names.contains(it))
                        .toList();
        return !others.isEmpty()
                && description.decode().labels().entrySet().stream()
                        .anyMatch(
                                it ->
                                        it.getKey().equalsIgnoreCase("traefik.docker.network")
                                                && others.contains(it.getValue()));
    }

    List<String> existing() {
        return names.stream().filter(this::exists).toList();
    }

    private boolean exists(String name) {
        return name.equals(Names.COMMON_NETWORK)
                || table.get(name) instanceof NetworkEntry.Definition;
    }

    boolean isInternal(String name) {
        return table.get(name) instanceof NetworkEntry.Definition network && network.internal();
    }
}
