// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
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

/// Remembers the names whose rules have last protected each container, in case the container loses
/// those names. Confined to the reconcile loop.
public final class ProtectedNames {
    /// Only Docker reports the removal of a container, so this many stopped containers are
    /// remembered for each name. Frequent starts under one name thus displace no other name.
    static final int MAX_STOPPED = 256;

    /// @param id see [Container#engineId]
    private record Key(String network, String id) {}

    /// @param names not empty
    /// @param replaced the names before a further rule replaced that of a lost name. They count
    ///     again if the further rule is removed
    record Entry(String network, String id, List<String> names, List<String> replaced) {
        private Key key() {
            return new Key(network, id);
        }

        private Entry with(List<String> next) {
            return new Entry(network, id, next, next.containsAll(names) ? replaced : names);
        }

        private Entry keeping(Predicate<String> hasRule) {
            List<String> left = names.stream().filter(hasRule).toList();
            List<String> earlier = replaced.stream().filter(hasRule).toList();
            return earlier.containsAll(left)
                    ? new Entry(network, id, earlier, List.of())
                    : new Entry(network, id, left, earlier);
        }
    }

    private final StateFile<List<Entry>> file;

    /// In the order in which the containers last ran. Replaced when it changes.
    private List<Entry> entries;

    /// The running containers that [#entries] is known to include.
    private List<Entry> noted = List.of();

    public ProtectedNames(StateDirectory directory, RuntimeBackup backup) throws IOException {
        backup.protect(
                directory,
                NodeFiles.PROTECTED_NAMES,
                ProtectedNamesFile::parse,
                "first give each renamed container a rule with `warren access set`");
        file =
                new StateFile<>(
                        directory,
                        NodeFiles.PROTECTED_NAMES,
                        List.of(),
                        ProtectedNamesFile::parse,
                        ProtectedNamesFile::encode);
        entries = file.load();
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

    /// Call it before the table's rules are derived.
    void forgetRemovedRules(NetworkTable table) {
        noted = List.of();
        replace(
                entries.stream()
                        .map(it -> it.keeping(name -> !isRemoved(table, it.network, name)))
                        .filter(it -> !it.names.isEmpty())
                        .toList());
    }

    /// Notes the rules in force. After a failure to save, the names in memory still apply, and the
    /// next call tries again.
    void update(LocalState local) {
        List<Entry> current = protectedNow(local);
        if (!current.equals(noted)) {
            noted = current;
            merge(current);
        }
        file.trySave(entries);
    }

    private void merge(List<Entry> current) {
        SequencedMap<Key, Entry> all = new LinkedHashMap<>();
        entries.forEach(it -> all.put(it.key(), it));
        current.forEach(it -> all.putLast(it.key(), all.getOrDefault(it.key(), it).with(it.names)));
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
        replace(List.copyOf(all.values()));
    }

    private void replace(List<Entry> next) {
        if (!next.equals(entries)) {
            entries = next;
        }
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
                found.add(new Entry(network.name(), container.engineId(), names, List.of()));
            }
        }
        return found;
    }
}
