// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine;

import static java.util.stream.Collectors.toSet;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import warren.agent.container.ContainerNames;
import warren.agent.reconcile.Attachments;
import warren.control.RefusedException;

/// Compares now and then which containers Docker has with what is held for them. Owned by a loop.
final class DockerWatch {
    private static final Logger LOG = System.getLogger(DockerWatch.class.getName());

    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(30);

    /// Docker lists a container some time after it has asked for its address.
    private static final long SOON_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final DockerApi docker;
    private final Attachments attachments;

    /// What was held before Docker could ask this agent.
    private final Set<String> inherited;

    /// What else containers are called, by the keys of their endpoints, which keep it. Compose has
    /// several containers for one service, with names of their own.
    private final Map<String, List<String>> aliases = new HashMap<>();

    private boolean hasList;
    private long lastJoinNanos;
    private final Unlisted addresses = new Unlisted(TimeUnit.MINUTES.toNanos(1));

    /// Docker asks for a link, then takes minutes to publish a thousand ports, and lists the
    /// container only after that.
    private final Unlisted links = new Unlisted(TimeUnit.HOURS.toNanos(1));

    /// To be made before the agent answers Docker.
    DockerWatch(DockerApi docker, Attachments attachments) throws IOException {
        this.docker = docker;
        this.attachments = attachments;
        this.inherited = held(attachments);
    }

    /// The keys of what is held for Docker.
    static Set<String> held(Attachments attachments) throws IOException {
        Set<String> keys = new TreeSet<>(attachments.reserved().keySet());
        keys.removeIf(key -> !DockerPlugin.isKey(key));
        return keys;
    }

    /// A container has joined a network.
    ///
    /// @return when to look
    long joined(long nowNanos) {
        lastJoinNanos = nowNanos;
        return nowNanos + SOON_NANOS;
    }

    /// Learns the containers' names, and frees the addresses of those that ended while nobody was
    /// there to say so.
    ///
    /// @return when to look again
    long look(long nowNanos) throws IOException {
        DockerApi.Answer listed;
        try {
            listed = docker.isRunning() ? docker.ask("GET", "/containers/json?all=true", "") : null;
        } catch (RefusedException e) {
            LOG.log(Level.DEBUG, "no list of containers reason={0}", e.getMessage());
            return nowNanos + PERIOD_NANOS;
        } catch (IOException e) {
            LOG.log(Level.WARNING, "no list of containers reason={0}", e.getMessage());
            return nowNanos + PERIOD_NANOS;
        }
        if (listed == null || !listed.isDone()) {
            return nowNanos + PERIOD_NANOS;
        }
        Map<String, String> names = names(listed.body());
        Set<String> held = held(attachments);
        learnAliases(listed.body(), held);
        Map<String, ContainerNames> all = new HashMap<>();
        names.forEach(
                (key, title) ->
                        all.put(
                                key,
                                ContainerNames.of(
                                        title, aliases.getOrDefault(key, List.of()), "")));
        attachments.setNames(all);
        free(links.due(held, names.keySet(), nowNanos));
        Set<String> linked = attachments.linked();
        held.removeIf(key -> linked.contains(key) && !inherited.contains(key));
        free(addresses.due(held, names.keySet(), nowNanos));
        if (!hasList) {
            held.retainAll(inherited);
            held.removeAll(linked);
            held.removeAll(names.keySet());
            free(held);
            startAgain(listed.body());
            hasList = true;
        }
        return nowNanos + Math.clamp(nowNanos - lastJoinNanos, SOON_NANOS, PERIOD_NANOS);
    }

    private void free(Collection<String> keys) throws IOException {
        for (String key : keys) {
            LOG.log(Level.INFO, "address freed, Docker has no container for it key={0}", key);
            attachments.release(key);
        }
    }

