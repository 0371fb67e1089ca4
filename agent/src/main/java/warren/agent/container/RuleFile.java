// SPDX-License-Identifier: Apache-2.0
package warren.agent.container;

import java.io.IOException;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;
import warren.agent.store.NodeFiles;
import warren.agent.store.StateDirectory;
import warren.control.MalformedJsonException;

/// `rules.json`: the access rules, by the name under which a container's address is allocated. The
/// copies in `containers.json` cannot replace this file, because Docker gives a rule before the
/// container is attached, and an older version drops the copies. A pending rule is stored as
/// `none`, so that an older version keeps the container closed. Confined to the reconcile loop.
final class RuleFile {
    private final StateDirectory directory;
    private Map<String, AccessRule> rules;

    /// Whether the last write failed, so that the file may hold either version.
    private boolean uncertain;

    /// [ContainerRecovery] must have checked the file.
    RuleFile(StateDirectory directory) throws IOException {
        this.directory = directory;
        byte[] file = directory.read(NodeFiles.RULES);
        this.rules = file == null ? Map.of() : parse(file);
    }

    /// @throws IllegalArgumentException saying what is wrong
    static Map<String, AccessRule> parse(byte[] file) {
        try {
            JsonNode all = JsonMapper.shared().readTree(file);
            if (!all.isObject()) {
                throw new IllegalArgumentException("not a table of rules");
            }
            Map<String, AccessRule> rules = new TreeMap<>();
            all.forEachEntry(
                    (name, text) -> rules.put(name, AccessRule.parse(text.stringValue(""))));
            return rules;
        } catch (JacksonException e) {
            throw new IllegalArgumentException(MalformedJsonException.of(e).getMessage(), e);
        }
    }

    @Nullable AccessRule get(String name) {
        return rules.get(name);
    }

    void set(String name, @Nullable AccessRule rule) throws IOException {
        Map<String, AccessRule> next = new TreeMap<>(rules);
        next.compute(name, (_, _) -> rule);
        save(next);
    }

    /// The container with its rule from this file, if the file has that rule.
    Container complete(Container container) {
        AccessRule rule = rules.get(container.name());
        return rule == null || container.rulePending() ? container : container.withRule(rule);
    }

    /// Stores the rules of these containers, and keeps all other rules.
    void update(Collection<Container> containers) throws IOException {
        Map<String, AccessRule> next = new TreeMap<>(rules);
        containers.forEach(it -> next.compute(it.name(), (_, _) -> it.rule()));
        save(next);
    }

    void retain(Predicate<String> names) throws IOException {
        Map<String, AccessRule> next = new TreeMap<>(rules);
        next.keySet().removeIf(names.negate());
        save(next);
    }

    private void save(Map<String, AccessRule> next) throws IOException {
        if (!uncertain && next.equals(rules)) {
            return;
        }
        uncertain = true;
        if (next.isEmpty()) {
            directory.delete(NodeFiles.RULES);
        } else {
            ObjectNode all = JsonMapper.shared().createObjectNode();
            next.forEach((name, rule) -> all.put(name, rule.toString()));
            directory.write(NodeFiles.RULES, JsonMapper.shared().writeValueAsBytes(all));
        }
        rules = next;
        uncertain = false;
    }
}
