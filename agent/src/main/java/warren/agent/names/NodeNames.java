// SPDX-License-Identifier: Apache-2.0
package warren.agent.names;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.NamedAddress;
import warren.net.IpAddress;

/// The names that one node publishes, indexed for lookups. Immutable.
final class NodeNames {
    private final List<NamedAddress> published;
    private final List<NamedAddress> dotted;
    private final Map<String, List<IpAddress>> byName;

    NodeNames(List<NamedAddress> published) {
        this.published = published;
        this.dotted =
                published.stream()
                        .filter(
                                it ->
                                        it.name().contains(".")
                                                && !it.name().endsWith(NameEncoding.RESERVED))
                        .toList();
        var addresses = Collectors.mapping(NamedAddress::address, Collectors.toUnmodifiableList());
        this.byName =
                Map.copyOf(
                        published.stream()
                                .collect(Collectors.groupingBy(NamedAddress::name, addresses)));
    }

    List<NamedAddress> published() {
        return published;
    }

    /// @param key see [NameEncoding#key]
    List<IpAddress> addresses(String key) {
        return byName.getOrDefault(key, List.of());
    }

    List<IpAddress> startingAddresses() {
        return addresses(NameEncoding.STARTING);
    }

    boolean isHealthy(IpAddress address) {
        return !addresses(NameEncoding.UNHEALTHY).contains(address);
    }

    /// Tells a node's own address from a Docker container of the same name, which has an ID too.
    boolean hasSingleName(IpAddress address) {
        return namesOf(address).size() == 1;
    }

    /// The name for a PTR record; null if the address has none.
    @Nullable String titleOf(IpAddress address) {
        return NameEncoding.title(namesOf(address));
    }

    private List<String> namesOf(IpAddress address) {
        return published.stream()
                .filter(it -> it.address().equals(address))
                .map(NamedAddress::name)
                .toList();
    }

    /// The addresses of names under this one, as `db.main` is under `main`.
    Stream<IpAddress> addressesUnder(String name) {
        String suffix = "." + name;
        return dotted.stream().filter(it -> it.name().endsWith(suffix)).map(NamedAddress::address);
    }
}
