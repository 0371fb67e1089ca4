// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;
import warren.agent.base.store.RuntimeBackup;
import warren.agent.base.store.StateDirectory;
import warren.agent.naming.discovery.OwnDescriptions;
import warren.agent.reconcile.Attachments;
import warren.control.Diagnosis;
import warren.control.text.NameHash;
import warren.net.IpAddress;

/// A Docker daemon in memory with the network `warren`, and the agent's [DockerWatch] for that
/// daemon. Commands call the driver at once, but the watch learns of them only during [#pass].
public final class MemoryDocker implements AutoCloseable {
    private static final JsonMapper JSON = JsonMapper.shared();

    public interface Driver {
        String answer(String method, byte[] request) throws IOException;
    }

    private static final class Instance {
        final String id;
        final Map<String, String> labels;
        String networkMode = "warren";
        List<String> aliases = List.of();
        @Nullable String volume;
        @Nullable String name;
        boolean running;

        /// Null while it is disconnected.
        @Nullable Map<String, String> options;

        /// As given with `--ip`.
        String wantedAddress = "";

        String endpoint = "";
        String address = "";

        Instance(String id, Map<String, String> labels) {
            this.id = id;
            this.labels = labels;
        }
    }

    private final Driver driver;
    private final FakeDocker api = new FakeDocker();

    /// By the name with which each was created.
    private final Map<String, Instance> containers = new HashMap<>();

    private final Queue<DockerEvent> events = new ArrayDeque<>();
    private final Queue<Runnable> requests = new ArrayDeque<>();
    private @Nullable DockerWatch watch;
    private @Nullable Thread reader;
    private boolean inspectionsFail;
    private long endpoints;
    private long created;
    private long nowNanos;

    public MemoryDocker(Driver driver) {
        this.driver = driver;
        api.daemons = Set.of("daemon");
        api.answers.put("/networks", "[]");
        describeAll();
    }

    /// Starts the watch of a new agent, which misses all earlier events.
    public void watch(Attachments attachments, StateDirectory state, RuntimeBackup backup)
            throws IOException {
        close();
        events.clear();
        requests.clear();
        watch =
                new DockerWatch(
                        api,
                        attachments,
                        new OwnDescriptions(),
                        new KeptRules(state, backup),
                        requests::add,
                        () -> {},
                        () -> true);
        watch.run(nowNanos);
        reader = Thread.startVirtualThread(requests.remove());
        api.idle.acquireUninterruptibly();
    }

    /// Lets the watch handle the events and inspect the containers.
    public void pass(Duration length) throws IOException {
        nowNanos += length.toNanos();
        describeAll();
        while (!events.isEmpty()) {
            send(Optional.of(events.remove()));
            api.idle.acquireUninterruptibly();
        }
        watch.run(nowNanos);
        while (!requests.isEmpty()) {
            while (!requests.isEmpty()) {
                requests.remove().run();
            }
            watch.run(nowNanos);
        }
    }

    public List<Diagnosis> problems() {
        return watch.ruleProblems(nowNanos);
    }

    public void failInspections(boolean fail) {
        inspectionsFail = fail;
    }

    public boolean exists(String name) {
        return containers.containsKey(name);
    }

    public boolean isConnected(String name) {
        return containers.get(name).options != null;
    }

    public void create(String name, Map<String, String> labels, Map<String, String> options) {
        Instance container = new Instance(NameHash.of(name + " " + ++created, 32), labels);
        container.options = options;
        containers.put(name, container);
        events.add(new DockerEvent("create", containers.get(name).id, "", ""));
    }

    /// @param volume the name of a local volume; null for none
    public void run(
            String name, Map<String, String> labels, List<String> aliases, @Nullable String volume)
            throws IOException {
        create(name, labels, Map.of());
        containers.get(name).aliases = aliases;
        containers.get(name).volume = volume;
        start(name);
    }

    public void runAt(String name, IpAddress address) throws IOException {
        create(name, Map.of(), Map.of());
        containers.get(name).wantedAddress = address.toString();
        start(name);
    }

    public boolean isRunning(String name) {
        return exists(name) && containers.get(name).running;
    }

    public IpAddress address(String name) {
        return IpAddress.parse(containers.get(name).address.replace("/32", ""));
    }

    /// Ends all containers without a call to the driver, and returns the names of those that ran.
    public List<String> powerOff() {
        close();
        List<String> ran = containers.keySet().stream().filter(this::isRunning).sorted().toList();
        containers
                .values()
                .forEach(
                        it -> {
                            it.running = false;
                            it.endpoint = "";
                        });
        return ran;
    }

    public void runSidecar(String name, String owner, Map<String, String> labels)
            throws IOException {
        create(name, labels, null);
        containers.get(name).networkMode = "container:" + containers.get(owner).id;
        start(name);
    }

    public void start(String name) throws IOException {
        Instance container = containers.get(name);
        if (!container.running && container.options != null) {
            join(name, container.options);
        }
        container.running = true;
        events.add(new DockerEvent("start", containers.get(name).id, "", ""));
    }

    public void stop(String name) {
        containers.get(name).running = false;
        events.add(new DockerEvent("die", containers.get(name).id, "", ""));
        leave(name);
    }

