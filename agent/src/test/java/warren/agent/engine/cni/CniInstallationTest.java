// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.cni;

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
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import warren.control.CniSetup;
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
        Path file = root.resolve("etc/cni/net.d/zz-warren.conflist");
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
        Path file = root.resolve("etc/cni/net.d/zz-warren.conflist");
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

    private Path configuration(String name, String text) throws IOException {
        return Files.writeString(
                Files.createDirectories(root.resolve("etc/cni/net.d")).resolve(name), text);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "100-crio-bridge.conflist",
                "99-loopback.conf",
                "nerdctl-bridge.conflist",
                "zzz.json"
            })
    void doesNotBecomeTheDefaultBesideAnotherNetwork(String other) throws IOException {
        configuration(other, "{\"name\":\"other\"}");
        for (int i = 0; i < 2; i++) {
            CniSetup detail = installation.install(launcher);
            assertEquals("/etc/cni/net.d/" + other, detail.defaultFile());
            assertEquals(
                    List.of(other, Path.of(detail.file()).getFileName().toString()),
                    in("etc/cni/net.d"));
        }
        installation.remove();
        assertEquals(List.of(other), in("etc/cni/net.d"));
    }

    /// What release 0.3.0 wrote on a host without other plugins.
    private static final String EARLIER =
            """
            {
              "cniVersion" : "1.0.0",
              "name" : "warren",
              "plugins" : [ {
                "type" : "warren",
                "capabilities" : {
                  "ips" : true,
                  "aliases" : true
                }
              } ]
            }""";

    private static final String EDITED =
            EARLIER.replace("\"type\"", "\"warren.allow\": \"web\", \"type\"");

    @Test
    void anEarlierInstallationIsUpdatedInItsPlace() throws IOException {
        Path file = configuration("10-warren.conflist", EARLIER);
        program("usr/lib/cni/portmap");

        assertEquals(false, installation.install(launcher).edited());
        assertEquals(List.of("10-warren.conflist"), in("etc/cni/net.d"));
        assertTrue(Files.readString(file).contains("portmap"));
        installation.remove();
        assertEquals(List.of(), in("etc/cni/net.d"));
    }

    @ParameterizedTest
    @CsvSource({
        "zz-warren.conflist, zz-warren.conflist",
        "10-warren.conflist, zz-warren.conflist",
        "00-warren.conflist, 00-warren.conflist"
    })
    void anEditSurvivesEnablingAndDisabling(String name, String restored) throws IOException {
        for (String text : List.of(EDITED, EDITED + " {", EARLIER + "\n")) {
            Path file = configuration(name, text);
            assertEquals(true, installation.install(launcher).edited());
            assertEquals(List.of(name), in("etc/cni/net.d"));
            assertEquals(text, Files.readString(file));

            assertEquals("/etc/cni/net.d/" + name + ".disabled", installation.remove().file());
            installation.remove();
            assertEquals(List.of(name + ".disabled"), in("etc/cni/net.d"));

            installation.install(launcher);
            assertEquals(List.of(restored), in("etc/cni/net.d"));
            assertEquals(text, Files.readString(file.resolveSibling(restored)));
            Files.delete(file.resolveSibling(restored));
        }
    }

    @Test
    void aRenamedFileKeepsItsNameAndACopyIsLeftAlone() throws IOException {
        configuration("00-overlay.conflist", EARLIER);
        configuration(
                "db-warren.conflist", EDITED.replace("\"name\" : \"warren", "\"name\" : \"db"));
        installation.remove();
        assertEquals(
                List.of("00-overlay.conflist.disabled", "db-warren.conflist"), in("etc/cni/net.d"));
        installation.install(launcher);
        assertEquals(List.of("00-overlay.conflist", "db-warren.conflist"), in("etc/cni/net.d"));
    }

    @Test
    void settingAFileAsideKeepsAnOlderOne() throws IOException {
        Path older = configuration("zz-warren.conflist.disabled", "older");
        configuration("zz-warren.conflist", EDITED);
        installation.remove();
        assertEquals(EDITED, Files.readString(older));
        assertEquals(
                "older", Files.readString(older.resolveSibling("zz-warren.conflist.disabled.1")));
    }

    @Test
    void aMissingLauncherFailsBeforeAnyChange() {
        Path none = root.resolve("none");
        assertThrows(RefusedException.class, () -> installation.install(none));
        assertFalse(Files.exists(root.resolve("etc")));
    }
}
