// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.discovery;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import tools.jackson.core.JsonGenerator;
import warren.agent.machine.container.Readiness;
import warren.control.text.Printable;

/// Writes the objects of one response in the form of Docker's API.
final class DockerJson {
    /// The oldest version that Docker 29.0's client accepts.
    static final String API_VERSION = "1.44";

    private final JsonGenerator out;
    private final Map<String, String> networkIds = new HashMap<>();

    DockerJson(JsonGenerator out) {
        this.out = out;
    }

    <T> void array(List<T> items, Consumer<T> writer) {
        out.writeStartArray();
        items.forEach(writer);
        out.writeEndArray();
    }

    void error(String message) {
        out.writeStartObject()
                .writeStringProperty("message", Printable.of(message))
                .writeEndObject();
    }

    void version() {
        out.writeStartObject()
                .writeStringProperty("Version", "warren")
                .writeStringProperty("ApiVersion", API_VERSION)
                .writeStringProperty("MinAPIVersion", "1.24")
                .writeStringProperty("Os", "linux")
                .writeEndObject();
    }

    void info(int containers) {
        out.writeStartObject()
                .writeStringProperty("Name", "warren")
                .writeNumberProperty("Containers", containers)
                .writeNumberProperty("ContainersRunning", containers);
        strings("Swarm", Map.of("LocalNodeState", "inactive"));
        out.writeEndObject();
    }

    void network(String name, boolean internal) {
        out.writeStartObject()
                .writeStringProperty("Id", ServedNetworks.id(name))
                .writeStringProperty("Name", name)
                .writeStringProperty("Driver", "warren")
                .writeStringProperty("Scope", "local")
                .writeBooleanProperty("Internal", internal)
                .writeBooleanProperty("Ingress", false);
        strings("Labels", Map.of());
        out.writeEndObject();
    }

    /// An entry of `docker ps`.
    void summary(ListedContainer container) {
        Description description = container.description().decode();
        out.writeStartObject().writeStringProperty("Id", container.id());
        out.writeArrayPropertyStart("Names").writeString("/" + description.name()).writeEndArray();
        out.writeStringProperty("Image", description.image())
                .writeStringProperty("State", container.state())
                .writeNumberProperty("Created", description.created())
                .writeStringProperty("Status", status(container));
        strings("Labels", container.labels(description));
        out.writeArrayPropertyStart("Ports");
        for (Description.Port port : description.ports()) {
            out.writeStartObject()
                    .writeNumberProperty("PrivatePort", port.number())
                    .writeStringProperty("Type", port.protocol())
                    .writeEndObject();
        }
        out.writeEndArray();
        networkSettings(container, List.of());
        out.writeEndObject();
    }

    /// Names the node, because this text is for people, whereas proxies derive routes from the
    /// container's name. The health comes last, as in Docker.
    private static String status(ListedContainer container) {
        String up = "Up on " + container.node();
        if (container.readiness() == Readiness.PAUSED) {
            return up + " (Paused)";
        }
        return switch (container.health()) {
            case ListedContainer.NO_CHECK -> up;
            case "starting" -> up + " (health: starting)";
            default -> up + " (" + container.health() + ")";
        };
    }

    /// The response to `docker inspect`.
    void inspection(ListedContainer container) {
        Description description = container.description().decode();
        out.writeStartObject()
                .writeStringProperty("Id", container.id())
                .writeStringProperty("Name", "/" + description.name());
        out.writeObjectPropertyStart("State")
                .writeStringProperty("Status", container.state())
                .writeBooleanProperty("Paused", container.readiness() == Readiness.PAUSED)
                .writeBooleanProperty("Running", true);
        if (!container.health().equals(ListedContainer.NO_CHECK)) {
            strings("Health", Map.of("Status", container.health()));
        }
        out.writeEndObject();
        out.writeObjectPropertyStart("Config").writeStringProperty("Image", description.image());
        strings("Labels", container.labels(description));
        out.writeName("Env");
        array(description.variables(), out::writeString);
        out.writeObjectPropertyStart("ExposedPorts");
        description.ports().forEach(port -> strings(port.toString(), Map.of()));
        out.writeEndObject().writeEndObject();
        networkSettings(container, description.ports());
        out.writeEndObject();
    }

    private void networkSettings(ListedContainer container, List<Description.Port> ports) {
        strings("HostConfig", Map.of("NetworkMode", container.addresses().getFirst().network()));
        out.writeObjectPropertyStart("NetworkSettings").writeObjectPropertyStart("Networks");
        for (ServedNetworks.Address address : container.addresses()) {
            out.writeObjectPropertyStart(address.network())
                    .writeStringProperty(
                            "NetworkID",
                            networkIds.computeIfAbsent(address.network(), ServedNetworks::id))
                    .writeStringProperty("IPAddress", address.ip().toString())
                    .writeEndObject();
        }
        out.writeEndObject().writeObjectPropertyStart("Ports");
        ports.forEach(port -> out.writeNullProperty(port.toString())); // exposed, but not published
        out.writeEndObject().writeEndObject();
    }

    /// One line of the event stream. Older clients read `status` and `id`.
    void event(Listing.Event event, Instant time) {
        out.writeStartObject()
                .writeStringProperty("Type", "container")
                .writeStringProperty("Action", event.action())
                .writeStringProperty("status", event.action())
                .writeStringProperty("id", event.id())
                .writeStringProperty("scope", "local")
                .writeNumberProperty("time", time.getEpochSecond())
                .writeNumberProperty("timeNano", ChronoUnit.NANOS.between(Instant.EPOCH, time));
        out.writeObjectPropertyStart("Actor").writeStringProperty("ID", event.id());
        strings("Attributes", Map.of());
        out.writeEndObject().writeEndObject().writeRaw('\n');
    }

    private void strings(String name, Map<String, String> values) {
        out.writeObjectPropertyStart(name);
        values.forEach(out::writeStringProperty);
        out.writeEndObject();
    }
}
