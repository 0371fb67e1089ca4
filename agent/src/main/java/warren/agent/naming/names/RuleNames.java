// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.names;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.AccessRule;
import warren.agent.machine.container.ServiceId;
import warren.agent.membership.map.NetworkMap;
import warren.cluster.node.ContainerNetwork;
import warren.control.ConnectionSummary;
import warren.control.text.RuleText;
import warren.net.IpAddress;

/// Chooses the names by which access rules should mean containers and devices. Made for one
/// request, because it caches its answers. Not thread-safe.
public final class RuleNames {
    private record Service(String name, ServiceId id, ContainerNetwork network) {}

    private final NetworkMap map;
    private final NameTable table;
    private final KnownAddresses known;
    private final Map<IpAddress, String> projects = new HashMap<>();
    private final Map<Service, Boolean> unambiguous = new HashMap<>();

    RuleNames(NetworkMap map, NameTable table, KnownAddresses known) {
        this.map = map;
        this.table = table;
        this.known = known;
    }

    /// The name by which a rule should mean a container or device, so that the rule also covers its
    /// replicas and outlasts its recreation. Null if no name does.
    ///
    /// @param server the container whose rule is meant; null if the name is that of the rule itself
    public @Nullable String ruleName(IpAddress address, @Nullable IpAddress server) {
        return ruleName(known.owner(address), server);
    }

    /// The same for each container that has recently had the address; see [#ruleName].
    public List<Optional<String>> formerRuleNames(IpAddress address, IpAddress server) {
        return known.formerOwners(address).stream()
                .map(it -> Optional.ofNullable(ruleName(it, server)))
                .distinct()
                .toList();
    }

    @Nullable String ruleName(KnownAddresses.Owner owner, @Nullable IpAddress server) {
        if (owner.kind() == ConnectionSummary.Kind.NODE) {
            return null;
        }
        PublishedContainer names = owner.names();
        String service = names.serviceName();
        if (service == null) {
            return ownName(names);
        }
        boolean isHidden =
                server != null
                        && hides(known.owner(server).names().service(), names.service(), service);
        boolean isOnWorker = map.isOtherWorker(owner.node()); // its project gives it no right
        // Another project's job may have the same name, and not be running now.
        if (!isHidden
                && (isOnWorker
                        || (!names.isOneOff()
                                && isUnambiguous(
                                        new Service(
                                                service,
                                                names.service(),
                                                networkAround(names.address())))))) {
            return valid(service);
        }
        String project = names.projectName();
        String name =
                project == null || isOnWorker ? ownName(names) : valid(service + "." + project);
        return service.equals(name) ? null : name;
    }

    /// The name for the rule of a server; null if no name is usable. Clients of a shared name may
    /// end up at each of its containers, including a standby, so the most widely shared name is
    /// best. Outside Compose, any alias is better than the container's own name.
    public @Nullable String subjectName(IpAddress server) {
        PublishedContainer names = known.owner(server).names();
        String service = names.serviceName();
        String best = null;
        int most = service == null ? 0 : 1;
        for (String each : Stream.concat(Stream.ofNullable(service), aliases(names)).toList()) {
            List<IpAddress> holders = table.all(each, networkAround(server)::equals);
            long projects =
                    holders.stream()
                            .map(this::project)
                            .filter(it -> !it.isEmpty())
                            .distinct()
                            .count();
            if (holders.size() > most && projects <= 1 && AccessRule.isName(each)) {
                best = each;
                most = holders.size();
            }
        }
        return best == null ? ruleName(server, null) : best;
    }

    /// The name in the form `SERVICE.PROJECT`; null unless it is the Compose service of this
    /// container.
    public @Nullable String qualified(String name, IpAddress container) {
        KnownAddresses.Owner owner = known.owner(container);
        String project = owner.names().projectName();
        return project != null
                        && name.equals(owner.names().serviceName())
                        && !map.isOtherWorker(owner.node())
                ? valid(name + "." + project)
                : null;
    }

    /// The containers that a client of the server's names may also end up at, now or after `warren
    /// promote`.
    public Stream<IpAddress> sharingNames(IpAddress server) {
        String own = project(server);
        PublishedContainer names = known.owner(server).names();
        return Stream.concat(Stream.ofNullable(names.title()), aliases(names))
                .flatMap(it -> table.all(it, networkAround(server)::equals).stream())
                .filter(it -> own.isEmpty() || project(it).isEmpty() || project(it).equals(own));
    }

    private static Stream<String> aliases(PublishedContainer names) {
        String title = names.title();
        return Stream.concat(names.dnsNames().stream(), names.withheldNames().stream())
                .filter(it -> !it.equals(title) && !NameEncoding.isShortId(it));
    }

    private String project(IpAddress address) {
        return projects.computeIfAbsent(address, it -> known.owner(it).names().service().project());
    }

    /// Whether the server's project has a service of its own with the client's name.
    private boolean hides(ServiceId server, ServiceId client, String service) {
        return !server.project().isEmpty()
                && !server.project().equals(client.project())
                && table.hasService(new ServiceId(server.project(), client.name()), service);
    }

    /// Whether only one project's service has the name.
    private boolean isUnambiguous(Service service) {
        return unambiguous.computeIfAbsent(
                service,
                _ ->
                        table.all(NameEncoding.key(service.name), service.network::equals).stream()
                                .allMatch(it -> table.at(it).service().equals(service.id)));
    }

    /// An alias replaces a generated name, unless other containers have that alias too.
    private @Nullable String ownName(PublishedContainer names) {
        String title = names.title();
        if (title == null || !RuleText.isGeneratedName(title)) {
            return valid(title);
        }
        return valid(
                aliases(names)
                        .filter(names.dnsNames()::contains)
                        .filter(
                                it ->
                                        Set.of(names.address())
                                                .containsAll(
                                                        table.all(
                                                                it,
                                                                networkAround(names.address())
                                                                        ::equals)))
                        .findFirst()
                        .orElse(title));
    }

    private static @Nullable String valid(@Nullable String name) {
        return name != null && AccessRule.isName(name) ? name : null;
    }

    private ContainerNetwork networkAround(IpAddress address) {
        return map.cluster().network().around(address);
    }
}
