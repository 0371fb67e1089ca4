// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.RuntimeBackup;

/// A cluster of [DockerHost]s, called `a`, `b` and so on.
final class DockerHosts implements AutoCloseable {
    private static final Duration STEP = Duration.ofMillis(500);

    final Agents agents;
    final List<DockerHost> all = new ArrayList<>();

    DockerHosts(Path directory, int count) throws IOException {
        agents = new Agents(directory, Long.getLong("warren.seed", 1));
        Agents.Agent first = agents.init("a");
        for (int i = 1; i < count; i++) {
            agents.join(String.valueOf((char) ('a' + i)), first);
        }
        agents.pass(Duration.ofSeconds(10));
        for (Agents.Agent agent : agents.all()) {
            all.add(new DockerHost(agent));
        }
        pass(1);
    }

    DockerHost join(String name, DockerHost member) throws IOException {
        Agents.Agent agent = agents.join(name, member.agent);
        pass(10);
        all.add(new DockerHost(agent));
        return all.getLast();
    }

    void pass(int seconds) throws IOException {
        for (int step = 0; step < 2 * seconds; step++) {
            for (DockerHost host : all) {
                if (host.isOn()) {
                    host.docker.pass(STEP);
                }
            }
            agents.pass(STEP);
        }
    }

    /// Restarts the agents with their files as version 0.3.0 writes them.
    void upgrade(DockerHost... upgraded) throws IOException {
        for (DockerHost host : all) {
            host.agent.daemon().close();
            Files.deleteIfExists(host.agent.file(NodeFiles.NAMES));
        }
        for (DockerHost host : upgraded) {
            Path file = host.agent.file(NodeFiles.CONTAINERS);
            JsonNode containers = JsonMapper.shared().readTree(Files.readAllBytes(file));
            containers.forEach(it -> ((ObjectNode) it).remove("data"));
            Files.writeString(file, containers.toString());
            Files.delete(host.agent.file(NodeFiles.NAME_CLAIMS));
            RuntimeBackup.delete(host.agent.runDirectory());
        }
        for (DockerHost host : all) {
            host.restartAgent(agents);
        }
        pass(20);
    }

    void cutOff(DockerHost... side) {
        agents.cutOff(Stream.of(side).map(it -> it.agent).toArray(Agents.Agent[]::new));
    }

    @Override
    public void close() throws IOException {
        all.forEach(it -> it.docker.close());
        agents.close();
    }
}
