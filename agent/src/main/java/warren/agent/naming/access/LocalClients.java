// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.access;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.membership.map.LocalState;
import warren.agent.membership.map.NetworkMap;
import warren.agent.membership.map.Restricted;
import warren.agent.naming.names.ClientNames;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.OverlayNetwork;
import warren.net.IpAddress;

/// What access rules need to know about this node's containers and devices. Their names are derived
/// only on demand, so that a node without rules or grants pays nothing. Not thread-safe.
final class LocalClients {
    private final LocalState source;
    private final List<Restricted> restricted;
    private final Map<ClientSelector, Set<String>> selectors;
    private final Set<Client> listed;
    private final Set<IpAddress> addresses;
    private final List<NamedAddress> admitted;
    private @Nullable Set<NamedAddress> names;

    LocalClients(NetworkMap map) {
        source = map.local();
        OverlayNetwork overlay = map.cluster().network();
        restricted = source.restricted();
        selectors = ClientSelector.listedIn(restricted, overlay);
        listed =
                selectors.keySet().stream()
                        .flatMap(it -> it.candidates().stream())
                        .collect(Collectors.toSet());
        addresses = new HashSet<>(source.attachedAddresses());
        Stream.ofNullable(source.addresses().host()).forEach(addresses::add);

        admitted =
                listed.isEmpty()
                        ? List.of()
                        : names().stream()
                                .filter(it -> listed.contains(Client.of(it, overlay)))
                                .sorted()
                                .toList();
    }

    boolean isCurrent(NetworkMap map) {
        return map.local().equals(source);
    }

    List<Restricted> restricted() {
        return restricted;
    }

    /// See [ClientSelector#listedIn].
    Map<ClientSelector, Set<String>> selectors() {
        return selectors;
    }

    /// The names that this node's rules list.
    Set<Client> listed() {
        return listed;
    }

    /// See [ClientNames#of(LocalState)].
    Set<NamedAddress> names() {
        if (names == null) {
            names = ClientNames.of(source);
        }
        return names;
    }

    /// Those of [#names] that are listed.
    List<NamedAddress> admitted() {
        return admitted;
    }

    /// The addresses in use here, including the node's own.
    Set<IpAddress> addresses() {
        return addresses;
    }
}
