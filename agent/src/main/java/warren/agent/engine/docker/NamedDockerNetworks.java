// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;
import warren.cluster.network.NetworkEntry.Definition;
import warren.cluster.network.NetworkEntry.Reservation;
import warren.cluster.network.NetworkTable;
import warren.cluster.node.OverlayNetwork;
import warren.control.Diagnosis;

/// Makes Docker's networks match the network table. Removes a network only if the agent created
/// that network and the table's entry for its name no longer matches. Called under [DockerEngine]'s
/// lock.
record NamedDockerNetworks(DockerApi docker, OverlayNetwork overlay) {
    /// @param problems by network name
    /// @param reserved the subnets that Docker has outside the table, see [Reservation#subnets]
    /// @param kept the networks that Docker already had and still has
    record Outcome(Map<String, Diagnosis> problems, long reserved, List<LocalNetwork> kept) {}

    /// The networks of all drivers.
    List<LocalNetwork> list() throws IOException {
        return docker.networks().valueStream().map(json -> LocalNetwork.of(json, overlay)).toList();
    }

    /// A problem with one network does not hold up the others.
    Outcome reconcile(NetworkTable table) throws IOException {
        List<Definition> wanted =
                table.definitions().stream().filter(it -> table.conflict(it) == null).toList();
        Map<String, Diagnosis> problems = new TreeMap<>();
        List<LocalNetwork> remaining = new ArrayList<>();
        long reserved = 0;
        for (LocalNetwork local : list()) {
            boolean isWanted = wanted.stream().anyMatch(local::matches);
            if (!isWanted && local.managed() && table.get(local.name()) != null) {
                DockerApi.Response removed =
                        docker.request("DELETE", "/networks/" + local.id(), "");
                if (removed.isSuccess() || removed.status() == 404) {
                    continue;
                }
                problems.put(
                        local.name(), DockerProblems.cannotRemove(local.name(), removed.message()));
            }
            remaining.add(local);
            if (!isWanted && local.subnet() != 0) {
                reserved |= Reservation.bit(local.subnet());
            }
        }
        for (Definition network : wanted) {
            Diagnosis problem = collision(network, remaining);
            if (problem == null && remaining.stream().noneMatch(it -> it.matches(network))) {
                problem = create(network);
            }
            if (problem != null) {
                problems.putIfAbsent(network.name(), problem);
            }
        }
        return new Outcome(Collections.unmodifiableMap(problems), reserved, List.copyOf(remaining));
    }

    private @Nullable Diagnosis collision(Definition network, List<LocalNetwork> present) {
        for (LocalNetwork local : present) {
            if (local.name().equals(network.name())) {
                if (!local.matches(network)) {
                    return DockerProblems.nameTaken(network.name());
                }
            } else if (local.subnet() == network.subnet()) {
                return DockerProblems.subnetShared(
                        network.name(), local.name(), network.prefix(overlay));
            }
        }
        return null;
    }

    /// @return the problem; null on success
    private @Nullable Diagnosis create(Definition network) throws IOException {
        ObjectNode request = JsonMapper.shared().createObjectNode();
        request.put("Name", network.name()).put("Driver", DockerEngine.NAME);
        request.put("Internal", network.internal());
        request.put("CheckDuplicate", true); // before Docker 25, names need not be unique
        request.putObject("Labels").put(LocalNetwork.LABEL, "true");
        ObjectNode ipam = request.putObject("IPAM").put("Driver", DockerEngine.NAME);
        ipam.putArray("Config").addObject().put("Subnet", network.prefix(overlay).toString());
        DockerApi.Response created = docker.request("POST", "/networks/create", request.toString());
        return created.isSuccess()
                ? null
                : DockerProblems.cannotCreate(network.name(), created.message());
    }
}
