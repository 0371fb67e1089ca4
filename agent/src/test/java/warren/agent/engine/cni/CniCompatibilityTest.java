// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.cni;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.json.JsonMapper;
import warren.control.RefusedException;

/// Installation on systems with old reference plugins, or without Perl.
final class CniCompatibilityTest {
    @TempDir Path root;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    0.4.0 | {"supportedVersions":["0.3.1","0.4.0"]}
                    1.0.0 | {"supportedVersions":["0.4.0","1.0.0","1.1.0"]}
                    1.0.0 | not JSON
                    """)
    void configuresAVersionThatChainedPluginsSupport(String version, String reply)
            throws IOException {
        script(
                "usr/lib/cni/portmap",
                "#!/bin/sh\n[ $CNI_COMMAND = VERSION ] && echo '" + reply + "'");
        new CniInstallation(root)
                .install(script("cni", Files.readString(Path.of("../packaging/cni"))));
        Path file = root.resolve("etc/cni/net.d/zz-warren.conflist");
        assertEquals(version, JsonMapper.shared().readTree(file).path("cniVersion").stringValue());
    }

    @Test
    void refusesWithoutTheInterpreter() throws IOException {
        Path plugin = script("cni", "#!" + root.resolve("missing") + "\n");
        RefusedException refusal =
                assertThrows(
                        RefusedException.class, () -> new CniInstallation(root).install(plugin));
        assertTrue(refusal.toString().contains("Perl"), refusal::toString);
        assertFalse(Files.exists(root.resolve("opt")));
    }

    private Path script(String path, String text) throws IOException {
        Path file = root.resolve(path);
        Files.createDirectories(file.getParent());
        assertTrue(Files.writeString(file, text).toFile().setExecutable(true));
        return file;
    }
}
