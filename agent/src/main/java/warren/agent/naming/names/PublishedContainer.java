// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.names;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.Readiness;
import warren.agent.machine.container.ServiceId;
import warren.agent.machine.container.Share;
import warren.agent.naming.holder.NameClaim;
import warren.cluster.node.NamedAddress;
import warren.net.IpAddress;

/// What a node publishes for one address, decoded from the names that [NameEncoding] gives it. The
/// names can arrive separately, so any of them may be missing. Immutable.
public record PublishedContainer(IpAddress address, List<String> names) {
    /// @param published all names of one node
    public static Map<IpAddress, PublishedContainer> decode(List<NamedAddress> published) {
        Map<IpAddress, PublishedContainer> all = new HashMap<>();
        published.stream()
                .collect(groupingBy(NamedAddress::address, mapping(NamedAddress::name, toList())))
                .forEach(
                        (address, names) ->
                                all.put(
                                        address,
                                        new PublishedContainer(address, List.copyOf(names))));
        return all;
    }

    /// The container's own name; null if it has not arrived.
    @Nullable String title() {
        return NameEncoding.title(withWithheld());
    }

    /// The names as they would be if none were withheld.
    private List<String> withWithheld() {
        return names.stream()
                .map(it -> Objects.requireNonNullElse(NameEncoding.withheldKey(it), it))
                .toList();
    }

    /// Whether the container has a name, even if that name does not lead to it in DNS.
    ///
    /// @param key see [NameEncoding#key]
    boolean has(String key) {
        return !Collections.disjoint(names, NameEncoding.formsInRules(key));
    }

    /// The names that lead to the container, without those that gossip carries only as a hash.
    List<String> dnsNames() {
        return names.stream().filter(it -> !it.endsWith(NameEncoding.RESERVED)).sorted().toList();
    }

    /// The same for the names that are withheld from the container.
    List<String> withheldNames() {
        return names.stream()
                .flatMap(it -> Stream.ofNullable(NameEncoding.withheldKey(it)))
                .filter(it -> !it.endsWith(NameEncoding.RESERVED))
                .sorted()
                .toList();
    }

    /// Whether the address is that of the node itself. A container with its node's name has a
    /// second name, such as [NameEncoding#NOT_THE_NODE].
    boolean isNode(String nodeName) {
        return names.size() == 1 && names.getFirst().equals(NamedAddress.ofTitle(nodeName));
    }

    /// Whether `docker compose run` has started the container.
    boolean isOneOff() {
        return names.stream().anyMatch(it -> !it.equals(NameEncoding.withoutRulesMarker(it)));
    }

    boolean isExposed() {
        return names.contains(NameEncoding.EXPOSED);
    }

    /// Whether the container is attached, and its names will follow.
    boolean awaitsNames() {
        return names.contains(NameEncoding.STARTING);
    }

    /// The worst state among the markers.
    Readiness readiness() {
        Readiness worst = awaitsNames() ? Readiness.STARTING : Readiness.READY;
        for (String name : names) {
            Readiness state = NameEncoding.STATES.getOrDefault(name, worst);
            worst = state.compareTo(worst) > 0 ? state : worst;
        }
        return worst;
    }

    /// False while the health check fails, even if the container is also stopping.
    public boolean isHealthy() {
        return !names.contains(NameEncoding.UNHEALTHY);
    }

    boolean passesHealthCheck() {
        return names.contains(NameEncoding.HEALTHY);
    }

    public List<Share> shares() {
        return names.stream().map(ShareMarker::parse).filter(Objects::nonNull).toList();
    }

    /// The hashes of the Compose project and service.
    ServiceId service() {
        return ServiceMarker.read(names);
    }

    /// The Compose services whose place the container has taken, by [NameClaim#key].
    Map<String, ServiceId> adoptedServices() {
        return names.stream()
                .flatMap(it -> Stream.ofNullable(NameClaim.parse(it)))
                .collect(Collectors.toMap(NameClaim::key, NameClaim::scope, (first, _) -> first));
    }

    /// Which of the names is the Compose service; null if none is.
    @Nullable String serviceName() {
        String hash = service().name();
        return withWithheld().stream()
                .map(NameEncoding::withoutRulesMarker)
                .filter(it -> ServiceId.hash(it).equals(hash))
                .findFirst()
                .orElse(null);
    }

    /// The Compose project, if the container's name starts with it; otherwise null.
    @Nullable String projectName() {
        String title = Objects.requireNonNullElse(title(), "");
        String hash = service().project();
        return IntStream.range(1, title.length())
                .mapToObj(end -> title.substring(0, end))
                .filter(it -> ServiceId.hash(it).equals(hash))
                .findFirst()
                .orElse(null);
    }
}
