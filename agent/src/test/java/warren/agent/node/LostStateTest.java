// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.json.JsonMapper;
import warren.agent.base.config.AgentConfig;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.StateDirectory;
import warren.agent.machine.tunnel.KeyOwners;
import warren.agent.node.Agents.Agent;
import warren.cluster.node.ClusterId;
import warren.cluster.node.FastCurves;
import warren.cluster.node.Identity;
import warren.cluster.node.Nodes;
import warren.cluster.store.PendingPeer;
import warren.control.AccessRequest;
import warren.control.AttachRequest;
import warren.control.DataAttachRequest;
import warren.control.DeviceRequest;
import warren.control.DialRequest;
import warren.control.ExposeRequest;
import warren.control.Finding;
import warren.control.InviteRequest;
import warren.control.JoinRequest;
import warren.control.LeaveRequest;
import warren.control.NetworkRequest;
import warren.control.NodeRequest;
import warren.control.Routes;
import warren.control.Status;
import warren.lab.Command;
import warren.net.IpAddress;

/// Loses each state file of node a while its agent is stopped and a container is attached. The node
/// must recover, or name the file and a remedy that works.
@ExtendWith(FastCurves.class)
class LostStateTest {
    enum Damage {
        MISSING,
        EMPTY,
        TRUNCATED;

        void apply(Path file) throws IOException {
            byte[] content = Files.readAllBytes(file);
            switch (this) {
                case MISSING -> Files.delete(file);
                case EMPTY -> Files.write(file, new byte[0]);
                case TRUNCATED -> Files.write(file, Arrays.copyOf(content, content.length / 2));
            }
        }
    }

    @AutoClose private Agents agents;
    private Path directory;
    private Agent a;
    private Agent b;

    @BeforeEach
    void cluster(@TempDir(factory = Agents.InMemory.class) Path temporary) throws IOException {
        directory = temporary;
        agents = new Agents(directory, Long.getLong("warren.seed", 1));
        b = agents.init("b");
        a = agents.join("a", b);
        a.attach();
        b.attach();
        agents.settle();
    }

    /// Every string constant of [NodeFiles] is the name of a state file.
    private static List<String> names() throws IllegalAccessException {
        List<String> names = new ArrayList<>();
        for (Field field : NodeFiles.class.getDeclaredFields()) {
            if (field.getType() == String.class) {
                field.setAccessible(true);
                names.add((String) field.get(null));
            }
        }
        return names;
    }

