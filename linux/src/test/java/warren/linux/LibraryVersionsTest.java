// SPDX-License-Identifier: Apache-2.0
package warren.linux;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.linux.testing.DebianRoot;
import warren.linux.testing.ForkedTests;
import warren.linux.testing.Programs;

/// Runs the tests of the bindings against the real libraries of each supported Debian release.
@Tag("root")
@EnabledIfSystemProperty(named = "os.arch", matches = "amd64")
@Tag("long")
final class LibraryVersionsTest {
    private static final String JAVA = System.getProperty("java.home") + "/bin/java";
    private static final String LIBRARIES = "lib/x86_64-linux-gnu/";

    @ParameterizedTest
    @CsvSource({
        "bookworm, libipsec-mb1, libIPSec_MB.so.1",
        "trixie, libipsec-mb2, libIPSec_MB.so.2"
    })
    void ipsecMb(String suite, String name, String library, @TempDir Path directory)
            throws Exception {
        String file = DebianRoot.of(suite, name).path("usr/" + LIBRARIES + library);
        passesWith(file, directory.resolve("libIPSec_MB.so.2"), "crypto.CipherBurstTest");
    }

    @Test
    void libcrypto11(@TempDir Path directory) throws Exception {
        String file = bullseye().path("usr/" + LIBRARIES + "libcrypto.so.1.1");
        passesWith(
                file,
                directory.resolve("libcrypto.so.4"),
                "crypto.ChaCha20Poly1305KeyTest",
                "curve.Curve25519Test");
    }

    @Test
    void libcrypto4(@TempDir Path directory) throws Exception {
        String output = Programs.run(List.of("../testing/systemtest/conda-program", "libcrypto-4"));
        passesWith(
                output.lines().toList().getLast(),
                directory.resolve("libcrypto.so.4"),
                "crypto.ChaCha20Poly1305KeyTest",
                "curve.Curve25519Test");
    }

    @Test
    void libcrypto3AndGlibcOfDebian13(@TempDir Path directory) throws Exception {
        String libraries = DebianRoot.of("trixie", "libssl3t64").path("usr/" + LIBRARIES);
        // This name is tried first, so the link hides the host's OpenSSL 4.
        Files.createSymbolicLink(
                directory.resolve("libcrypto.so.4"), Path.of(libraries, "libcrypto.so.3"));
        String map =
                ForkedTests.run(
                        javaOn(libraries, directory + ":" + libraries),
                        "libc.CallsTest",
                        "crypto.ChaCha20Poly1305KeyTest",
                        "curve.Curve25519Test");
        assertMapped(libraries + "/libcrypto.so.3", map);
    }

    @Test
    void glibcOfDebian11() throws Exception {
        String libraries = bullseye().path(LIBRARIES);
        String map = ForkedTests.run(javaOn(libraries, libraries), "libc.CallsTest", "WaitingTest");
        assertMapped(libraries + "/libc.so.6", map);
    }

    /// A symbol's version is the glibc release that introduced it.
    @Test
    void everyBoundSymbolExistsInGlibc228() throws Exception {
        DebianRoot root = bullseye();
        String exported =
                Programs.run(
                        List.of(
                                root.path("wrap/nm"),
                                "--portability",
                                "--dynamic",
                                "--defined-only",
                                "--with-symbol-versions",
                                root.path(LIBRARIES + "libc.so.6"),
                                root.path(LIBRARIES + "libdl.so.2")));
        Set<String> missing = boundSymbols();
        assertTrue(missing.containsAll(List.of("dlopen", "sendmmsg")), missing.toString());
        Pattern.compile("(?m)^(\\w+)@+GLIBC_2\\.(\\d+)")
                .matcher(exported)
                .results()
                .filter(symbol -> Integer.parseInt(symbol.group(2)) <= 28)
                .forEach(symbol -> missing.remove(symbol.group(1)));
        assertEquals(Set.of(), missing);
    }

    private static Set<String> boundSymbols() throws IOException {
        Pattern binding = Pattern.compile("(?:SystemCall|CFunction)\\.of\\(\\s*\"(\\w+)\"");
        Set<String> symbols = new TreeSet<>();
        try (var files = Files.list(Path.of("src/main/java/warren/linux/libc"))) {
            for (Path file : files.toList()) {
                binding.matcher(Files.readString(file))
                        .results()
                        .forEach(found -> symbols.add(found.group(1)));
            }
        }
        return symbols;
    }

    private static DebianRoot bullseye() throws Exception {
        return DebianRoot.of("bullseye", "libssl1.1", "binutils");
    }

    /// @param link has the name that is tried first, so that it hides the host's library
    private static void passesWith(String library, Path link, String... tests) throws Exception {
        Files.createSymbolicLink(link, Path.of(library));
        assertMapped(
                library,
                ForkedTests.run(
                        List.of("env", "LD_LIBRARY_PATH=" + link.getParent(), JAVA), tests));
    }

    private static List<String> javaOn(String libraries, String searchPath) throws Exception {
        List<String> java =
                List.of(libraries + "/ld-linux-x86-64.so.2", "--library-path", searchPath, JAVA);
        List<String> probe = new ArrayList<>(java);
        probe.add("-version");
        assumeFalse(
                Programs.attempt(probe).output().contains("GLIBC_"),
                "this JDK was built for a newer glibc");
        return java;
    }

    private static void assertMapped(String library, String map) throws IOException {
        assertTrue(
                map.contains(Path.of(library).toRealPath().toString()),
                library + " was not loaded");
    }
}
