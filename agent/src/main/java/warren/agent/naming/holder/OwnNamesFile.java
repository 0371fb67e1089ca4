// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.holder;

import java.util.List;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.StateDirectory;
import warren.agent.base.store.StateFile;
import warren.agent.machine.container.ServiceId;
import warren.cluster.node.NodeId;

/// `name-claims`: what has been decided about the names of this node's sets of data.
final class OwnNamesFile {
    private OwnNamesFile() {}

    /// The file outlasts `warren leave`. The claims of an earlier membership are void, but its
    /// withheld sets stay withheld, because their data may be outdated, and each set keeps its
    /// [OwnName#place].
    static StateFile<List<OwnName>> in(StateDirectory directory, NodeId self) {
        return new StateFile<>(
                directory,
                NodeFiles.NAME_CLAIMS,
                List.of(),
                it -> parse(it, self),
                it -> encode(it, self));
    }

    /// @throws IllegalArgumentException saying what is wrong
    static List<OwnName> parse(byte[] file, NodeId self) {
        return StateFile.parseJson(
                file,
                all -> {
                    boolean isOwn = all.required("node").stringValue().equals(self.toString());
                    return all.required("names")
                            .valueStream()
                            .map(OwnNamesFile::name)
                            .map(it -> isOwn ? it : voided(it))
                            .toList();
                });
    }

    private static OwnName voided(OwnName name) {
        NameClaim claim = name.claim();
        return claim == null ? name : name.with(claim.voided());
    }

    private static OwnName name(JsonNode tree) {
        var slot =
                new OwnName.Slot(
                        text(tree, "set"), tree.required("network").intValue(), text(tree, "name"));
        NameClaim claim = tree.has("claim") ? NameClaim.parse(text(tree, "claim")) : null;
        if (tree.has("claim") && claim == null) {
            throw new IllegalArgumentException("invalid claim");
        }
        String project = text(tree, "project");
        String service = text(tree, "service");
        if (!(project + "-" + service).matches("-|[0-9a-f]{8}-[0-9a-f]{8}")
                || slot.network() < 0
                || slot.network() > 0xffff) {
            throw new IllegalArgumentException("invalid service or network");
        }
        return new OwnName(
                slot,
                text(tree, "container"),
                new ServiceId(project, service),
                claim,
                tree.path("veterans")
                        .valueStream()
                        .map(it -> it.stringValue(""))
                        .collect(Collectors.toSet()));
    }

    private static String text(JsonNode tree, String field) {
        return tree.required(field).stringValue("");
    }

    static byte[] encode(List<OwnName> names, NodeId self) {
        ObjectNode all = JsonMapper.shared().createObjectNode().put("node", self.toString());
        ArrayNode list = all.putArray("names");
        for (OwnName name : names) {
            ObjectNode tree =
                    list.addObject()
                            .put("set", name.slot().set())
                            .put("network", name.slot().network())
                            .put("name", name.slot().name())
                            .put("container", name.container())
                            .put("project", name.service().project())
                            .put("service", name.service().name());
            NameClaim claim = name.claim();
            if (claim != null) {
                tree.put("claim", claim.encode());
            }
            name.veterans().forEach(it -> tree.withArray("veterans").add(it));
        }
        return JsonMapper.shared().writeValueAsBytes(all);
    }
}