    /// A Docker that starts without the agent gives up the containers that it should restart.
    private void startAgain(JsonNode containers) throws IOException {
        Set<String> networks =
                docker.networks(DockerEngine.NAME).stream()
                        .map(network -> network.path("Name").stringValue(""))
                        .collect(toSet());
        for (JsonNode container : containers) {
            if (container.path("State").stringValue("").equals("exited")) {
                startAgain(container, networks);
            }
        }
    }

    private void startAgain(JsonNode container, Set<String> networks) {
        String path = "/containers/" + container.path("Id").stringValue("");
        String name = container.at("/Names/0").stringValue("");
        try {
            if (!isGivenUp(docker.ask("GET", path + "/json", "").body(), networks)) {
                return;
            }
            DockerApi.Answer started = docker.ask("POST", path + "/start", "");
            LOG.log(
                    started.isDone() ? Level.INFO : Level.WARNING,
                    "started a container that Docker had given up name={0} result={1}",
                    name,
                    started.isDone() ? "running" : started.message());
        } catch (IOException e) {
            LOG.log(
                    Level.WARNING,
                    "Docker does not say whether it gave up a container name={0} reason={1}",
                    name,
                    e.getMessage());
        }
    }

    /// Whether Docker should have started a container again, and had no good answer from us.
    ///
    /// @param container as Docker's `inspect` shows it
    /// @param networks the names of ours
    static boolean isGivenUp(JsonNode container, Set<String> networks) {
        String policy = container.at("/HostConfig/RestartPolicy/Name").stringValue("");
        String error = container.at("/State/Error").stringValue("");
        return !Set.of("", "no").contains(policy)
                && container.at("/NetworkSettings/Networks").propertyNames().stream()
                        .anyMatch(networks::contains)
                && Stream.of("plugin \"warren\" not found", "/plugins/warren.sock", "remote: ")
                        .anyMatch(error::contains);
    }

    /// What each container is called, by the keys of its endpoints.
    static Map<String, String> names(JsonNode containers) {
        Map<String, String> names = new HashMap<>();
        for (JsonNode container : containers) {
            String name = container.at("/Names/0").stringValue("").replaceFirst("^/", "");
            if (!name.isEmpty()) {
                endpoints(container).forEach((key, _) -> names.put(key, name));
            }
        }
        return names;
    }

    private void learnAliases(JsonNode containers, Set<String> held) throws IOException {
        for (JsonNode container : containers) {
            Set<String> unknown = new TreeSet<>(endpoints(container).keySet());
            unknown.retainAll(held);
            unknown.removeAll(aliases.keySet());
            if (!unknown.isEmpty()) {
                String path = "/containers/" + container.path("Id").stringValue("") + "/json";
                aliases.putAll(aliases(docker.ask("GET", path, "").body()));
            }
        }
        aliases.keySet().retainAll(held);
    }

    /// What whoever started a container wants it to be called besides, by the keys of its
    /// endpoints. Its labels do not count: an image brings some of its own.
    ///
    /// @param container as Docker's `inspect` shows it
    static Map<String, List<String>> aliases(JsonNode container) {
        String id = container.path("Id").stringValue("");
        Map<String, List<String>> aliases = new HashMap<>();
        endpoints(container)
                .forEach(
                        (key, endpoint) ->
                                aliases.put(
                                        key,
                                        endpoint.path("Aliases")
                                                .valueStream()
                                                .map(alias -> alias.stringValue(""))
                                                .filter(alias -> !isShort(id, alias))
                                                .toList()));
        return aliases;
    }

    /// Docker before 25 lists this among the aliases.
    private static boolean isShort(String id, String alias) {
        return alias.length() == DockerPlugin.ID_LENGTH && id.startsWith(alias);
    }

    private static Map<String, JsonNode> endpoints(JsonNode container) {
        Map<String, JsonNode> endpoints = new HashMap<>();
        for (JsonNode network : container.at("/NetworkSettings/Networks")) {
            endpoints.put(DockerPlugin.key(network.path("EndpointID").stringValue("")), network);
        }
        return endpoints;
    }
}
