// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The mirrors that `testing/systemtest/machine.sh` gives to mmdebstrap. Without one, mmdebstrap
/// adds the security suite.
final class DebianSourcesTest {
    private static final String CURRENT = "http://deb.debian.org/debian";
    private static final String ARCHIVE = "http://archive.debian.org/debian";

    private SetupShell shell;

    @BeforeEach
    void createMocks(@TempDir Path directory) throws IOException {
        shell = new SetupShell(directory);
        Files.copy(Path.of("../testing/systemtest/machine.sh"), directory.resolve("machine.sh"));
        shell.mock("apt-config", "");
        // Like the real program, it leaves its target behind, and refuses one that it has used.
        shell.mock("mmdebstrap", "mkdir tree && case $* in *$SERVED) ;; *) exit 1 ;; esac");
    }

    @Test
    void aSupportedSuiteUsesTheDefaultSources() throws Exception {
        shell.succeed(unpack("trixie", ""));
        assertEquals(List.of(""), mirrors());
    }

    @Test
    void debian11OmitsTheSecuritySuite() throws Exception {
        shell.succeed(unpack("bullseye", ""));
        assertEquals(List.of(CURRENT), mirrors());
    }

    @Test
    void debian11FallsBackToTheArchive() throws Exception {
        shell.succeed(unpack("bullseye", "SERVED=" + ARCHIVE));
        assertEquals(List.of(CURRENT, ARCHIVE), mirrors());
    }

    @Test
    void aChosenMirrorHasNoFallback() throws Exception {
        shell.assertFails(
                unpack("bullseye", "WARREN_DEBIAN_MIRROR=file:///mirror SERVED=" + ARCHIVE),
                "mmdebstrap failed for Debian bullseye; see log");
        assertEquals(List.of("file:///mirror"), mirrors());
    }

    private static String unpack(String suite, String variables) {
        return """
               set -e
               . ./machine.sh
               install_packages() { true; }
               %s run_mmdebstrap %s tree log --variant=extract
               """
                .formatted(variables, suite);
    }

    private List<String> mirrors() throws IOException {
        return shell.calls("mmdebstrap").stream()
                .map(it -> it.replaceFirst(".* tree ?", ""))
                .toList();
    }
}
