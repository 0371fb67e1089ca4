// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import warren.agent.base.problem.ProblemCode;
import warren.control.Diagnosis;
import warren.control.Placement;

/// What a container has mounted of the discovery sockets. Such a container is usually a proxy.
///
/// @param sources the mounted directories and sockets
record DiscoveryMount(List<String> sources) {
    static final String PATH = "/run/warren/discovery";
    private static final String SOCKET = "/docker.sock";

    static DiscoveryMount parse(JsonNode mounts) {
        return new DiscoveryMount(
                mounts.valueStream()
                        .map(it -> it.path("Source").stringValue("").replaceAll("^/var|/$", ""))
                        .filter(it -> it.matches(PATH + "(-[\\w.-]+)?(/docker[.]sock)?"))
                        .toList());
    }

    /// Why the proxy will not find or reach the shared containers; null if there is no known
    /// reason.
    @Nullable Diagnosis problem(RunningContainer proxy, DiscoverySetting setting) {
        return sources.stream()
                .flatMap(it -> Stream.ofNullable(problem(it, proxy, setting)))
                .findFirst()
                .orElse(null);
    }

    private static @Nullable Diagnosis problem(
            String source, RunningContainer proxy, DiscoverySetting setting) {
        String name = proxy.container().name();
        if (source.endsWith(SOCKET)) {
            return ProblemCode.DISCOVERY_MOUNT
                    .of("container " + name + " mounts the discovery socket itself")
                    .because("a mounted socket stops working when the agent restarts")
                    .fix(
                            "recreate "
                                    + name
                                    + " with a mount of the directory "
                                    + source.substring(0, source.length() - SOCKET.length()));
        }
        String network = source.equals(PATH) ? null : source.substring(PATH.length() + 1);
        Diagnosis unserved =
                ProblemCode.DISCOVERY_MOUNT.of(
                        "container " + name + " cannot find shared containers");
        if (setting.names().isEmpty()) {
            return unserved.because(
                            "%s mounts %s, but discovery is off on %s"
                                    .formatted(name, source, setting.node()))
                    .fix(
                            "set `discovery = %s` in agent.conf and restart the agent"
                                    .formatted(network == null ? "NETWORK" : network));
        }
        if (network != null && !setting.names().contains(network)) {
            return unserved.because(
                            "%s mounts %s, but %s serves only %s"
                                    .formatted(
                                            name,
                                            source,
                                            setting.node(),
                                            String.join(", ", setting.names())))
                    .fix("add " + network + " to `discovery` in agent.conf and restart the agent")
                    .fix(
                            "if the name is wrong, recreate "
                                    + name
                                    + " with the directory of a served network");
        }
        List<String> listed =
                setting.existing().stream()
                        .filter(it -> network == null || it.equals(network))
                        .toList();
        // A container without a network only reads the list, for example to write a configuration.
        return proxy.hasNetworkingOff() || proxy.isOrphaned()
                ? null
                : unreachable(source, proxy, listed, setting.node());
    }

    /// @param listed the networks whose containers the mounted socket lists
    private static @Nullable Diagnosis unreachable(
            String source, RunningContainer proxy, List<String> listed, String node) {
        boolean onHost = proxy.kind() == Placement.Kind.HOST;
        List<String> missing = new ArrayList<>(listed);
        proxy.owner().endpoints().forEach(it -> missing.remove(it.network()));
        if (onHost) {
            missing.remove(DockerEngine.NAME);
        }
        if (missing.isEmpty()) {
            return null;
        }
        String name = proxy.container().name();
        String owner = proxy.owner().name();
        String networks = String.join(", ", missing);
        Diagnosis problem =
                ProblemCode.DISCOVERY_MOUNT
                        .of(
                                "container %s cannot reach the containers listed on %s"
                                        .formatted(name, networks))
                        .because(name + " mounts " + source);
        List<String> reached = listed.stream().filter(it -> !missing.contains(it)).toList();
        if (reached.size() == 1) {
            problem =
                    problem.fix(
                            "if %s serves only %s, mount %s-%2$s instead"
                                    .formatted(name, reached.getFirst(), PATH));
        }
        if (onHost) {
            return problem.because(
                            name
                                    + " uses the host's network, and the host reaches only the default network")
                    .fix(
                            "recreate %s on %s, with published ports instead of `network_mode: host`"
                                    .formatted(owner, String.join(", ", listed)))
                    .fix(
                            "connect the shared containers to the network warren, set `discovery = warren` in agent.conf on %s and restart the agent"
                                    .formatted(node));
        }
        if (proxy.kind() == Placement.Kind.SIDECAR) {
            problem = problem.because(name + " is a sidecar of " + owner);
        }
        return problem.because(owner + " is not connected to " + networks)
                .fix(
                        "if %s should serve %s, connect it on %s".formatted(owner, networks, node),
                        missing.stream()
                                .map(it -> "docker network connect " + it + " " + owner)
                                .collect(Collectors.joining(" && ")));
    }
}
