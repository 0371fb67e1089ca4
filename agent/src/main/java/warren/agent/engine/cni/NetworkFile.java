// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.cni;

import java.util.Arrays;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// The content of the network configuration that `warren cni enable` writes. Pure.
final class NetworkFile {
    /// The name of both the network and the plugin.
    static final String NAME = "warren";

    /// A plugin that runs after Warren's if it is installed, and the capability that it provides.
    record Chained(String plugin, String capability) {}

    static final List<Chained> CHAINED =
            List.of(new Chained("portmap", "portMappings"), new Chained("bandwidth", "bandwidth"));

    static final String VERSION = "1.0.0";

    /// For chained plugins that predate [#VERSION].
    static final String OLD_VERSION = "0.4.0";

    /// A pod's annotations are requested so that [StrayKeys] can refuse a rule among them.
    private static final List<String> CAPABILITIES =
            List.of("ips", "aliases", "io.kubernetes.cri.pod-annotations");

    private NetworkFile() {}

    static boolean isChained(String plugin) {
        return CHAINED.stream().anyMatch(it -> it.plugin.equals(plugin));
    }

    static byte[] text(String version, List<Chained> chained) {
        return text(version, chained, CAPABILITIES);
    }

    /// Whether this or an earlier release could have written exactly these bytes. Earlier releases
    /// had only the first capabilities.
    static boolean isGenerated(byte[] file) {
        JsonNode plugins = ConfigurationDirectory.parse(file).path("plugins");
        List<String> types =
                plugins.valueStream().map(it -> it.path("type").stringValue("")).toList();
        List<Chained> chained = CHAINED.stream().filter(it -> types.contains(it.plugin)).toList();
        for (String version : List.of(VERSION, OLD_VERSION)) {
            for (int count = 2; count <= CAPABILITIES.size(); count++) {
                if (Arrays.equals(file, text(version, chained, CAPABILITIES.subList(0, count)))) {
                    return true;
                }
            }
        }
        return false;
    }

    private static byte[] text(String version, List<Chained> chained, List<String> capabilities) {
        ObjectNode configuration = JsonMapper.shared().createObjectNode();
        configuration.put("cniVersion", version).put("name", NAME);
        ArrayNode plugins = configuration.putArray("plugins");
        ObjectNode own = plugins.addObject().put("type", NAME).putObject("capabilities");
        capabilities.forEach(it -> own.put(it, true));
        for (Chained next : chained) {
            ObjectNode plugin = plugins.addObject().put("type", next.plugin);
            plugin.putObject("capabilities").put(next.capability, true);
        }
        return JsonMapper.shared()
                .writerWithDefaultPrettyPrinter()
                .writeValueAsBytes(configuration);
    }
}
