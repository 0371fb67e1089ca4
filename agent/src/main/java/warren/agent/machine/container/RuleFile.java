// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.container;

import java.io.IOException;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.StateDirectory;
import warren.agent.base.store.StateFile;

/// `rules.json`: the access rules, by the name under which a container's address is allocated. The
/// copies in `containers.json` cannot replace this file, because Docker gives a rule before the
/// container is attached, and an older version drops the copies. A pending rule is stored as
/// `none`, so that an older version keeps the container closed. Confined to the reconcile loop.
public final class RuleFile {
    private final StateFile<Map<String, AccessRule>> file;
    private Map<String, AccessRule> rules;

    /// [ContainerRecovery] must have checked the file.
    RuleFile(StateDirectory directory) throws IOException {
        this.file =
                new StateFile<>(
                        directory,
                        NodeFiles.RULES,
                        Map.of(),
                        RuleFile::parse,
                        it -> JsonMapper.shared().writeValueAsBytes(texts(it)));
        this.rules = file.load();
    }

    /// @throws IllegalArgumentException saying what is wrong
    static Map<String, AccessRule> parse(byte[] file) {
        return StateFile.parseJson(file, it -> table(it, RuleFile::rule));
    }

    /// Reads a JSON object whose values all have one type.
    public static <T> Map<String, T> table(JsonNode all, Function<JsonNode, T> value) {
        if (!all.isObject()) {
            throw new IllegalArgumentException("not a table of rules");
        }
        Map<String, T> table = new TreeMap<>();
        all.forEachEntry((name, each) -> table.put(name, value.apply(each)));
        return table;
    }

    public static AccessRule rule(JsonNode text) {
        return AccessRule.parse(text.stringValue(""));
    }

    public static ObjectNode texts(Map<String, AccessRule> rules) {
        ObjectNode all = JsonMapper.shared().createObjectNode();
        rules.forEach((name, rule) -> all.put(name, rule.toString()));
        return all;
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
        file.save(next);
        rules = next;
    }
}