    /// The other methods still take the first name.
    public void rename(String first, String name) {
        containers.get(first).name = name;
        events.add(new DockerEvent("rename", containers.get(first).id, "", ""));
    }

    public void remove(String name) {
        stop(name);
        events.add(new DockerEvent("destroy", containers.remove(name).id, "", ""));
    }

    /// Removes a container as Docker does while the agent is stopped. Its link stays on the host.
    public void removeWithoutDriver(String name) {
        containers.remove(name);
    }

    /// Replaces the options of a stopped container without an event, as Docker does.
    public void connect(String name, Map<String, String> options) throws IOException {
        Instance container = containers.get(name);
        if (container.running) {
            join(name, options);
        }
        container.options = options;
    }

    public void disconnect(String name) {
        leave(name);
        containers.get(name).options = null;
    }

    private void join(String name, Map<String, String> options) throws IOException {
        String endpoint = "%012x".formatted(++endpoints);
        String address =
                call(
                                "IpamDriver.RequestAddress",
                                Map.of(
                                        "PoolID",
                                        "10.100.0.0/16",
                                        "Address",
                                        containers.get(name).wantedAddress,
                                        "Options",
                                        Map.of("com.docker.network.endpoint.name", name)))
                        .required("Address")
                        .stringValue();
        try {
            call(
                    "NetworkDriver.CreateEndpoint",
                    Map.of(
                            "EndpointID",
                            endpoint,
                            "Interface",
                            Map.of("Address", address),
                            "Options",
                            options));
            call(
                    "NetworkDriver.Join",
                    Map.of("EndpointID", endpoint, "SandboxKey", "/run/docker/netns/" + endpoint));
        } catch (IOException e) {
            delete(endpoint, address);
            throw e;
        }
        containers.get(name).endpoint = endpoint;
        containers.get(name).address = address;
        events.add(new DockerEvent("connect", containers.get(name).id, "net", ""));
    }

    private void leave(String name) {
        Instance container = containers.get(name);
        if (!container.endpoint.isEmpty()) {
            tryCall("NetworkDriver.Leave", Map.of("EndpointID", container.endpoint));
            delete(container.endpoint, container.address);
            container.endpoint = "";
            events.add(new DockerEvent("disconnect", containers.get(name).id, "net", ""));
        }
    }

    private void delete(String endpoint, String address) {
        tryCall("NetworkDriver.DeleteEndpoint", Map.of("EndpointID", endpoint));
        tryCall("IpamDriver.ReleaseAddress", Map.of("Address", address.replace("/32", "")));
    }

    private void tryCall(String method, Map<String, ?> request) {
        try {
            call(method, request);
        } catch (IOException _) {
            // Docker only logs the failures of its cleanup.
        }
    }

    @CanIgnoreReturnValue
    private JsonNode call(String method, Map<String, ?> request) throws IOException {
        JsonNode answer =
                JSON.readTree(
                        driver.answer(
                                method,
                                JSON.writeValueAsString(request).getBytes(StandardCharsets.UTF_8)));
        if (answer.has("Err")) {
            throw new IOException(answer.path("Err").stringValue());
        }
        return answer;
    }

    private void describeAll() {
        api.answers.keySet().removeIf(path -> path.endsWith("/json"));
        api.missing = path -> path.endsWith("/json") && !api.answers.containsKey(path);
        containers.forEach(
                (name, container) ->
                        api.answers.put(
                                "/containers/" + container.id + "/json",
                                inspectionsFail ? "" : inspection(name, container)));
        api.containers(containers.keySet().stream().map(this::listEntry).toArray(String[]::new));
    }

    /// Docker's list has no options.
    private String listEntry(String name) {
        Instance container = containers.get(name);
        ObjectNode tree =
                withNetwork(container).put("State", container.running ? "running" : "created");
        return tree.toString();
    }

    private static String inspection(String name, Instance container) {
        ObjectNode tree =
                withNetwork(container)
                        .put("Name", "/" + Objects.requireNonNullElse(container.name, name));
        tree.putObject("State").put("Running", container.running);
        tree.putObject("HostConfig").put("NetworkMode", container.networkMode);
        tree.putObject("Config").set("Labels", JSON.valueToTree(container.labels));
        if (container.volume != null) {
            tree.withArray("Mounts")
                    .addObject()
                    .put("Type", "volume")
                    .put("Name", container.volume)
                    .put("Driver", "local")
                    .put("Destination", "/data")
                    .put("RW", true);
        }
        if (container.options != null) {
            tree.withObject("/NetworkSettings/Networks/warren")
                    .set("Aliases", JSON.valueToTree(container.aliases));
            tree.withObject("/NetworkSettings/Networks/warren")
                    .set("DriverOpts", JSON.valueToTree(container.options));
        }
        return tree.toString();
    }

    private static ObjectNode withNetwork(Instance container) {
        ObjectNode tree = JSON.createObjectNode().put("Id", container.id);
        if (container.options != null) {
            tree.withObject("/NetworkSettings/Networks/warren")
                    .put("NetworkID", "net")
                    .put("EndpointID", container.endpoint);
        }
        return tree;
    }

    private void send(Optional<DockerEvent> event) {
        try {
            api.stream.put(event);
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Override
    public void close() {
        if (reader != null) {
            send(Optional.empty());
            reader = null;
        }
    }
}
