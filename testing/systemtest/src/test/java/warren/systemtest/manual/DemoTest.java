// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import warren.lab.Await;
import warren.lab.Machine;
import warren.systemtest.Dist;

/// `warren demo`: its checks pass, and it leaves nothing behind.
@Tag("root")
@Tag("long")
final class DemoTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    /// The directories that the demo must create on this machine, and so must remove.
    private final List<Path> mountPoints =
            Stream.of(
                            "/var/lib/warren",
                            "/etc/warren",
                            "/run/warren",
                            "/run/wireguard",
                            "/etc/docker")
                    .map(Path::of)
                    .filter(Files::notExists)
                    .toList();

    private Process demo;

    private void start(String... options) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(Dist.launcher(), "demo");
        builder.command().addAll(List.of(options));
        builder.environment().remove("WARREN_JAVA_OPTS"); // run with the users' JVM flags
        builder.environment().put("DOCKER_CONTEXT", "must-be-ignored");
        demo = builder.start();
    }

    @AfterEach
    void killDemo() throws InterruptedException {
        demo.destroyForcibly().waitFor();
    }

    @Test
    void allChecksPass() throws Exception {
        assertChecksPass("--nodes=2");
    }

    @Test
    void allChecksPassWithDocker() throws Exception {
        assertChecksPass("--docker");
    }

    private void assertChecksPass(String option) throws Exception {
        start("--json", option);
        Future<List<String>> narration =
                CompletableFuture.supplyAsync(() -> demo.errorReader().lines().toList());
        String out = new String(demo.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertTrue(demo.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
        assertEquals(0, demo.exitValue(), out);
        boolean byDocker =
                narration.get().stream().anyMatch(line -> line.contains("$ docker run "));
        assertEquals(option.equals("--docker"), byDocker, narration.get()::toString);
        JsonNode result = JsonMapper.shared().readTree(out);
        assertTrue(result.path("ok").booleanValue(), out);
        assertEquals(2, result.path("nodes").size());
        JsonNode ping = result.path("pings").path("10.100.0.3");
        assertEquals(ping.path("sent").intValue(), ping.path("received").intValue(), out);
        assertTrue(result.path("captureWithoutWarren").path("withMarker").intValue() > 0, out);
        JsonNode capture = result.path("captureAfterJoin");
        assertTrue(capture.path("wireguardData").intValue() >= 10, out);
        assertEquals(0, capture.path("otherIp").intValue(), out);
        assertEquals(0, capture.path("withMarker").intValue(), out);
        assertTrue(result.path("throughputMbit").path("containers").intValue() > 0, out);
        assertNothingIsLeft();
    }

    @Test
    void leavesNothingWhenInterrupted() throws Exception {
        // A container that mounts the same path must not keep the demo's directory in place.
        try (Machine container = new Machine("container")) {
            container.sh("mount -t tmpfs other /etc/warren");
            interruptAt("Form the cluster");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"Create a LAN", "Attach a container"})
    void leavesNothingWhenInterruptedAtOtherSteps(String step) throws Exception {
        interruptAt(step);
    }

    private void interruptAt(String step) throws Exception {
        start("--nodes=2");
        BufferedReader out = demo.inputReader(StandardCharsets.UTF_8);
        String line = out.readLine();
        while (line != null && !line.contains(step)) {
            line = out.readLine();
        }
        assertTrue(line != null, "the demo ended before: " + step);
        demo.toHandle().destroy();
        assertTrue(demo.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
        assertTrue(demo.exitValue() != 0);
        assertNothingIsLeft();
    }

    @Test
    void nextDemoCleansUpAfterAKilledOne() throws Exception {
        start("--nodes=2");
        try {
            Await.until(
                    "it captures",
                    TIMEOUT,
                    () -> processes().stream().anyMatch(line -> line.contains("tcpdump -n")));
            demo.destroyForcibly().waitFor();
            Await.until("no process is left", TIMEOUT, () -> processes().isEmpty());
        } finally {
            start("--nodes", "2"); // the next demo removes the killed one's names
            String _ = demo.inputReader(StandardCharsets.UTF_8).readLine();
            demo.toHandle().destroy();
            assertTrue(demo.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
        }
        assertNothingIsLeft();
    }

    private void assertNothingIsLeft() throws IOException {
        String prefix = "warren-demo-" + demo.pid() + "-";
        assertEquals(List.of(), children(Path.of("/run/netns"), prefix));
        assertEquals(List.of(), children(Path.of(System.getProperty("java.io.tmpdir")), prefix));
        assertEquals(List.of(), processes());
        assertEquals(List.of(), mountPoints.stream().filter(Files::exists).toList());
        assertEquals(List.of(), cgroups(prefix));
    }

    /// Searches two levels, because cgroup v1 has a directory for each controller.
    private static List<Path> cgroups(String prefix) throws IOException {
        Path root = Path.of("/sys/fs/cgroup");
        List<Path> found = new ArrayList<>(children(root, prefix));
        for (Path child : children(root, "")) {
            try {
                found.addAll(children(child, prefix));
            } catch (NotDirectoryException | NoSuchFileException _) {
                // A control file, or another test's cgroup that has just been removed.
            }
        }
        return found;
    }

    private List<String> processes() {
        String prefix = "warren-demo-" + demo.pid() + "-";
        return ProcessHandle.allProcesses()
                .map(process -> process.info().commandLine().orElse(""))
                .filter(line -> line.contains(prefix))
                .toList();
    }

    private static List<Path> children(Path directory, String prefix) throws IOException {
        try (Stream<Path> children = Files.list(directory)) {
            return children.filter(child -> child.getFileName().toString().startsWith(prefix))
                    .toList();
        }
    }
}
