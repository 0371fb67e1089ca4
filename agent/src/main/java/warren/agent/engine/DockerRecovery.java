// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import warren.agent.reconcile.Attachments;

/// Repairs the effects of lost driver calls: leaked addresses and failed container restarts.
/// Confined to the Docker loop.
final class DockerRecovery {
    private static final Logger LOG = System.getLogger(DockerRecovery.class.getName());

    private final DockerApi docker;
    private final Attachments attachments;
    private final Executor background;

    /// The keys held when the agent started.
    private final Set<String> inherited;

    private boolean hasList;
    private final OrphanTimer addresses = new OrphanTimer(TimeUnit.MINUTES.toNanos(1));

    /// Docker asks for a link, then takes minutes to publish a thousand ports, and lists the
    /// container only after that.
    private final OrphanTimer links = new OrphanTimer(TimeUnit.HOURS.toNanos(1));

    /// Must be created before the driver serves its first call.
    DockerRecovery(DockerApi docker, Attachments attachments, Executor background)
            throws IOException {
        this.docker = docker;
        this.attachments = attachments;
        this.background = background;
        this.inherited = DockerWatch.held(attachments);
    }

    /// @param containers Docker's list, including stopped containers
    void run(JsonNode containers, long nowNanos) throws IOException {
        Set<String> listed = new HashSet<>();
        for (JsonNode container : containers) {
            DockerContainer.parse(container).endpoints().forEach(it -> listed.add(it.key()));
        }
        Set<String> held = DockerWatch.held(attachments);
        free(links.due(held, listed, nowNanos));
        Set<String> linked = attachments.linked();
        held.removeIf(key -> linked.contains(key) && !inherited.contains(key));
        free(addresses.due(held, listed, nowNanos));
        if (!hasList) {
            held.retainAll(inherited);
            held.removeAll(linked);
            held.removeAll(listed);
            free(held);
            startAgain(containers);
            hasList = true;
        }
    }

    private void free(Collection<String> keys) throws IOException {
        for (String key : keys) {
            LOG.log(Level.INFO, "leaked address released key={0}", key);
            attachments.release(key);
        }
    }

    /// A Docker that starts without the agent gives up the containers that it should restart.
    private void startAgain(JsonNode containers) throws IOException {
        Set<String> networks =
                docker.networks(DockerEngine.NAME).stream()
                        .map(network -> network.path("Name").stringValue(""))
                        .collect(Collectors.toSet());
        for (JsonNode container : containers) {
            if (container.path("State").stringValue("").equals("exited")) {
                background.execute(() -> startAgain(container, networks));
            }
        }
    }

    private void startAgain(JsonNode container, Set<String> networks) {
        String path = "/containers/" + container.path("Id").stringValue("");
        String name = container.at("/Names/0").stringValue("");
        try {
            if (!isGivenUp(docker.get(path + "/json").body(), networks)) {
                return;
            }
            DockerApi.Response started = docker.ask("POST", path + "/start", "");
            LOG.log(
                    started.isDone() ? Level.INFO : Level.WARNING,
                    "retried a failed container restart name={0} result={1}",
                    name,
                    started.isDone() ? "running" : started.message());
        } catch (IOException e) {
            LOG.log(
                    Level.WARNING,
                    "cannot retry container restart name={0} reason={1}",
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
}
