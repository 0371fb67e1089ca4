// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.stable;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import warren.agent.base.store.StateDirectory;
import warren.agent.base.store.StateFile;
import warren.agent.machine.firewall.AddressTranslator;
import warren.agent.machine.firewall.StableRules;
import warren.linux.namespace.NamespaceId;
import warren.net.IpAddress;

/// `stable-addresses.json`: the names that each client has asked for, so that a restarted agent
/// keeps them current. Like the clients, the file lasts until a reboot. No failure here stops the
/// agent. Any thread may call [#entries]; the other methods are confined to the loop `stable`.
final class StableFile {
    private static final String NAME = "stable-addresses.json";
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

    /// @param paths not empty; see [warren.agent.machine.container.Container#netns]
    record Entry(
            List<Path> paths, AddressTranslator.Namespace namespace, Map<String, Rule> names) {}

    record Rule(IpAddress address, List<IpAddress> replicas) {}

    private final StateFile<List<Entry>> file;
    private volatile List<Entry> entries;

    private @Nullable Long failedNanos;

    StableFile(StateDirectory directory) {
        this.file =
                new StateFile<>(directory, NAME, List.of(), StableFile::parse, StableFile::encode);
        this.entries = file.loadOrEmpty();
    }

    List<Entry> entries() {
        return entries;
    }

    void set(List<Entry> next) {

        entries = next;
    }

    /// The same clients and names, without replicas.
    List<Entry> withoutReplicas() {
        List<Entry> all = new ArrayList<>();
        for (Entry entry : entries) {
            Map<String, Rule> names = new HashMap<>(entry.names);
            names.replaceAll((_, rule) -> new Rule(rule.address, List.of()));
            all.add(new Entry(entry.paths, entry.namespace, names));
        }
        return all;
    }

    /// Writes the entries if they have changed, unless a write has just failed.
    void flush(long nowNanos) {
        if (failedNanos == null || nowNanos - failedNanos >= RETRY_NANOS) {
            failedNanos = file.trySave(entries) ? null : (Long) nowNanos;
        }
    }

    /// @throws IllegalArgumentException if the file is malformed
    static List<Entry> parse(byte[] file) {
        return StateFile.parseJson(file, all -> all.valueStream().map(StableFile::entry).toList());
    }

    private static Entry entry(JsonNode tree) {
        Map<String, Rule> names = new HashMap<>();
        tree.path("names").forEachEntry((name, rule) -> names.put(name, rule(rule)));
        List<Path> paths =
                tree.path("paths").valueStream().map(it -> Path.of(it.stringValue(""))).toList();
        if (paths.isEmpty()) {
            throw new IllegalArgumentException("a client has no path");
        }
        return new Entry(
                paths,
                new AddressTranslator.Namespace(
                        new NamespaceId(
                                tree.path("device").longValue(0), tree.path("inode").longValue(0)),
                        tree.path("cookie").longValue(0)),
                names);
    }

    private static Rule rule(JsonNode tree) {
        IpAddress address = IpAddress.parse(tree.path("address").stringValue(""));
        List<IpAddress> replicas =
                tree.path("replicas")
                        .valueStream()
                        .map(it -> IpAddress.parse(it.stringValue("")))
                        .toList();
        if (!StableRules.RANGE.contains(address) || !replicas.stream().allMatch(IpAddress::isV4)) {
            throw new IllegalArgumentException("the rule for " + address + " is invalid");
        }
        return new Rule(address, replicas);
    }

    static byte[] encode(List<Entry> entries) {
        ArrayNode all = JsonMapper.shared().createArrayNode();
        for (Entry entry : entries) {
            ObjectNode tree =
                    all.addObject()
                            .put("device", entry.namespace.id().device())
                            .put("inode", entry.namespace.id().inode());
            if (entry.namespace.cookie() != 0) {
                tree.put("cookie", entry.namespace.cookie());
            }
            entry.paths.stream().map(Path::toString).forEach(tree.putArray("paths")::add);
            ObjectNode names = tree.putObject("names");
            entry.names.forEach(
                    (name, rule) -> {
                        ObjectNode saved =
                                names.putObject(name).put("address", rule.address.toString());
                        rule.replicas.stream()
                                .map(IpAddress::toString)
                                .forEach(saved.putArray("replicas")::add);
                    });
        }
        return JsonMapper.shared().writeValueAsBytes(all);
    }
}