    static Stream<Arguments> cases() throws IllegalAccessException {
        // Markers are empty, so they can only be missing.
        List<String> markers = List.of("docker", "cni", "allow-overlap", "migrating");
        return names().stream()
                .filter(name -> !name.equals(NodeFiles.BACKUP)) // a directory; see MigrationTest
                .filter(name -> !name.equals(NodeFiles.DESCRIPTIONS)) // see DiscoveryAgentsTest
                .flatMap(
                        name ->
                                Stream.of(Damage.values())
                                        .filter(
                                                it ->
                                                        it == Damage.MISSING
                                                                || !markers.contains(name))
                                        .map(damage -> Arguments.of(name, damage)));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void recoversOrNamesTheFileAndAWorkingRemedy(String name, Damage damage) throws Exception {
        use(name);
        String before = identityAndAddresses();
        a.daemon().close();
        create(name);
        try (Stream<Path> files = Files.list(a.file(""))) {
            List<String> unknown = new ArrayList<>(files.map(it -> "" + it.getFileName()).toList());
            unknown.removeAll(names());
            assertEquals(List.of(), unknown, "files that NodeFiles does not list");
        }
        byte[] backup = Files.readAllBytes(a.file(name));
        damage.apply(a.file(name));
        a.restart();

        switch (name) {
            case "identity" -> {
                assertTrue(problem(name).remedy().contains("restore it"));
                Files.write(a.file(name), backup);
            }
            case "secrets", "records" -> {
                Finding problem = problem(name);
                assertTrue(problem.remedy().contains("copy it from another node"), problem.line());
                assertFalse(name.equals("secrets") && problem.line().contains("leave"));
                Files.copy(b.file(name), a.file(name), StandardCopyOption.REPLACE_EXISTING);
            }
            case "rules.json", "grants", "network-rules", "exposed.json" ->
                    assertArrayEquals(backup, Files.readAllBytes(a.file(name)));
            case "node.json" -> runRemedy(problem(name));
            case "pending-peers", "docker-rules", "protected-names" -> {
                if (damage != Damage.MISSING) {
                    runRemedy(problem(name));
                }
            }
            case "devices.json" -> {
                if (damage != Damage.MISSING) {
                    assertTrue(problems().contains(a.file(name) + " is damaged"), problems());
                    Files.write(a.file(name), backup);
                }
            }
            default -> assertEquals(Status.State.JOINED, a.status().state(), problems());
        }

        assertHealthy();
        assertEquals(before, identityAndAddresses());
        if (name.equals("networks")) {
            assertTrue(a.daemon().call(Routes.NETWORKS).toString().contains("backend"));
        } else if (name.equals("flat-overlay")) {
            // Deleting this file is how users enable isolated networks.
            assertEquals(damage != Damage.MISSING, a.saved().cluster().network().flat());
        }
    }

    /// Makes the running node write a file that it does not always have.
    private void use(String name) throws IOException {
        switch (name) {
            case "networks" ->
                    a.daemon()
                            .call(
                                    Routes.CREATE_NETWORK,
                                    new NetworkRequest("backend", null, false));
            case "used-networks" -> {
                String subnet = "10.100.200.0/24";
                a.daemon()
                        .call(Routes.CREATE_NETWORK, new NetworkRequest("backend", subnet, false));
                MemoryContainer.start(a, "db", IpAddress.parse("10.100.200.2"), null);
            }
            case "invitations" ->
                    a.daemon().call(Routes.CREATE_INVITATION, new InviteRequest(null, null));
            case "worker-invites" ->
                    a.components()
                            .joins
                            .invitations
                            .create(new InviteRequest(null, null), null, Nodes.LIMITS);
            case "invitation-dials" ->
                    a.daemon()
                            .call(
                                    Routes.CREATE_DIALED_INVITATION,
                                    new DialRequest("192.0.2.1", null));
            case "devices.json" ->
                    a.daemon()
                            .call(
                                    Routes.ADD_DEVICE,
                                    new DeviceRequest("laptop", null, null, null, false, null));
            case "network-rules" ->
                    a.daemon().call(Routes.SET_ACCESS, new AccessRequest("db", "none", null));
            case "exposed.json" ->
                    a.daemon()
                            .call(
                                    Routes.ADD_EXPOSED,
                                    new ExposeRequest("nas", "192.168.9.20", "53/udp", null, null));
            case "rules.json" -> MemoryContainer.start(a, "db", null, "b");
            case "grants" -> {
                MemoryContainer.start(b, "db", null, "a");
                agents.pass(Duration.ofSeconds(5));
            }
            case "name-claims" -> {
                a.host().containers().add("/run/netns/db", 7);
                a.daemon()
                        .call(
                                Routes.ATTACH_WITH_DATA,
                                new DataAttachRequest(
                                        new AttachRequest("db", "/run/netns/db", null, null),
                                        null));
            }
            case "secret-age" -> a.configure("secret-rotation = 30d\n");
            case "websocket.pem" -> a.configure("websocket = 443\n");
            case "key-age" -> a.daemon().call(Routes.ROTATE_KEY);
            default -> {}
        }
        agents.pass(Duration.ofSeconds(2));
    }

    /// Writes a file that only a migration, an engine or a rare event leaves.
    private void create(String name) throws IOException {
        NodeFiles files = new NodeFiles(StateDirectory.open(a.file("")));
        ClusterId cluster = a.saved().cluster().id();
        switch (name) {
            case "docker", "cni", "allow-overlap", "migrating" -> Files.createFile(a.file(name));
            case "evictions", "pending-join" -> Files.writeString(a.file(name), "obsolete");
            case "docker-rules" ->
                    Files.writeString(a.file(name), "{\"ab12\":{\"warren\":\"web\"}}");
            case "protected-names" ->
                    Files.writeString(
                            a.file(name),
                            "[{\"network\":\"warren\",\"id\":\"ab12\",\"names\":[\"db\"]}]");
            case "docker-stranded", "stranded.json" -> Files.writeString(a.file(name), "[ ]");
            case "compose-services" ->
                    Files.writeString(a.file(name), "7692c3ad-5e1ecee0.r.w.invalid");
            case "leases.json" -> Files.writeString(a.file(name), "{\"10.100.0.9\":\"web\"}");
            case "device-endpoints" ->
                    Files.writeString(a.file(name), "A".repeat(43) + "= 192.0.2.1:4000\n");
            case "entry-points" ->
                    Files.writeString(a.file(name), b.saved().own().id() + " wss://b.example\n");
            case "absences" -> Files.writeString(a.file(name), "0".repeat(20) + " 4 DROPPED 1\n");
            case "secret-lifetime" ->
                    Files.writeString(a.file(name), "3600 0 0 " + a.saved().own().id() + "\n");
            case "flat-overlay" -> Files.writeString(a.file(name), cluster + "\n");
            case "key-owners" ->
                    KeyOwners.file(files.directory())
                            .save(
                                    Map.of(
                                            b.saved().own().content().wireguardKey(),
                                            b.saved().own().id()));
            case "pending-peers" -> {
                Identity absent = Identity.generate(a.host().random());
                files.savePendingPeers(
                        cluster,
                        List.of(new PendingPeer(absent.key(), "old", List.of(), List.of(), true)));
            }
            default -> assertTrue(Files.exists(a.file(name)), "create " + name + " for this test");
        }
    }

    @ParameterizedTest
    @EnumSource
    void aNodeWithoutItsIdentityCanStartOver(Damage damage) throws IOException {
        String id = a.saved().own().id().toString();
        a.daemon().close();
        damage.apply(a.file("identity"));
        a.restart();
        assertTrue(problem("identity").remedy().contains("`warren leave --force`"));

        a.leave(new LeaveRequest(true));
        assertFalse(a.host().kernel().render().contains("alias warren"), a.rawText());
        agents.pass(Duration.ofSeconds(60));
        b.daemon().call(Routes.FORGET, new NodeRequest(id));
        a.join(
                new JoinRequest(
                        b.daemon().call(Routes.TOKEN).token(), "a", List.of(), false, null, null));
        a.host().containers().reset();
        a.attach();
        assertHealthy();
    }

    @Test
    void theSecretsOfAnotherClusterAreRefused() throws IOException {
        Agent foreign = agents.init("foreign");
        a.daemon().close();
        Files.copy(foreign.file("secrets"), a.file("secrets"), StandardCopyOption.REPLACE_EXISTING);
        a.restart();
        assertTrue(problem("secrets").cause().endsWith("another cluster)"), problems());
    }

    /// Calls the driver directly, so the marker is missing from the start.
    @Test
    void aDockerContainerSurvivesAndALostMarkerIsReported() throws IOException {
        String request = "{\"PoolID\":\"10.100.0.0/16\",\"Address\":\"10.100.0.5\"}";
        String assigned =
                JsonMapper.shared()
                        .readTree(docker("IpamDriver.RequestAddress", request))
                        .path("Address")
                        .stringValue();
        docker(
                "NetworkDriver.CreateEndpoint",
                "{\"EndpointID\":\"e\",\"Interface\":{\"Address\":\"%s\"}}".formatted(assigned));
        docker(
                "NetworkDriver.Join",
                "{\"EndpointID\":\"e\",\"SandboxKey\":\"%s\"}"
                        .formatted(directory.resolve("sandbox")));
        a.daemon().close();
        Files.delete(a.file("addresses"));
        Files.delete(a.file("containers.json"));
        a.restart();
        agents.pass(Duration.ofSeconds(10));

        assertNotNull(
                agents.network().route(b.host(), b.container(), IpAddress.parse("10.100.0.5")));
        assertEquals("warren docker enable", problem("docker").command());
    }

    @CanIgnoreReturnValue
    private String docker(String method, String request) throws IOException {
        String answer =
                a.daemon().running().components().docker.answer(method, request.getBytes(UTF_8));
        assertFalse(answer.contains("\"Err\""), answer);
        return answer;
    }

    @Test
    void bothAddressFilesAreRebuiltTogether() throws IOException {
        String before = identityAndAddresses();
        a.daemon().close();
        Files.delete(a.file("addresses"));
        Files.delete(a.file("containers.json"));
        a.restart();
        assertHealthy();
        assertEquals(before, identityAndAddresses());
    }

    @Test
    void anOutdatedAddressFileIsCompletedFromTheContainers() throws IOException {
        byte[] old = Files.readAllBytes(a.file("addresses"));
        IpAddress fixed = attach("fixed", "10.100.0.5");
        a.daemon().close();
        Files.write(a.file("addresses"), old);
        a.restart();
        assertHealthy();
        assertNotNull(agents.network().route(b.host(), b.container(), fixed));
    }

    /// As on the first start after an upgrade from a release that kept no copy.
    @ParameterizedTest
    @EnumSource
    void containersThatCannotBeRecoveredAreNamedAndStayConnected(Damage damage) throws IOException {
        a.daemon().close();
        damage.apply(a.file("containers.json"));
        Files.deleteIfExists(runtimeCopy());
        a.restart();
        agents.pass(Duration.ofSeconds(5));

        Finding problem = problem("containers.json");
        assertTrue(problem.cause().endsWith("still connected: a)"), problem.cause());
        assertEquals(List.of(), agents.unreachable());
        runRemedy(problem);
        agents.pass(Duration.ofSeconds(5));
        a.host().containers().reset();
        a.attach();
        assertHealthy();
    }

    /// As after a rollback to a release that does not update the copy.
    @Test
    void containersThatAnOutdatedCopyLacksAreNamedAndStayConnected() throws IOException {
        a.daemon().close();
        Files.delete(a.file("containers.json"));
        Files.writeString(runtimeCopy(), "[]");
        a.restart();
        agents.pass(Duration.ofSeconds(5));

        assertTrue(problem("containers.json").cause().endsWith("still connected: a)"), problems());
        assertEquals(List.of(), agents.unreachable());
    }

    @ParameterizedTest
    @EnumSource
    void afterARebootTheContainerFileIsNotNeeded(Damage damage) throws IOException {
        a.powerOff();
        damage.apply(a.file("containers.json"));
        Files.deleteIfExists(runtimeCopy());
        a.host().containers().reset();
        a.restart();
        a.attach();
        assertHealthy();
    }

    @ParameterizedTest
    @EnumSource
    void aRunningAgentRestoresEveryFile(Damage damage) throws IOException {
        List<Path> files;
        try (Stream<Path> listed = Files.list(a.file(""))) {
            files = listed.toList();
        }
        for (Path file : files) {
            damage.apply(file);
        }
        agents.pass(Duration.ofSeconds(4));
        a.restart();
        assertHealthy();
    }

    private Path runtimeCopy() {
        Path run = AgentConfig.standard().under(directory.resolve("a.host")).runDirectory();
        return run.resolve("backup/containers.json");
    }

    private String problems() {
        return a.status().problems().toString();
    }

    private Finding problem(String file) {
        List<Finding> findings = a.status().findings();
        assertEquals(1, findings.size(), problems());
        assertTrue(findings.getFirst().code().startsWith("state-"), findings.toString());
        assertTrue(findings.getFirst().cause().contains(a.file(file).toString()), problems());
        return findings.getFirst();
    }

    private static void runRemedy(Finding problem) {
        assertFalse(problem.line().contains("leave"), problem.line());
        assertNotNull(problem.command(), problem.line());
        Command.run("sh", "-c", problem.command()).orFail();
    }

    private String identityAndAddresses() {
        Status status = a.status();
        var node = Objects.requireNonNull(status.node());
        var containers = status.containers().stream().filter(it -> it.name().equals("a")).toList();
        return node.id() + " " + node.name() + " " + node.blocks() + " " + containers;
    }

    private IpAddress attach(String name, String address) throws IOException {
        a.host().containers().add("/run/netns/" + name, name.hashCode());
        var request = new AttachRequest(name, "/run/netns/" + name, address, null);
        return IpAddress.parse(a.daemon().call(Routes.ATTACH, request).address());
    }

    private void assertHealthy() throws IOException {
        agents.pass(Duration.ofSeconds(10)); // stale routes must not pass for recovered ones
        agents.settle();
        IpAddress next = attach("next", null);
        agents.pass(Duration.ofSeconds(5));
        assertNotEquals(a.container(), next);
        assertNotNull(agents.network().route(b.host(), b.container(), next));
        assertTrue(b.resolve("next").contains(next.toString()), b.resolve("next"));
        assertTrue(b.resolve("a").contains(a.container().toString()), b.resolve("a"));
        assertTrue(a.resolve("b").contains(b.container().toString()), a.resolve("b"));
        assertEquals(List.of(), a.status().problems());
        assertEquals(List.of(), b.status().problems());
    }
}
