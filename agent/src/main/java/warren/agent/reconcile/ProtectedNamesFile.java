// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile;

import static warren.agent.base.store.StateFile.text;

import java.util.List;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import warren.agent.base.store.StateFile;
import warren.agent.reconcile.ProtectedNames.Entry;

/// `protected-names`: the content of [ProtectedNames].
final class ProtectedNamesFile {
    private ProtectedNamesFile() {}

    /// @throws IllegalArgumentException saying what is wrong
    static List<Entry> parse(byte[] file) {
        return StateFile.parseJson(
                file, all -> elements(all).map(ProtectedNamesFile::entry).toList());
    }

    private static Entry entry(JsonNode tree) {
        List<String> names = names(tree.path("names"));
        if (names.isEmpty()) {
            throw new IllegalArgumentException("a container lacks its names");
        }
        return new Entry(
                text(tree, "network"),
                text(tree, "id"),
                names,
                tree.has("replaced") ? names(tree.path("replaced")) : List.of());
    }

    private static List<String> names(JsonNode list) {
        if (!elements(list).allMatch(JsonNode::isString)) {
            throw new IllegalArgumentException("a name is not a string");
        }
        return list.valueStream().map(JsonNode::stringValue).toList();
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
            ObjectNode tree = all.addObject().put("network", entry.network()).put("id", entry.id());
            entry.names().forEach(tree.putArray("names")::add);
            entry.replaced().forEach(it -> tree.withArray("replaced").add(it));
        }
        return JsonMapper.shared().writeValueAsBytes(all);
    }
}
