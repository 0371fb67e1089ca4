// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.RuntimeBackup;
import warren.agent.base.store.StateDirectory;
import warren.agent.base.store.StateFile;
import warren.agent.machine.container.AppliedRule;
import warren.agent.machine.container.Container;
import warren.agent.membership.map.LocalState;
import warren.agent.membership.map.NetworkRules;
import warren.cluster.network.NetworkEntry;
import warren.cluster.network.NetworkEntry.Rule;
import warren.cluster.network.NetworkTable;

/// `protected-names`: the names whose rules have last protected each container, in case the
/// container loses those names. Confined to the reconcile loop.
public final class ProtectedNames {
    /// Only Docker reports the removal of a container, so this many stopped containers are
    /// remembered for each name. Frequent starts under one name thus displace no other name.
    static final int MAX_STOPPED = 256;

    /// @param id see [Container#engineId]
    private record Key(String network, String id) {}

    /// @param names not empty
    record Entry(String network, String id, List<String> names) {
        private Key key() {
            return new Key(network, id);
        }
    }

    private final StateFile<List<Entry>> file;

    /// In the order in which the containers last ran. Replaced when it changes.
    private List<Entry> entries;

    public ProtectedNames(StateDirectory directory, RuntimeBackup backup) throws IOException {
        backup.protect(
                directory,
                NodeFiles.PROTECTED_NAMES,
                ProtectedNames::parse,
                "first give each renamed container a rule with `warren access set`");
        file =
                new StateFile<>(
                        directory,
                        NodeFiles.PROTECTED_NAMES,
                        List.of(),
                        ProtectedNames::parse,
                        ProtectedNames::encode);
        entries = file.load();
    }

    /// @throws IllegalArgumentException saying what is wrong
    static List<Entry> parse(byte[] file) {
        return StateFile.parseJson(file, all -> elements(all).map(ProtectedNames::entry).toList());
    }

    private static Entry entry(JsonNode tree) {
        List<String> names = elements(tree.path("names")).map(JsonNode::stringValue).toList();
        if (names.isEmpty() || names.stream().anyMatch(Objects::isNull)) {
            throw new IllegalArgumentException("a container lacks its names");
        }
        return new Entry(StateFile.text(tree, "network"), StateFile.text(tree, "id"), names);
    }

    private static Stream<JsonNode> elements(JsonNode list) {
        if (!list.isArray()) {
            throw new IllegalArgumentException("a list is missing");
        }
        return list.valueStream();
    }

    static byte[] encode(List<Entry> entries) {
        ArrayNode all = JsonMapper.shared().createArrayNode();
        for (Entry entry : entries) {
            ObjectNode tree = all.addObject().put("network", entry.network).put("id", entry.id);
            entry.names.forEach(tree.putArray("names")::add);
        }
        return JsonMapper.shared().writeValueAsBytes(all);
    }

    List<Entry> entries() {
        return entries;
    }

    /// The names by network, and then by the container's ID.
    Map<String, Map<String, List<String>>> byNetwork() {
        Map<String, Map<String, List<String>>> all = new HashMap<>();
        entries.forEach(
                it -> all.computeIfAbsent(it.network, _ -> new HashMap<>()).put(it.id, it.names));
        return all;
    }

    /// Notes the rules in force, and forgets the rules that were removed. After a failure to save,
    /// the names in memory still apply, and the next call tries again.
    void update(LocalState local, NetworkTable table) {
        List<Entry> current = protectedNow(local);
        SequencedMap<Key, Entry> all = new LinkedHashMap<>();
        for (Entry entry : entries) {
            List<String> names =
                    entry.names.stream()
                            .filter(it -> !isRemoved(table, entry.network, it))
                            .toList();
            if (!names.isEmpty()) {
                all.put(entry.key(), new Entry(entry.network, entry.id, names));
            }
        }
        current.forEach(it -> all.putLast(it.key(), it));
        Set<Key> running = current.stream().map(Entry::key).collect(Collectors.toSet());
        Map<String, Integer> stopped = new HashMap<>();
        all.reversed()
                .values()
                .removeIf(
                        it ->
                                !running.contains(it.key())
                                        && stopped.merge(
                                                        Rule.key(it.network, it.names.getFirst()),
                                                        1,
                                                        Integer::sum)
                                                > MAX_STOPPED);
        List<Entry> next = List.copyOf(all.values());
        if (!next.equals(entries)) {
            entries = next;
        }
        file.trySave(entries);
    }

    /// A rule that is merely missing may return, as after the loss of the rules' file.
    private static boolean isRemoved(NetworkTable table, String network, String name) {
        NetworkEntry entry = table.get(Rule.key(network, name));
        return entry != null && !(entry instanceof Rule);
    }

    private static List<Entry> protectedNow(LocalState local) {
        List<Entry> found = new ArrayList<>();
        for (Container container : local.containers()) {
            NetworkRules.Network network = local.networks().rules().networkAt(container.address());
            if (network == null) {
                continue;
            }
            List<String> names = local.protection(container).networkRules();
            if (!names.isEmpty()
                    && !names.contains(AppliedRule.DEFAULT)
                    && !container.engineId().isEmpty()) {
                found.add(new Entry(network.name(), container.engineId(), names));
            }
        }
        return found;
    }
}
