// SPDX-License-Identifier: Apache-2.0
package warren.agent.docker;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import warren.agent.problem.ProblemCode;
import warren.control.api.Diagnosis;
import warren.control.api.Placement;

/// What a container has mounted of the discovery socket. Such a container is usually a proxy.
enum DiscoveryMount {
    NONE,
    DIRECTORY,
    SOCKET;

    private static final String PATH = "/run/warren/discovery";

    static DiscoveryMount parse(JsonNode mounts) {
        List<String> sources =
                mounts.valueStream()
                        .map(it -> it.path("Source").stringValue("").replaceAll("^/var|/$", ""))
                        .toList();
        if (sources.contains(PATH + "/docker.sock")) {
            return SOCKET;
        }
        return sources.contains(PATH) ? DIRECTORY : NONE;
    }

    /// Why the proxy will not find or reach the shared containers; null if there is no known
    /// reason.
    @Nullable Diagnosis problem(RunningContainer proxy, DiscoverySetting setting) {
        if (this == NONE) {
            return null;
        }
        String name = proxy.container().name();
        if (this == SOCKET) {
            return ProblemCode.DISCOVERY_MOUNT
                    .of("container " + name + " mounts the discovery socket itself")
                    .because("a mounted socket stops working when the agent restarts")
                    .fix("recreate " + name + " with a mount of the directory " + PATH);
        }
        if (setting.names().isEmpty()) {
            return ProblemCode.DISCOVERY_MOUNT
                    .of("container " + name + " cannot find shared containers")
                    .because(
                            "%s mounts %s, but discovery is off on %s"
                                    .formatted(name, PATH, setting.node()))
                    .fix("set `discovery = NETWORK` in agent.conf and restart the agent");
        }
        // A container without a network only reads the list, for example to write a configuration.
        return proxy.hasNetworkingOff() || proxy.isOrphaned() ? null : unreachable(proxy, setting);
    }

    private static @Nullable Diagnosis unreachable(
            RunningContainer proxy, DiscoverySetting setting) {
        boolean onHost = proxy.kind() == Placement.Kind.HOST;
        List<String> missing = new ArrayList<>(setting.existing());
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
                        .because(name + " mounts " + PATH);
        if (onHost) {
            return problem.because(
                            name
                                    + " uses the host's network, and the host reaches only the default network")
                    .fix(
                            "recreate %s on %s, with published ports instead of `network_mode: host`"
                                    .formatted(owner, String.join(", ", setting.existing())))
                    .fix(
                            "connect the shared containers to the network warren, set `discovery = warren` in agent.conf on %s and restart the agent"
                                    .formatted(setting.node()));
        }
        if (proxy.kind() == Placement.Kind.SIDECAR) {
            problem = problem.because(name + " is a sidecar of " + owner);
        }
        return problem.because(owner + " is not connected to " + networks)
                .fix(
                        "on %s, connect %s to every network in the setting `discovery`"
                                .formatted(setting.node(), owner),
                        missing.stream()
                                .map(it -> "docker network connect " + it + " " + owner)
                                .collect(Collectors.joining(" && ")));
    }
}
