// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import warren.agent.base.problem.ProblemCode;
import warren.agent.base.store.RuntimeBackup;
import warren.agent.base.store.StateDirectory;
import warren.agent.engine.docker.MemoryDocker;
import warren.agent.machine.kernel.NodeNetwork;
import warren.agent.naming.discovery.ShareLabel;
import warren.control.Diagnosis;
import warren.control.PromoteRequest;
import warren.control.Promotion;
import warren.control.RefusedException;
import warren.control.Routes;
import warren.control.WhyRequest;
import warren.net.IpAddress;

/// An agent in memory with its own Docker.
final class DockerHost {
    final Agents.Agent agent;
    final MemoryDocker docker;

    /// The containers that ran when the machine lost power; null while it is on.
    private List<String> interrupted;

    DockerHost(Agents.Agent agent) throws IOException {
        this.agent = agent;
        this.docker =
                new MemoryDocker(
                        (method, request) -> agent.components().docker.answer(method, request));
        watch();
    }

    private void watch() throws IOException {
        docker.watch(
                agent.components().dataPlane.attachments,
                StateDirectory.open(agent.file("")),
                RuntimeBackup.in(agent.runDirectory()));
    }

    static Map<String, String> compose(String project, String service) {
        return Map.of(
                ShareLabel.COMPOSE_PROJECT,
                project,
                ShareLabel.COMPOSE_SERVICE,
                service,
                ShareLabel.COMPOSE_ONE_OFF,
                "False");
    }

    /// Starts `PROJECT-SERVICE-NUMBER`, with a volume if it keeps data.
    ///
    /// @param labels further labels, as names and values
    @CanIgnoreReturnValue
    IpAddress up(String container, boolean keepsData, String... labels) throws IOException {
        String[] parts = container.split("-", -1);
        Map<String, String> all = new HashMap<>(compose(parts[0], parts[1]));
        for (int i = 0; i < labels.length; i += 2) {
            all.put(labels[i], labels[i + 1]);
        }
        docker.run(container, all, List.of(parts[1]), keepsData ? "volume-" + container : null);
        return docker.address(container);
    }

    /// Starts a container with a volume of its own, outside Compose.
    @CanIgnoreReturnValue
    IpAddress runWithData(String container, String... aliases) throws IOException {
        docker.run(container, Map.of(), List.of(aliases), "volume-" + container);
        return docker.address(container);
    }

    boolean isOn() {
        return interrupted == null;
    }

    void powerOff() throws IOException {
        interrupted = docker.powerOff();
        agent.powerOff();
        agent.host().containers().reset();
        RuntimeBackup.delete(agent.runDirectory());
    }

    /// Starts the agent, and then the containers that were running.
    void boot(Agents agents) throws IOException {
        List<String> restarted = interrupted;
        interrupted = null;
        restartAgent(agents);
        docker.pass(Duration.ZERO);
        for (String name : restarted) {
            docker.start(name);
        }
    }

    void restartAgent(Agents agents) throws IOException {
        agent.restart();
        agents.pass(Duration.ofMillis(1));
        watch();
    }

    /// The addresses that a program on this host gets for a name.
    Set<IpAddress> resolve(String name) {
        return resolve(NodeNetwork.GATEWAY_IPV4, name);
    }

    Set<IpAddress> resolve(IpAddress client, String name) {
        String answer = agent.resolve(client, name + ".warren.internal");
        return answer.matches("[A-Z]+")
                ? Set.of()
                : Stream.of(answer.split("[ ,]+"))
                        .map(IpAddress::parse)
                        .collect(Collectors.toSet());
    }

    /// The addresses that the loaded access rule of a container admits by name.
    Set<IpAddress> admitted(IpAddress container) {
        return agent.host().filter().rules().access().targets().stream()
                .filter(it -> it.address().equals(container))
                .flatMap(it -> it.permits().stream())
                .flatMap(it -> it.sources().stream())
                .collect(Collectors.toSet());
    }

    /// The report as JSON, or the refusal.
    String why(String from, String to) throws IOException {
        try {
            return agent.daemon().call(Routes.WHY, new WhyRequest(from, to)).jsonText();
        } catch (RefusedException e) {
            return e.problem().line();
        }
    }

    List<Diagnosis> problems(ProblemCode code) {
        return agent.diagnoses().stream().filter(code::matches).toList();
    }

    @CanIgnoreReturnValue
    Promotion promote(String name) throws IOException {
        return agent.daemon().call(Routes.PROMOTE, new PromoteRequest(name, null, false));
    }

    @Override
    public String toString() {
        return agent.name();
    }
}
