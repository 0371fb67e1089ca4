// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile;

import static warren.agent.base.store.StateFile.elements;
import static warren.agent.base.store.StateFile.optionalElements;
import static warren.agent.base.store.StateFile.text;

import java.util.List;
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
        List<String> names = elements(tree.path("names")).map(ProtectedNamesFile::name).toList();
        if (names.isEmpty()) {
            throw new IllegalArgumentException("a container lacks its names");
        }
        return new Entry(
                text(tree, "network"),
                text(tree, "id"),
                names,
                optionalElements(tree, "replaced").map(ProtectedNamesFile::name).toList());
    }

    private static String name(JsonNode name) {
        if (!name.isString()) {
            throw new IllegalArgumentException("a name is not a string");
        }
        return name.stringValue();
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
