// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import warren.agent.machine.container.Container;
import warren.agent.reconcile.Attachments;

/// Repairs the effects of lost driver calls: leaked addresses and failed container restarts.
/// Confined to the Docker loop.
final class DockerRecovery {
    private static final Logger LOG = System.getLogger(DockerRecovery.class.getName());

    private final DockerApi docker;
    private final Attachments attachments;
    private final Executor background;

    /// The keys of the addresses that were reserved for Docker when the agent started.
    private final Set<String> inherited;

    private boolean hasRun;
    private final OrphanTimer addresses = new OrphanTimer(TimeUnit.MINUTES.toNanos(1));

    /// Links that Docker has never described get a longer timeout. After asking for the link,
    /// Docker can take minutes to publish a thousand ports, and lists the container only
    /// afterwards.
    private final OrphanTimer links = new OrphanTimer(TimeUnit.HOURS.toNanos(1));

    /// Must be created before the driver serves its first call.
    DockerRecovery(DockerApi docker, Attachments attachments, Executor background) {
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
        Set<String> leaked = new TreeSet<>(links.due(held, listed, nowNanos));
        Set<String> starting =
                attachments.all().stream()
                        .filter(Container::isUnnamed)
                        .map(Container::name)
                        .collect(Collectors.toSet());
        held.removeIf(key -> starting.contains(key) && !inherited.contains(key));
        leaked.addAll(addresses.due(held, listed, nowNanos));
        for (String key : held) {
            boolean old = !hasRun && inherited.contains(key) && !listed.contains(key);
            // Docker has listed a named container before, so that container is gone.
            if (old && (!starting.contains(key) || !attachments.isAttached(key))) {
                leaked.add(key);
            }
        }
        for (String key : leaked) {
            LOG.log(Level.INFO, "leaked address released key={0}", key);
            attachments.release(key);
        }
        if (!hasRun) {
            retryRestart(containers);
            hasRun = true;
        }
    }

    /// If Docker starts before the agent, Docker fails to restart containers and does not retry.
    private void retryRestart(JsonNode containers) throws IOException {
        Set<String> networks = docker.warrenNetworks().keySet();
        for (JsonNode container : containers) {
            if (container.path("State").stringValue("").equals("exited")) {
                background.execute(() -> retryRestart(container, networks));
            }
        }
    }

    private void retryRestart(JsonNode container, Set<String> networks) {
        String path = "/containers/" + container.path("Id").stringValue("");
        String name = container.at("/Names/0").stringValue("");
        try {
            if (!hasFailedRestart(docker.get(path + "/json").body(), networks)) {
                return;
            }
            DockerApi.Response started = docker.request("POST", path + "/start", "");
            LOG.log(
                    started.isSuccess() ? Level.INFO : Level.WARNING,
                    "retried a failed container restart name={0} result={1}",
                    name,
                    started.isSuccess() ? "running" : started.message());
        } catch (IOException e) {
            LOG.log(
                    Level.WARNING,
                    "cannot retry container restart name={0} reason={1}",
                    name,
                    e.getMessage());
        }
    }

    /// Whether a container has a restart policy, and failed to start because Warren's driver was
    /// unavailable or returned an error.
    ///
    /// @param container as Docker's `inspect` shows it
    /// @param networks the names of Warren's networks
    static boolean hasFailedRestart(JsonNode container, Set<String> networks) {
        String policy = container.at("/HostConfig/RestartPolicy/Name").stringValue("");
        String error = container.at("/State/Error").stringValue("");
        return !Set.of("", "no").contains(policy)
                && container.at("/NetworkSettings/Networks").propertyNames().stream()
                        .anyMatch(networks::contains)
                && Stream.of("plugin \"warren\" not found", "/plugins/warren.sock", "remote: ")
                        .anyMatch(error::contains);
    }
}
