// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.container;

import static warren.agent.base.store.StateFile.text;

import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.StateDirectory;
import warren.agent.base.store.StateFile;
import warren.cluster.node.NamedAddress;
import warren.net.IpAddress;

/// `exposed.json`: this node's exposed machines.
public final class ExposedFile {
    private ExposedFile() {}

    public static StateFile<List<ExposedMachine>> in(StateDirectory directory) {
        return new StateFile<>(
                directory, NodeFiles.EXPOSED, List.of(), ExposedFile::parse, ExposedFile::encode);
    }

    /// @throws IllegalArgumentException saying what is wrong
    public static List<ExposedMachine> parse(byte[] file) {
        return StateFile.parseJson(file, ExposedFile::machines);
    }

    private static List<ExposedMachine> machines(JsonNode all) {
        if (!all.isArray()) {
            throw new IllegalArgumentException("not a list of machines");
        }
        List<ExposedMachine> machines = all.valueStream().map(ExposedFile::machine).toList();
        if (machines.stream().map(ExposedMachine::name).distinct().count() < machines.size()) {
            throw new IllegalArgumentException("two machines have the same name");
        }
        return machines;
    }

    private static ExposedMachine machine(JsonNode tree) {
        var machine =
                new ExposedMachine(
                        text(tree, "name"),
                        IpAddress.parse(text(tree, "target")),
                        ExposedMachine.parsePorts(text(tree, "ports")),
                        IpAddress.parse(text(tree, "address")),
                        text(tree, "network"),
                        tree.has("allow") ? AccessRule.parse(text(tree, "allow")) : null);
        if (!NamedAddress.isName(machine.name())
                || !machine.target().isV4()
                || !machine.address().isV4()) {
            throw new IllegalArgumentException("a machine has an invalid name or address");
        }
        return machine;
    }

    static byte[] encode(List<ExposedMachine> machines) {
        ArrayNode all = JsonMapper.shared().createArrayNode();
        for (ExposedMachine machine : machines) {
            ObjectNode tree =
                    all.addObject()
                            .put("name", machine.name())
                            .put("target", machine.target().toString())
                            .put("ports", machine.portsText())
                            .put("address", machine.address().toString())
                            .put("network", machine.network());
            if (machine.rule() != null) {
                tree.put("allow", machine.rule().toString());
            }
        }
        return JsonMapper.shared().writeValueAsBytes(all);
    }
}
