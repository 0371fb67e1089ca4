// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import warren.agent.machine.container.Readiness;
import warren.agent.machine.container.Share;
import warren.agent.naming.discovery.EncodedDescription;
import warren.control.Diagnosis;

/// The shared containers in a snapshot of this host's containers. Immutable, so that `status` can
/// read the problems on another thread.
final class DockerShares {
    static final DockerShares NONE =
            new DockerShares(Map.of(), Set.of(), Set.of(), (_, _) -> Readiness.READY);

    private record Labelled(RunningContainer running, boolean attached) {}

    private final Map<String, List<Share>> byEndpoint = new HashMap<>();
    private final List<EncodedDescription> descriptions = new ArrayList<>();
    private final List<Labelled> labelled = new ArrayList<>();

    /// @param containers by ID
    /// @param unknown the IDs of the containers that have yet to be inspected
    /// @param warrenKeys the keys of the endpoints that are on Warren networks
    DockerShares(
            Map<String, DockerContainer> containers,
            Set<String> unknown,
            Set<String> warrenKeys,
            BiFunction<String, DockerContainer, Readiness> readiness) {
        containers.forEach(
                (id, container) -> {
                    RunningContainer running = RunningContainer.of(id, container, containers);
                    DockerContainer owner = running.owner();
                    if (!container.state().running() || unknown.contains(owner.sidecarOf())) {
                        return;
                    }
                    boolean ownerStops =
                            readiness.apply(running.ownerId(), owner) == Readiness.STOPPING;
                    add(
                            running,
                            owner.keysIn(warrenKeys),
                            ownerStops ? Readiness.STOPPING : readiness.apply(id, container));
                });
    }

    private void add(RunningContainer running, List<String> keys, Readiness readiness) {
        // A stopping container may lose its networks before Docker reports its exit.
        if (readiness != Readiness.STOPPING) {
            labelled.add(new Labelled(running, !keys.isEmpty()));
        }
        EncodedDescription description = running.container().description().encoded();
        if (description != null && !keys.isEmpty()) {
            descriptions.add(description);
            Share share = description.toShare(readiness);
            keys.forEach(key -> byEndpoint.computeIfAbsent(key, _ -> new ArrayList<>()).add(share));
        }
    }

    /// The containers that are shared at an endpoint's address.
    List<Share> at(String key) {
        return byEndpoint.getOrDefault(key, List.of());
    }

    List<EncodedDescription> descriptions() {
        return descriptions;
    }

    /// @param node this node's name
    List<Diagnosis> problems(String node) {
        return labelled.stream()
                .flatMap(it -> LabelProblems.of(it.running, it.attached, node))
                .sorted(Comparator.comparing(Diagnosis::cause))
                .toList();
    }
}
