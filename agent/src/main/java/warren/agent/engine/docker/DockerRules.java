// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.AccessRule;
import warren.agent.machine.container.Container;
import warren.control.Diagnosis;

/// The access rules of the inspected containers' Warren endpoints. Immutable.
///
/// The first of these that exists applies:
///
/// 1. The endpoint's option.
/// 2. The option that the container last had on that network.
/// 3. The container's label. It is last because it may come from the image.
///
/// @param rules by the endpoint's key; empty for an open endpoint
/// @param closed why an endpoint has the rule `none` although the user has not written that rule
/// @param notes mistakes in labels that close no endpoint
record DockerRules(
        Map<String, Optional<AccessRule>> rules,
        Map<String, Diagnosis> closed,
        List<Diagnosis> notes) {
    static final DockerRules NONE = new DockerRules(Map.of(), Map.of(), List.of());

    /// @param containers by ID
    /// @param keys the keys of the endpoints that are on Warren networks
    static DockerRules of(
            Map<String, DockerContainer> containers, Set<String> keys, KeptRules kept) {
        var all = new DockerRules(new HashMap<>(), new HashMap<>(), new ArrayList<>());
        containers.forEach((id, container) -> all.add(id, container, keys, kept));
        containers.forEach(
                (id, container) -> {
                    if (container.state().running() && !container.sidecarOf().isEmpty()) {
                        all.addSidecar(RunningContainer.of(id, container, containers));
                    }
                });
        return all;
    }

    private void add(String id, DockerContainer container, Set<String> keys, KeptRules kept) {
        boolean usesLabel = false;
        for (DockerContainer.Endpoint endpoint : container.endpoints()) {
            if (keys.contains(endpoint.key())) {
                RuleSetting option =
                        option(container, endpoint.network(), kept.get(id, endpoint.network()));
                usesLabel |= option == null;
                RuleSetting setting = option == null ? container.labels().rule() : option;
                set(endpoint.key(), container.name(), setting);
                if (setting instanceof RuleSetting.Absent && endpoint.networkHasRule()) {
                    close(
                            endpoint.key(),
                            DockerProblems.ruleOnNetwork(container.name(), endpoint.network()));
                }
            }
        }
        if (!usesLabel
                && container.state().running()
                && container.sidecarOf().isEmpty()
                && container.labels().rule() instanceof RuleSetting.Invalid(String reason)) {
            notes.add(DockerProblems.labelUnused(container.name(), reason));
        }
    }

    private static @Nullable RuleSetting option(
            DockerContainer container, String network, @Nullable AccessRule kept) {
        RuleSetting option = container.options().get(network);
        return option == null && kept != null ? new RuleSetting.Valid(kept) : option;
    }

    private void set(String key, String container, RuleSetting setting) {
        switch (setting) {
            case RuleSetting.Absent _ -> rules.put(key, Optional.empty());
            case RuleSetting.Valid(AccessRule rule) -> rules.put(key, Optional.of(rule));
            case RuleSetting.Invalid(String reason) ->
                    close(key, DockerProblems.ruleInvalid(container, reason));
        }
    }

    /// A sidecar listens at the addresses of its main container, so only that container's rule can
    /// protect the sidecar.
    private void addSidecar(RunningContainer sidecar) {
        if (!sidecar.container().labels().rule().restricts()) {
            return;
        }
        for (DockerContainer.Endpoint endpoint : sidecar.owner().endpoints()) {
            if (isOpen(endpoint.key())) {
                close(
                        endpoint.key(),
                        DockerProblems.ruleOnSidecar(
                                sidecar.container().name(), sidecar.owner().name()));
            }
        }
    }

    private boolean isOpen(String key) {
        Optional<AccessRule> rule = rules.get(key);
        return rule != null && AccessRule.admitsAll(rule.orElse(null));
    }

    private void close(String key, Diagnosis reason) {
        rules.put(key, Optional.of(AccessRule.CLOSED));
        closed.put(key, reason);
    }

    /// Reports each mistake once, even if it closes several endpoints of a container.
    List<Diagnosis> problems(List<Container> attached) {
        List<Diagnosis> all = new ArrayList<>(notes);
        for (Container container : attached) {
            Diagnosis reason = closed.get(container.name());
            if (isOpen(container.name()) && !container.rulePending()) {
                reason = DockerProblems.closedEarlier(container.title());
            }

            if (reason != null
                    && AccessRule.CLOSED.equals(container.rule())
                    && !all.contains(reason)) {
                all.add(reason);
            }
        }
        return all;
    }
}
