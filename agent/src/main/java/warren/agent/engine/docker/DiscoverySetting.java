// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import java.util.List;
import java.util.stream.Stream;
import warren.agent.base.problem.ProblemCode;
import warren.cluster.network.NetworkEntry.Definition;
import warren.cluster.network.NetworkTable;
import warren.control.Diagnosis;

/// Compares the setting `discovery` with the networks of the cluster and of Docker. Immutable.
///
/// @param node this node's name
/// @param names the networks that the setting lists
record DiscoverySetting(String node, List<String> names, NetworkTable table) {
    List<String> existing() {
        return names.stream().filter(this::exists).toList();
    }

    private boolean exists(String name) {
        return clusterNetworks().anyMatch(name::equals);
    }

    private Stream<String> clusterNetworks() {
        return Stream.concat(
                Stream.of(DockerEngine.NAME), table.definitions().stream().map(Definition::name));
    }

    /// @param local the networks in this node's Docker
    List<Diagnosis> problems(List<LocalNetwork> local) {
        return names.stream().filter(it -> !exists(it)).map(it -> unknown(it, local)).toList();
    }

    private Diagnosis unknown(String name, List<LocalNetwork> local) {
        Diagnosis problem =
                ProblemCode.UNKNOWN_NETWORK.of("discovery cannot serve the network " + name);
        String similar =
                Stream.concat(
                                clusterNetworks(),
                                local.stream()
                                        .filter(it -> it.subnet() != 0)
                                        .map(LocalNetwork::name))
                        .filter(name::equalsIgnoreCase)
                        .findFirst()
                        .orElse(name);
        if (!similar.equals(name)) {
            return problem.because(
                            "the network is named " + similar + ", and names are case-sensitive")
                    .fix(replace(name, similar));
        }
        for (LocalNetwork network : local) {
            if (network.name().equals(name)) {
                return onlyInDocker(problem, network);
            }
        }
        return problem.because(
                        "`discovery` lists " + name + ", which `warren network list` does not show")
                .fix(
                        "create the network, or adopt a manually created Docker network on a node that has it",
                        "warren network create " + name)
                .fix(replace(name, "an existing network"));
    }

    private Diagnosis onlyInDocker(Diagnosis problem, LocalNetwork network) {
        String name = network.name();
        if (network.subnet() == 0) {
            return problem.because(
                            "Docker's network " + name + " is not an isolated Warren network")
                    .fix(replace(name, "warren or a name from `warren network list`"))
                    .fix(
                            "stop the containers on %s, and replace that network on %s"
                                    .formatted(name, node),
                            "docker network rm %1$s && warren network create %1$s".formatted(name));
        }
        Definition owner = table.owner(network.subnet());
        if (owner != null) {
            return problem.because(
                            "the cluster knows the subnet of " + name + " as " + owner.name())
                    .fix(replace(name, owner.name()));
        }
        return problem.because(name + " exists in Docker, but the cluster does not know its name")
                .fix(
                        "on "
                                + node
                                + ", adopt the network, which keeps its subnet and its containers",
                        "warren network create "
                                + (network.internal() ? "--internal " : "")
                                + name);
    }

    private String replace(String wrong, String right) {
        return "in agent.conf on %s, replace %s with %s, and restart the agent"
                .formatted(node, wrong, right);
    }
}
