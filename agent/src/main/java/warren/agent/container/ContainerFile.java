// SPDX-License-Identifier: Apache-2.0
package warren.agent.container;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import warren.agent.store.StateDirectory;
import warren.control.MalformedJsonException;
import warren.linux.namespace.NamespaceId;
import warren.net.IpAddress;

/// `containers.json`: the attached containers, so that a restarted agent can adopt them. Confined
/// to the reconcile loop.
public final class ContainerFile {
    private static final String NAME = "containers.json";

    private final StateDirectory directory;

    public ContainerFile(StateDirectory directory) {
        this.directory = directory;
    }

    public List<Container> load() throws IOException {
        byte[] file = directory.read(NAME);
        if (file == null) {
            return List.of();
        }
        try {
            List<Container> containers = new ArrayList<>();
            JsonNode all = JsonMapper.shared().readTree(file);
            if (!all.isArray()) { // an empty file too: reading it as none would free addresses
                throw new IllegalArgumentException("not a list of containers");
            }
            for (JsonNode tree : all) {
                containers.add(container(tree));
            }
            return containers;
        } catch (JacksonException e) {
            throw unusable(MalformedJsonException.of(e));
        } catch (IllegalArgumentException e) {
            throw unusable(e);
        }
    }

    private IOException unusable(Exception e) {
        return new IOException("cannot use " + directory.path(NAME) + ": " + e.getMessage(), e);
    }

    void save(Collection<Container> containers) throws IOException {
        ArrayNode all = JsonMapper.shared().createArrayNode();
        for (Container container : containers) {
            ObjectNode tree =
                    all.addObject()
                            .put("name", container.name())
                            .put("netns", container.netns().toString())
                            .put("address", container.address().toString())
                            .put("interface", container.interfaceName());
            write(container.names(), tree);
            NamespaceId namespace = container.namespace();
            if (namespace != null) {
                tree.put("device", namespace.device()).put("inode", namespace.inode());
            }
        }
        directory.write(NAME, JsonMapper.shared().writeValueAsBytes(all));
    }

    private static void write(ContainerNames names, ObjectNode tree) {
        tree.put("title", names.title())
                .put("network", names.network())
                .put("healthy", names.healthy());
        names.aliases().forEach(tree.putArray("aliases")::add);
        names.links().forEach(tree.putObject("links")::put);
        names.engineNames().forEach(tree.putArray("engineNames")::add);
    }

    private static ContainerNames names(JsonNode tree, String name) {
        Map<String, String> links = new HashMap<>();
        tree.path("links").forEachEntry((alias, target) -> links.put(alias, target.stringValue()));
        return new ContainerNames(
                tree.path("title").stringValue(name),
                strings(tree.path("aliases")),
                tree.path("network").stringValue(""),
                tree.path("healthy").booleanValue(true),
                links,
                Set.copyOf(strings(tree.path("engineNames"))));
    }

    private static List<String> strings(JsonNode array) {
        return array.valueStream().map(JsonNode::stringValue).toList();
    }

    private static Container container(JsonNode tree) {
        String name = tree.required("name").stringValue();
        return new Container(
                name,
                names(tree, name),
                Path.of(tree.required("netns").stringValue()),
                tree.has("inode")
                        ? new NamespaceId(
                                tree.required("device").longValue(),
                                tree.required("inode").longValue())
                        : null,
                IpAddress.parse(tree.required("address").stringValue()),
                tree.path("interface").stringValue(Container.INTERFACE));
    }
}
