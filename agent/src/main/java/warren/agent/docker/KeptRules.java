// SPDX-License-Identifier: Apache-2.0
package warren.agent.docker;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;
import warren.agent.container.AccessRule;
import warren.agent.store.NodeFiles;
import warren.agent.store.RuntimeBackup;
import warren.agent.store.StateDirectory;
import warren.control.MalformedJsonException;

/// `docker-rules`: the last option `warren.allow` that each container had on each network. Docker
/// forgets the option when it reconnects a container. Networks are identified by name, because
/// Compose recreates them. Confined to the Docker loop.
final class KeptRules {
    private static final Logger LOG = System.getLogger(KeptRules.class.getName());

    private final StateDirectory directory;

    /// By container ID, then by network name.
    private final Map<String, Map<String, AccessRule>> rules;

    private boolean unsaved;
    private boolean failing;

    KeptRules(StateDirectory directory, RuntimeBackup backup) throws IOException {
        this.directory = directory;
        backup.protect(
                directory,
                NodeFiles.DOCKER_RULES,
                KeptRules::parse,
                "first recreate the Docker containers that were reconnected without their option warren.allow");
        byte[] file = directory.read(NodeFiles.DOCKER_RULES);
        this.rules = file == null ? new TreeMap<>() : parse(file);
    }

    /// @throws IllegalArgumentException saying what is wrong
    static Map<String, Map<String, AccessRule>> parse(byte[] file) {
        try {
            Map<String, Map<String, AccessRule>> all = new TreeMap<>();
            for (var container : object(JsonMapper.shared().readTree(file)).properties()) {
                Map<String, AccessRule> byNetwork = new TreeMap<>();
                object(container.getValue())
                        .forEachEntry(
                                (network, text) ->
                                        byNetwork.put(
                                                network, AccessRule.parse(text.stringValue(""))));
                all.put(container.getKey(), byNetwork);
            }
            return all;
        } catch (JacksonException e) {
            throw new IllegalArgumentException(MalformedJsonException.of(e).getMessage(), e);
        }
    }

    private static JsonNode object(JsonNode node) {
        if (!node.isObject()) {
            throw new IllegalArgumentException("not a table of rules");
        }
        return node;
    }

    @Nullable AccessRule get(String id, String network) {
        return rules.getOrDefault(id, Map.of()).get(network);
    }

    void put(String id, String network, AccessRule rule) {
        unsaved |= !rule.equals(rules.computeIfAbsent(id, _ -> new TreeMap<>()).put(network, rule));
    }

    void remove(String id) {
        unsaved |= rules.remove(id) != null;
    }

    /// Forgets the containers that were removed while the agent was stopped. A Docker without any
    /// container may have started without its data directory, so an empty list removes nothing.
    void retain(Set<String> ids) {
        unsaved |= !ids.isEmpty() && rules.keySet().retainAll(ids);
    }

    /// Writes the file if it is outdated. After a failure, the rules in memory still apply.
    ///
    /// @return false if the call must be repeated
    boolean save() {
        try {
            if (unsaved) {
                write();
            }
            unsaved = false;
        } catch (IOException e) {
            if (!failing) {
                LOG.log(
                        Level.WARNING,
                        "cannot save Docker's access rules reason={0}",
                        e.getMessage());
            }
        }
        failing = unsaved;
        return !unsaved;
    }

    private void write() throws IOException {
        if (rules.isEmpty()) {
            directory.delete(NodeFiles.DOCKER_RULES);
            return;
        }
        ObjectNode all = JsonMapper.shared().createObjectNode();
        rules.forEach(
                (id, byNetwork) -> {
                    ObjectNode container = all.putObject(id);
                    byNetwork.forEach((network, rule) -> container.put(network, rule.toString()));
                });
        directory.write(NodeFiles.DOCKER_RULES, JsonMapper.shared().writeValueAsBytes(all));
    }
}
