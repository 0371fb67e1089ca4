// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.container;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.StateDirectory;
import warren.agent.base.store.StateFile;
import warren.linux.namespace.NamespaceId;
import warren.net.IpAddress;

/// `containers.json`: the attached containers, so that a restarted agent can adopt them. Each entry
/// repeats the container's rule, in case the [RuleFile] is lost.
public final class ContainerFile {
    private ContainerFile() {}

    public static List<Container> load(StateDirectory directory) throws IOException {
        return directory.read(NodeFiles.CONTAINERS, ContainerFile::parse, List.of());
    }

    /// Another file in the same format.
    public static StateFile<List<Container>> in(StateDirectory directory, String name) {
        return new StateFile<>(
                directory, name, List.of(), ContainerFile::parse, ContainerFile::encode);
    }

    /// @throws IllegalArgumentException saying what is wrong
    static List<Container> parse(byte[] file) {
        return StateFile.parseJson(file, ContainerFile::containers);
    }

    private static List<Container> containers(JsonNode all) {
        if (!all.isArray()) { // an empty file too: reading it as none would free addresses
            throw new IllegalArgumentException("not a list of containers");
        }
        return all.valueStream().map(ContainerFile::container).toList();
    }

    static byte[] encode(Collection<Container> containers) {
        ArrayNode all = JsonMapper.shared().createArrayNode();
        for (Container container : containers) {
            ObjectNode tree =
                    all.addObject()
                            .put("name", container.name())
                            .put("netns", container.netns().toString())
                            .put("address", container.address().toString())
                            .put("interface", container.interfaceName());
            write(container.names(), tree);
            AccessRule rule = container.rule();
            if (container.rulePending()) {
                tree.put("rulePending", true);
            } else if (rule != null) {
                tree.put("allow", rule.toString());
            }
            container.ports().forEach(it -> tree.withArray("ports").add(it.json()));
            NamespaceId namespace = container.namespace();
            if (namespace != null) {
                tree.put("device", namespace.device()).put("inode", namespace.inode());
            }
        }
        return JsonMapper.shared().writeValueAsBytes(all);
    }

    private static void write(ContainerNames names, ObjectNode tree) {
        tree.put("title", names.title()).put("network", names.network());
        write(names.availability(), tree);
        names.aliases().forEach(tree.putArray("aliases")::add);
        names.links().forEach(tree.putObject("links")::put);
        names.engineNames().forEach(tree.putArray("engineNames")::add);
        write(names.data(), tree.putObject("data"));
        if (!names.dockerId().isEmpty()) {
            tree.put("dockerId", names.dockerId());
        }
        ComposeProject project = names.project();
        if (!project.equals(ComposeProject.NONE)) {
            tree.putObject("compose")
                    .put("project", project.name())
                    .put("service", project.service());
        }
    }

    private static ContainerNames names(JsonNode tree, String name) {
        Map<String, String> links = new HashMap<>();
        tree.path("links").forEachEntry((alias, target) -> links.put(alias, target.stringValue()));
        return new ContainerNames(
                tree.path("title").stringValue(name),
                strings(tree.path("aliases")),
                tree.path("network").stringValue(""),
                availability(tree),
                links,
                Set.copyOf(strings(tree.path("engineNames"))),
                new ComposeProject(
                        tree.at("/compose/project").stringValue(""),
                        tree.at("/compose/service").stringValue("")),
                data(tree.path("data")),
                tree.path("dockerId").stringValue(""));
    }

    private static void write(DataSet data, ObjectNode tree) {
        if (data.exists()) {
            tree.put("id", data.id())
                    .put("instance", data.instance())
                    .put("routes", data.hasRoutes());
        }
        if (data.isInherited()) {
            tree.put("inherited", true);
        }
    }

    /// Version 0.3.0 writes no such object.
    private static DataSet data(JsonNode tree) {
        return new DataSet(
                tree.path("id").stringValue(""),
                tree.path("instance").stringValue(""),
                tree.path("routes").booleanValue(false),
                tree.path("inherited").booleanValue(tree.isMissingNode()));
    }

    private static void write(Availability availability, ObjectNode tree) {
        tree.put("healthy", availability.healthy())
                .put("readiness", availability.readiness().label());
        if (availability.checked()) {
            tree.put("checked", true);
        }
        for (Share share : availability.shares()) {
            tree.withArray("shares")
                    .addObject()
                    .put("id", share.id())
                    .put("hash", share.hash())
                    .put("readiness", share.readiness().label());
        }
    }

    private static Availability availability(JsonNode tree) {
        boolean healthy = tree.path("healthy").booleanValue(true);
        return new Availability(
                healthy,
                Readiness.parse(
                        tree.path("readiness").stringValue(""),
                        healthy ? Readiness.READY : Readiness.UNHEALTHY),
                tree.path("shares").valueStream().map(ContainerFile::share).toList(),
                tree.path("checked").booleanValue(false));
    }

    private static Share share(JsonNode tree) {
        String id = tree.required("id").stringValue("");
        if (!id.matches("[0-9a-f]{" + Share.ID_LENGTH + "}")) {
            throw new IllegalArgumentException("invalid ID of a shared container");
        }
        return new Share(
                id,
                tree.required("hash").intValue(),
                Readiness.parse(tree.path("readiness").stringValue(""), Readiness.UNHEALTHY));
    }

    private static List<String> strings(JsonNode array) {
        return array.valueStream().map(JsonNode::stringValue).toList();
    }

    private static Container container(JsonNode tree) {
        Container container = withoutRule(tree).withPorts(PortMapping.parseAll(tree.path("ports")));
        if (tree.path("rulePending").booleanValue(false)) {
            return container.withPendingRule();
        }
        return tree.has("allow")
                ? container.withRule(AccessRule.parse(tree.path("allow").stringValue("")))
                : container;
    }

    private static Container withoutRule(JsonNode tree) {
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
