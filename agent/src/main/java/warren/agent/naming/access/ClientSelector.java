// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.access;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.AccessRule;
import warren.agent.machine.container.ServiceId;
import warren.agent.membership.map.Restricted;
import warren.agent.naming.names.ClientNames;
import warren.agent.naming.names.Names;
import warren.agent.naming.names.ServiceDirectory;
import warren.cluster.node.ContainerNetwork;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.OverlayNetwork;

/// The clients that an entry of an access rule means. For a container of the Compose project
/// `shop`:
///
/// - `web` means all clients called `web`. If `shop` has a service `web`, the services `web` of
///   other projects are left out.
/// - `web.backend` means the same if the container's network is called `backend`, as in DNS.
/// - `web.staging` means the service `web` of the project `staging`, except on other workers.
///
/// A name with a dot also means the clients that have exactly this name.
///
/// @param networkName the engine's name for the network
/// @param project the Compose project of the container with the rule; null until Docker has
///     revealed it
public record ClientSelector(
        String name, ContainerNetwork network, String networkName, @Nullable String project) {

    public static ClientSelector of(
            AccessRule.Entry entry, Restricted target, OverlayNetwork overlay) {
        return new ClientSelector(
                entry.name(),
                overlay.around(target.address()),
                NamedAddress.ofTitle(target.networkName()),
                target.project());
    }

    /// The selectors in the rules of these containers and devices, each with the titles of those
    /// whose rule has it.
    static Map<ClientSelector, Set<String>> listedIn(
            List<Restricted> restricted, OverlayNetwork overlay) {
        Map<ClientSelector, Set<String>> all = new LinkedHashMap<>();
        for (Restricted each : restricted) {
            each.rules().stream()
                    .flatMap(it -> it.entries().stream())
                    .filter(it -> !it.isForAnyone())
                    .forEach(
                            it ->
                                    all.computeIfAbsent(of(it, each, overlay), _ -> new TreeSet<>())
                                            .add(each.title()));
        }
        return all;
    }

    /// Text that differs for different selectors. No part can contain a space.
    String key() {
        return String.join(
                " ", name, network.toString(), networkName, project == null ? "?" : "=" + project);
    }

    /// The names that a selected client may have.
    List<Client> candidates() {
        int dot = name.lastIndexOf('.');
        return Stream.concat(
                        plainNames().stream(),
                        dot < 0 ? Stream.empty() : Stream.of(name.substring(0, dot)))
                .distinct()
                .map(this::client)
                .toList();
    }

    /// The same without the name before a project's name.
    List<Client> plainCandidates() {
        return plainNames().stream().map(this::client).toList();
    }

    private List<String> plainNames() {
        String suffix = "." + networkName;
        return name.endsWith(suffix)
                ? List.of(name, name.substring(0, name.length() - suffix.length()))
                : List.of(name);
    }

    private Client client(String text) {
        return new Client(ClientNames.key(text), network);
    }

    /// The selected containers and devices, according to gossip.
    public List<NamedAddress> find(Names names) {
        return candidates().stream()
                .flatMap(
                        client ->
                                names.clients(client.key(), network).stream()
                                        .map(it -> new NamedAddress(client.key(), it)))
                .filter(filter(names, false))
                .toList();
    }

    /// Tests a client on this selector's network.
    ///
    /// @param ifUnknown the result if it depends on the client's service, which gossip has not
    /// delivered yet
    Predicate<NamedAddress> filter(ServiceDirectory names, boolean ifUnknown) {
        Map<String, Predicate<ServiceId>> limited = new HashMap<>();
        Set<String> unlimited = new HashSet<>();
        int dot = name.lastIndexOf('.');
        if (dot > 0) {
            String service = name.substring(0, dot);
            limited.put(
                    ClientNames.key(service),
                    ServiceId.hashed(name.substring(dot + 1), service)::equals);
        }
        for (String plain : plainNames()) {
            if (project == null) { // any service with this name may belong to another project
                String hash = ServiceId.hash(plain);
                limited.merge(ClientNames.key(plain), it -> !it.name().equals(hash), Predicate::or);
            } else if (names.hasService(project, plain)) {
                ServiceId own = ServiceId.hashed(project, plain);
                limited.merge(ClientNames.key(plain), it -> !own.isNamesakeOf(it), Predicate::or);
            } else {
                unlimited.add(ClientNames.key(plain));
            }
        }
        Set<String> withoutProject =
                plainNames().stream().map(ClientNames::key).collect(Collectors.toSet());
        return client -> {
            if (!withoutProject.contains(client.name()) && names.isOnWorker(client)) {
                return false;
            }
            Predicate<ServiceId> limit = limited.get(client.name());
            if (limit == null || unlimited.contains(client.name())) {
                return unlimited.contains(client.name());
            }
            ServiceId service = names.serviceOf(client);
            return service == null ? ifUnknown : limit.test(service);
        };
    }
}
