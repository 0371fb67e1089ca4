// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.RuntimeBackup;
import warren.agent.base.store.StateDirectory;
import warren.agent.base.store.StateFile;
import warren.agent.machine.container.AccessRule;
import warren.agent.machine.container.RuleFile;

/// `docker-rules`: the last option `warren.allow` that each container had on each network. Docker
/// forgets the option when it reconnects a container. Networks are identified by name, because
/// Compose recreates them. Confined to the Docker loop.
final class KeptRules {

    private final StateFile<Map<String, Map<String, AccessRule>>> file;

    /// By container ID, then by network name.
    private final Map<String, Map<String, AccessRule>> rules;

    KeptRules(StateDirectory directory, RuntimeBackup backup) throws IOException {

        backup.protect(
                directory,
                NodeFiles.DOCKER_RULES,
                KeptRules::parse,
                "first recreate the Docker containers that were reconnected without their option warren.allow");
        this.file =
                new StateFile<>(
                        directory,
                        NodeFiles.DOCKER_RULES,
                        Map.of(),
                        KeptRules::parse,
                        KeptRules::encode);
        this.rules = new TreeMap<>(file.load());
    }

    /// @throws IllegalArgumentException saying what is wrong
    static Map<String, Map<String, AccessRule>> parse(byte[] file) {
        return StateFile.parseJson(
                file, all -> RuleFile.table(all, it -> RuleFile.table(it, RuleFile::rule)));
    }

    private static byte[] encode(Map<String, Map<String, AccessRule>> rules) {
        ObjectNode all = JsonMapper.shared().createObjectNode();
        rules.forEach((id, byNetwork) -> all.set(id, RuleFile.texts(byNetwork)));
        return JsonMapper.shared().writeValueAsBytes(all);
    }

    @Nullable AccessRule get(String id, String network) {
        return rules.getOrDefault(id, Map.of()).get(network);
    }

    void put(String id, String network, AccessRule rule) {
        Map<String, AccessRule> byNetwork = new TreeMap<>(rules.getOrDefault(id, Map.of()));
        byNetwork.put(network, rule);
        rules.put(id, byNetwork);
    }

    void remove(String id) {
        rules.remove(id);
    }

    /// Forgets the containers that were removed while the agent was stopped. A Docker without any
    /// container may have started without its data directory, so an empty list removes nothing.
    void retain(Set<String> ids) {
        if (!ids.isEmpty()) {
            rules.keySet().retainAll(ids);
        }
    }

    /// Writes the file if it is outdated. After a failure, the rules in memory still apply.
    ///
    /// @return false if the call must be repeated
    boolean save() {
        return file.trySave(new TreeMap<>(rules));
    }
}
