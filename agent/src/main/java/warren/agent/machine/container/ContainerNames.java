// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.container;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.NamedAddress;

/// What DNS needs to know about one attachment of a container, as its engine reports it.
///
/// @param title the container's name
/// @param aliases its other names on this network: aliases, host name and short ID
/// @param network the engine's name for the network, as in `db.warren`; empty if there is none
/// @param links names that only this container sees (`--link`), each with the name it stands for
/// @param engineNames names that this container must look up in its engine, because they belong to
///     other containers on its non-Warren networks
/// @param dockerId the container's ID; empty unless Docker has reported it
public record ContainerNames(
        String title,
        List<String> aliases,
        String network,
        Availability availability,
        Map<String, String> links,
        Set<String> engineNames,
        ComposeProject project,
        DataSet data,
        String dockerId) {
    public ContainerNames {
        aliases = List.copyOf(aliases);
        links = Map.copyOf(links);
        engineNames = Set.copyOf(engineNames);
    }

    public static ContainerNames of(String title) {
        return of(title, List.of(), "");
    }

    public static ContainerNames of(String title, List<String> aliases, String network) {
        return new ContainerNames(
                title,
                aliases,
                network,
                Availability.READY,
                Map.of(),
                Set.of(),
                ComposeProject.NONE,
                DataSet.NONE,
                "");
    }

    public ContainerNames with(DataSet next) {
        return new ContainerNames(
                title, aliases, network, availability, links, engineNames, project, next, dockerId);
    }

    /// The container's name and aliases as DNS has them, without those that DNS cannot have.
    public List<String> dnsNames() {
        List<String> all = new ArrayList<>(aliases);
        all.addFirst(title);
        Set<String> names = new LinkedHashSet<>();
        for (String each : all) {
            String name = NamedAddress.ofTitle(each);
            String relative = name.endsWith(".") ? name.substring(0, name.length() - 1) : name;
            if (isDomainName(relative)) {
                names.add(relative);
            }
        }
        return List.copyOf(names);
    }

    /// The Compose service for which `docker compose run` has created this container; otherwise
    /// null. Access rules know the container by that name, although DNS does not. The container's
    /// name must confirm the labels, because labels can come from an image.
    public @Nullable String oneOffService() {
        String name = NamedAddress.ofTitle(title);
        String service = project.service();
        boolean isOneOff =
                Stream.of("-", "_")
                        .anyMatch(
                                it ->
                                        name.startsWith(
                                                String.join(
                                                        it, project.name(), service, "run", "")));
        return isOneOff && !service.isEmpty() ? service : null;
    }

    /// The names by which access rules know the container.
    public List<String> ruleNames() {
        String service = oneOffService();
        return service == null
                ? dnsNames()
                : Stream.concat(dnsNames().stream(), Stream.of(service)).distinct().toList();
    }

    /// Whether the text has at most 253 characters, in labels of 1 to 63 (RFC 1035 section 2.3.4).
    public static boolean isDomainName(String text) {
        for (String label : text.split("\\.", -1)) {
            if (label.isEmpty() || label.length() > NamedAddress.MAX_LENGTH) {
                return false;
            }
        }
        return text.length() <= 253;
    }
}
