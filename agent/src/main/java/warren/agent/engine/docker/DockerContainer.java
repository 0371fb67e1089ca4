// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import warren.agent.machine.dns.ResolverFiles;

/// The parts of `docker inspect` that determine a container's DNS names, readiness and access
/// rules.
///
/// @param networkMode `container:ID` for a sidecar, which uses that container's network namespace
/// @param networks the names of its networks. Unlike the endpoints, they remain while it is stopped
/// @param options by network name, for each connection with an option that is not Docker's own
/// @param replicaOptions by network name
record DockerContainer(
        String name,
        DockerState state,
        StopSettings stop,
        DockerLabels labels,
        DescriptionState description,
        DiscoveryMount mount,
        String networkMode,
        ResolverFiles resolverFiles,
        List<Endpoint> endpoints,
        Set<String> networks,
        Map<String, RuleSetting> options,
        Map<String, ReplicaSetting> replicaOptions,
        DockerStorage storage) {
    /// Docker registers no names on these networks.
    private static final Set<String> PREDEFINED = Set.of("bridge", "host", "none");

    private static final String SIDECAR = "container:";

    /// A connection to a user-defined network.
    ///
    /// @param key see [DockerPlugin#key]
    /// @param names all DNS names, starting with the container's name
    /// @param links link targets by alias
    /// @param networkHasRule see [NetworkLabels]
    record Endpoint(
            String key,
            String networkId,
            String network,
            List<String> names,
            Map<String, String> links,
            boolean networkHasRule) {
        Endpoint onNetworkWithRule() {
            return new Endpoint(key, networkId, network, names, links, true);
        }
    }

    static DockerContainer parse(JsonNode inspect) {
        String name = baseName(inspect.path("Name").stringValue(""));
        List<Endpoint> endpoints = new ArrayList<>();
        Map<String, RuleSetting> options = new HashMap<>();
        Map<String, ReplicaSetting> replicaOptions = new HashMap<>();
        for (Map.Entry<String, JsonNode> network :
                inspect.at("/NetworkSettings/Networks").properties()) {
            JsonNode endpoint = network.getValue();
            RuleSetting option = RuleSetting.ofOptions(endpoint.path("DriverOpts"));
            if (!(option instanceof RuleSetting.Absent)) {
                options.put(network.getKey(), option);
            }
            replicaOptions.put(network.getKey(), ReplicaSetting.of(endpoint.path("DriverOpts")));
            String id = endpoint.path("EndpointID").stringValue("");
            if (!id.isEmpty() && !PREDEFINED.contains(network.getKey())) {
                endpoints.add(
                        new Endpoint(
                                DockerPlugin.key(id),
                                endpoint.path("NetworkID").stringValue(""),
                                network.getKey(),
                                names(name, endpoint),
                                links(endpoint),
                                false));
            }
        }
        return new DockerContainer(
                name,
                DockerState.parse(inspect.path("State")),
                StopSettings.parse(inspect.path("Config")),
                DockerLabels.parse(inspect).withAnnotations(inspect.at("/HostConfig/Annotations")),
                DescriptionState.UNREAD,
                DiscoveryMount.parse(inspect.path("Mounts")),
                inspect.at("/HostConfig/NetworkMode").stringValue(""),
                new ResolverFiles(
                        inspect.path("HostsPath").stringValue(""),
                        inspect.path("ResolvConfPath").stringValue("")),
                endpoints,
                Set.copyOf(inspect.at("/NetworkSettings/Networks").propertyNames()),
                Map.copyOf(options),
                Map.copyOf(replicaOptions),
                DockerStorage.parse(inspect));
    }

    /// The short ID and host name are in `Aliases` before Docker 25, and in `DNSNames` since.
    static List<String> names(String name, JsonNode endpoint) {
        Set<String> names = new LinkedHashSet<>(List.of(name));
        for (String field : List.of("DNSNames", "Aliases")) {
            endpoint.path(field)
                    .valueStream()
                    .map(alias -> alias.stringValue(""))
                    .filter(alias -> !alias.isEmpty())
                    .forEach(names::add);
        }
        return List.copyOf(names);
    }

    /// A link is `TARGET`, `TARGET:ALIAS` or `/TARGET:/CONTAINER/ALIAS`.
    private static Map<String, String> links(JsonNode endpoint) {
        Map<String, String> links = new HashMap<>();
        for (JsonNode link : endpoint.path("Links")) {
            String[] parts = link.stringValue("").toLowerCase(Locale.ROOT).split(":", 2);
            links.put(baseName(parts[parts.length - 1]), baseName(parts[0]));
        }
        return links;
    }

    /// The name in an entry of Docker's list, where links add names of the form `/CLIENT/ALIAS`.
    static String listedName(JsonNode listed) {
        return listed.path("Names")
                .valueStream()
                .map(it -> it.stringValue(""))
                .filter(it -> it.lastIndexOf('/') == 0)
                .map(DockerContainer::baseName)
                .findFirst()
                .orElse("");
    }

    private static String baseName(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }

    DockerContainer after(String action) {
        return with(state.after(action), description, endpoints, storage);
    }

    /// The ID of the container whose network namespace this sidecar has joined; otherwise empty.
    String sidecarOf() {
        return networkMode.startsWith(SIDECAR) ? networkMode.substring(SIDECAR.length()) : "";
    }

    /// Whether it is on a network other than Docker's predefined ones, even while it is stopped.
    boolean hasUserDefinedNetwork() {
        return !PREDEFINED.containsAll(networks);
    }

    /// The keys of this container's endpoints that are among `keys`.
    List<String> keysIn(Set<String> keys) {
        return endpoints.stream().map(Endpoint::key).filter(keys::contains).toList();
    }

    boolean needsDescription() {
        return !description.isRead() && state.running() && labels.isShared();
    }

    DockerContainer with(DescriptionState next) {
        return with(state, next, endpoints, storage);
    }

    DockerContainer with(DockerStorage next) {
        return with(state, description, endpoints, next);
    }

    /// The option of a connection beats the label.
    ReplicaSetting replicaSetting(String network) {
        ReplicaSetting option = replicaOptions.getOrDefault(network, ReplicaSetting.UNSET);
        return option == ReplicaSetting.UNSET ? labels.replica() : option;
    }

    DockerContainer without(String networkId) {
        return with(endpoints.stream().filter(it -> !it.networkId().equals(networkId)).toList());
    }

    DockerContainer with(List<Endpoint> next) {
        return with(state, description, List.copyOf(next), storage);
    }

    /// A copy with new values for the fields that change without another inspection.
    private DockerContainer with(
            DockerState newState,
            DescriptionState newDescription,
            List<Endpoint> newEndpoints,
            DockerStorage newStorage) {
        return new DockerContainer(
                name,
                newState,
                stop,
                labels,
                newDescription,
                mount,
                networkMode,
                resolverFiles,
                newEndpoints,
                networks,
                options,
                replicaOptions,
                newStorage);
    }
}
