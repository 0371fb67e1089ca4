// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.tunnel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.DatagramSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import warren.agent.Eventually;
import warren.agent.machine.kernel.Snapshot;
import warren.agent.machine.process.ProcessStarter;
import warren.linux.namespace.NetworkNamespace;
import warren.linux.route.Link;
import warren.linux.route.LinkSettings;
import warren.linux.route.Rtnetlink;
import warren.linux.testing.Namespaces;
import warren.net.InterfaceConfig;
import warren.tunnel.confine.Role;

/// The contract against the real device, in a network namespace of the test.
@Tag("root")
@Tag("long")
class UserspaceTunnelTest extends TunnelContract {
    @TempDir static Path directory;

    private final UserspaceTunnel tunnel =
            new UserspaceTunnel(
                    "wagt0",
                    isolated(script().toString()),
                    sockets(),
                    directory.resolve("tunnel.log"));

    @BeforeAll
    static void makeNamespace() throws IOException {
        Files.createDirectory(sockets());
        try (NetworkNamespace namespace = Namespaces.create(namespaceFile());
                Rtnetlink rtnetlink = Rtnetlink.open(namespace)) {
            // A replacement warms up over loopback.
            rtnetlink.linkSet(rtnetlink.link("lo").index(), LinkSettings.NONE.withUp(true));
        }
        Files.writeString(
                script(),
                "#!/bin/sh\nexport WARREN_LAUNCHER="
                        + script()
                        + "\nexec "
                        + Path.of(System.getProperty("java.home"), "bin", "java")
                        + " -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Xmx64m"
                        + " --enable-native-access=ALL-UNNAMED -cp "
                        + System.getProperty("java.class.path")
                        + " warren.agent.node.NodeMain \"$@\"\n");
        Files.setPosixFilePermissions(script(), PosixFilePermissions.fromString("rwx------"));
    }

    /// On a slow or busy machine the process must not be killed, nor its interface mistaken for
    /// another program's.
    @Test
    void waitsForASlowStart() throws IOException {
        List<String> slowly = isolated("sh", "-c", "sleep 2; exec \"$0\" \"$@\"");
        List<String> launcher = new ArrayList<>(slowly);
        launcher.add(script().toString());
        UserspaceTunnel slow =
                new UserspaceTunnel(
                        Role.TUNNEL,
                        "wagt1",
                        new ProcessStarter(launcher, Map.of()),
                        sockets(),
                        directory.resolve("slow.log"),
                        Duration.ofMillis(500));
        try {
            IOException e = assertThrows(IOException.class, slow::ensure);
            assertEquals("the tunnel is still starting, and traffic waits for it", e.getMessage());
            assertTrue(slow.isStarting());
            while (slow.isStarting()) {
                try {
                    assertEquals(Tunnel.Found.STARTED, slow.ensure());
                } catch (IOException again) {
                    assertEquals(e.getMessage(), again.getMessage());
                }
            }
            try (NetworkNamespace namespace = NetworkNamespace.open(namespaceFile());
                    Rtnetlink rtnetlink = Rtnetlink.open(namespace)) {
                Link link = rtnetlink.link("wagt1");
                assertTrue(link != null && Snapshot.isOurs(link), "the mark");
            }
        } finally {
            slow.remove();
        }
    }

    @Test
    void aCrashAtStartFallsBackWithinOneCall() throws IOException {
        String script = "[ \"$WARREN_AEAD_SKIP\" = ipsec-mb ] || exit 134; echo ready";
        var crashing =
                new UserspaceTunnel(
                        "wagt2",
                        List.of("sh", "-c", script),
                        directory,
                        directory.resolve("crash.log"));
        assertEquals(Tunnel.Found.STARTED, crashing.ensure());
    }

    private static UserspaceTunnel ofBuild(String build, String program) {
        return new UserspaceTunnel(
                Role.TUNNEL,
                "wagt3",
                new ProcessStarter(isolated(program), Map.of("WARREN_BUILD", build)),
                sockets(),
                directory.resolve("builds.log"),
                Duration.ofMinutes(2));
    }

    @Test
    void onlyAWorkingNewBuildReplacesTheProcess() throws IOException {
        UserspaceTunnel first = ofBuild("a", script().toString());
        try {
            first.ensure();
            first.apply(InterfaceConfig.unchanged().withListenPort(51999));

            UserspaceTunnel same = ofBuild("a", "false");
            assertEquals(Tunnel.Found.RUNNING, same.ensure());
            assertFalse(same.isReplacing());
            assertNull(same.replacementProblem());

            UserspaceTunnel broken = ofBuild("b", "false");
            Eventually.holds(
                    "it gives up",
                    () -> broken.ensure() == Tunnel.Found.RUNNING && !broken.isReplacing());
            assertTrue(broken.replacementProblem().line().contains("exited with code 1"));

            UserspaceTunnel next = ofBuild("c", script().toString());
            assertEquals(Tunnel.Found.RUNNING, next.ensure());
            assertFalse(next.isStarting(), "traffic is not waiting");
            Eventually.holds("it takes over", () -> next.ensure() == Tunnel.Found.STARTED);
            assertEquals(51999, next.state().listenPort());
            assertEquals(Tunnel.Found.RUNNING, next.ensure());
            assertFalse(next.isReplacing());
        } finally {
            first.remove();
        }
    }

    @Test
    void anOutdatedProcessStaysWhileTheWantedPortIsInUse() throws Exception {
        UserspaceTunnel old = ofBuild("a", script().toString());
        UserspaceTunnel next = ofBuild("b", script().toString());
        old.use("wagt4");
        next.use("wagt4");
        try (NetworkNamespace namespace = NetworkNamespace.open(namespaceFile());
                DatagramSocket taken = namespace.run(() -> new DatagramSocket(51997))) {
            InterfaceConfig free = InterfaceConfig.unchanged().withListenPort(51998);
            old.ensure();
            old.apply(free);
            next.ensure();

            assertThrows(
                    IOException.class, () -> next.apply(free.withListenPort(taken.getLocalPort())));
            next.ensure();
            assertFalse(next.isReplacing());

            next.apply(free);
            Eventually.holds("it takes over", () -> next.ensure() == Tunnel.Found.STARTED);
        } finally {
            next.remove();
        }
    }

    @AfterAll
    static void removeNamespace() throws IOException {
        Namespaces.remove(namespaceFile());
    }

    /// The command that runs a program in the test's network namespace, with a private `/run`.
    private static List<String> isolated(String... program) {
        String setup =
                """
                mount -t tmpfs test /var/lib && mount -t tmpfs test /run && mkdir /run/wireguard &&
                mount --bind "$0" /run/wireguard && exec "$@"
                """;
        List<String> command =
                new ArrayList<>(
                        List.of(
                                "nsenter",
                                "--net=" + namespaceFile(),
                                "unshare",
                                "--mount",
                                "sh",
                                "-c",
                                setup,
                                sockets().toString()));
        command.addAll(List.of(program));
        return command;
    }

    private static Path namespaceFile() {
        return directory.resolve("netns");
    }

    private static Path sockets() {
        return directory.resolve("sockets");
    }

    private static Path script() {
        return directory.resolve("warren");
    }

    @Override
    Tunnel tunnel() {
        return tunnel;
    }
}
