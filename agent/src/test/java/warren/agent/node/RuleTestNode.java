// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import warren.agent.base.store.RuntimeBackup;
import warren.agent.base.store.StateDirectory;
import warren.agent.engine.docker.MemoryDocker;
import warren.agent.machine.firewall.AccessFilters;
import warren.agent.machine.kernel.NodeNetwork;
import warren.agent.machine.kernel.Snapshot;
import warren.agent.reconcile.Attachments;
import warren.linux.route.Link;

/// A node in memory with Docker and the clients `web`, `backup` and `guest`. Every other container
/// counts as a server.
final class RuleTestNode implements AutoCloseable {
    static final Set<String> ALL = Set.of("web", "backup", "guest");

    final Agents agents;
    final Agents.Agent agent;
    final MemoryDocker docker;
    private final List<MemoryContainer> clients = new ArrayList<>();

    RuleTestNode(Path directory) throws IOException {
        agents = new Agents(directory, Long.getLong("warren.seed", 1));
        agent = agents.init("a");
        agents.pass(Duration.ofSeconds(10));
        docker =
                new MemoryDocker(
                        (method, request) -> agent.components().docker.answer(method, request));
        for (String name : new TreeSet<>(ALL)) {
            clients.add(MemoryContainer.start(agent, name, null, null));
        }
        watchDocker();
    }

    Attachments attachments() throws IOException {
        return agent.components().dataPlane.attachments;
    }

    private void watchDocker() throws IOException {
        docker.watch(
                attachments(),
                StateDirectory.open(agent.file("")),
                RuntimeBackup.in(agent.runDirectory()));
    }

    /// Restarts the agent, and lets it run its first pass. It has not seen Docker yet.
    void restart() throws IOException {
        agent.restart();
        agents.pass(Duration.ofMillis(1));
        watchDocker();
    }

    void pass(Duration length) throws IOException {
        docker.pass(length);
        agents.pass(length);
    }

    /// The clients from which the kernel would deliver a new connection to a server.
    Set<String> admitted() {
        Set<String> names = new TreeSet<>();
        Snapshot kernel = agent.host().kernel().snapshot();
        for (Link link : serverLinks()) {
            if (link.up() && kernel.routes().stream().anyMatch(it -> it.link() == link.index())) {
                clients.stream().filter(it -> admits(link, it)).forEach(it -> names.add(it.name()));
            }
        }
        return names;
    }

    private boolean admits(Link link, MemoryContainer client) {
        AccessFilters filters = agent.host().filter().rules().access();
        return Stream.concat(filters.targets().stream(), filters.pending().stream())
                .filter(it -> it.link().equals(link.name()))
                .allMatch(
                        target ->
                                target.permits().stream()
                                        .anyMatch(
                                                it ->
                                                        it.sources() == null
                                                                || it.sources()
                                                                        .contains(
                                                                                client.address())));
    }

    List<Link> serverLinks() {
        return agent.host().kernel().snapshot().links().stream()
                .filter(NodeNetwork::isContainerLink)
                .filter(link -> clients.stream().noneMatch(it -> it.link().equals(link.name())))
                .toList();
    }

    /// Empty if the state file does not exist.
    String read(String file) throws IOException {
        return Files.exists(agent.file(file))
                ? new String(Files.readAllBytes(agent.file(file)), StandardCharsets.ISO_8859_1)
                : "";
    }

    @Override
    public void close() throws IOException {
        docker.close();
        agents.close();
    }
}
