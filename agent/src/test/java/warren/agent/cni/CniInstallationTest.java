// SPDX-License-Identifier: Apache-2.0
package warren.agent.cni;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import warren.control.RefusedException;

/// Uses a temporary directory as the root of the file system.
class CniInstallationTest {
    @TempDir Path root;
    private CniInstallation installation;
    private Path launcher;

    @BeforeEach
    void prepare() throws IOException {
        installation = new CniInstallation(root);
        launcher = program("usr/lib/warren/lib/cni");
    }

    private Path program(String path) throws IOException {
        Path file = root.resolve(path);
        Files.createDirectories(file.getParent());
        Files.writeString(file, "#!/bin/sh\n");
        assertTrue(file.toFile().setExecutable(true));
        return file;
    }

    private List<String> plugins() throws IOException {
        Path file = root.resolve("etc/cni/net.d/10-warren.conflist");
        JsonNode plugins = JsonMapper.shared().readTree(Files.readAllBytes(file)).path("plugins");
        return plugins.valueStream().map(each -> each.path("type").stringValue()).toList();
    }

    private List<String> in(String directory) throws IOException {
        try (var files = Files.list(root.resolve(directory))) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    /// The first plugin directory that exists, which is the only one that nerdctl uses.
    private Path nerdctlDirectory() {
        return Stream.of(
                        "opt/cni/bin",
                        "usr/local/libexec/cni",
                        "usr/local/lib/cni",
                        "usr/libexec/cni",
                        "usr/lib/cni")
                .map(root::resolve)
                .filter(Files::exists)
                .findFirst()
                .orElseThrow();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"usr/lib/cni", "usr/libexec/cni", "usr/local/libexec/cni", "opt/cni/bin"})
    void nerdctlKeepsItsPluginsWhileEnabledAndAfterwards(String directory) throws IOException {
        Path bridge = program(directory + "/bridge");
        program(directory + "/portmap");
        for (int i = 0; i < 2; i++) {
            assertEquals(List.of("bandwidth"), installation.install(launcher).missing());
            assertEquals(bridge, nerdctlDirectory().resolve("bridge").toRealPath());
            assertEquals(launcher, nerdctlDirectory().resolve("warren").toRealPath());
        }
        installation.remove();
        assertEquals(root.resolve(directory), nerdctlDirectory());
        assertEquals(List.of("bridge", "portmap"), in(directory));
    }

    @Test
    void linksThatTheOperatorMadeAreKept() throws IOException {
        Path bin = Files.createDirectories(root.resolve("opt/cni/bin"));
        for (String plugin : List.of("bridge", "portmap")) {
            Files.createSymbolicLink(bin.resolve(plugin), program("usr/lib/cni/" + plugin));
        }
        program("usr/lib/cni/tuning");
        installation.install(launcher);
        assertEquals(List.of("bridge", "portmap", "warren"), in("opt/cni/bin"));
        installation.remove();
        assertEquals(List.of("bridge", "portmap"), in("opt/cni/bin"));
    }

    @Test
    void aPluginDirectoryThatIsALinkIsKept() throws IOException {
        Path debian = program("usr/lib/cni/portmap").getParent();
        Files.createSymbolicLink(
                Files.createDirectories(root.resolve("opt/cni")).resolve("bin"), debian);
        installation.install(launcher);
        assertEquals(List.of("portmap", "warren"), in("opt/cni/bin"));
        installation.remove();
        assertEquals(List.of("portmap"), in("opt/cni/bin"));
    }

    /// What releases 3e15212 and 110ed4d3 installed on Debian.
    private void enableAsEarlierRelease() throws IOException {
        program("usr/lib/cni/bridge");
        Path bin = Files.createDirectories(root.resolve("opt/cni/bin"));
        Files.createSymbolicLink(bin.resolve("portmap"), program("usr/lib/cni/portmap"));
        Files.createSymbolicLink(bin.resolve("warren"), launcher);
    }

    @Test
    void theLinksOfAnEarlierReleaseAreRemoved() throws IOException {
        enableAsEarlierRelease();
        installation.remove();
        assertEquals(root.resolve("usr/lib/cni"), nerdctlDirectory());
    }

    @Test
    void updatesOldLinksButNotTheConfiguration() throws IOException {
        enableAsEarlierRelease();
        installation.updateLinks(program("another/installation/cni"));
        assertEquals(List.of("portmap", "warren"), in("opt/cni/bin"));
        installation.updateLinks(launcher);
        assertEquals(List.of("bridge", "portmap", "warren"), in("opt/cni/bin"));
        assertFalse(Files.exists(root.resolve("etc")));
    }

    @Test
    void reportsHiddenPluginsUntilReenabled() throws IOException {
        installation.install(launcher);
        assertNull(installation.hiddenDirectory());
        Path bridge = program("usr/lib/cni/bridge");
        assertEquals(root.resolve("usr/lib/cni"), installation.hiddenDirectory());
        installation.install(launcher);
        assertNull(installation.hiddenDirectory());
        Files.delete(bridge);
        installation.install(launcher);
        assertEquals(List.of("warren"), in("opt/cni/bin"));
    }

    @Test
    void reportsDeletedFilesButNotARenamedConfiguration() throws IOException {
        installation.install(launcher);
        Path file = root.resolve("etc/cni/net.d/10-warren.conflist");
        Path renamed = Files.move(file, file.resolveSibling("00-warren.conflist"));
        assertEquals(List.of(), installation.missing());
        Files.delete(renamed);
        Files.delete(launcher);
        assertEquals(List.of(file, root.resolve("opt/cni/bin/warren")), installation.missing());
    }

    @Test
    void linksChainedPluginsIntoEveryDirectory() throws IOException {
        program("usr/lib/cni/portmap");
        program("usr/lib/cni/tuning");
        assertEquals(List.of("bandwidth"), installation.install(launcher).missing());
        assertEquals(List.of("warren", "portmap"), plugins());
        assertEquals(List.of("portmap", "tuning", "warren"), in("opt/cni/bin"));
        assertEquals(launcher, root.resolve("opt/cni/bin/warren").toRealPath());
        assertEquals(launcher, root.resolve("usr/local/libexec/netavark/warren").toRealPath());

        program("usr/lib/cni/bandwidth");
        assertEquals(List.of(), installation.install(launcher).missing());
        assertEquals(List.of("warren", "portmap", "bandwidth"), plugins());
        assertTrue(Files.isExecutable(root.resolve("opt/cni/bin/bandwidth")));
    }

    @Test
    void removesOnlyWhatItInstalled() throws IOException {
        program("usr/lib/cni/portmap");
        program("opt/cni/bin/bandwidth");
        assertEquals(List.of(), installation.install(launcher).missing());
        assertEquals(List.of(), installation.remove().missing());
        assertEquals(List.of("bandwidth"), in("opt/cni/bin"));
        assertEquals(List.of("portmap"), in("usr/lib/cni"));
        assertEquals(List.of(), in("etc/cni/net.d"));
        assertEquals(List.of(), in("usr/local/libexec/netavark"));
        assertFalse(Files.isSymbolicLink(root.resolve("usr/lib/cni/portmap")));
    }

    @Test
    void aMissingLauncherFailsBeforeAnyChange() {
        Path none = root.resolve("none");
        assertThrows(RefusedException.class, () -> installation.install(none));
        assertFalse(Files.exists(root.resolve("etc")));
    }
}
