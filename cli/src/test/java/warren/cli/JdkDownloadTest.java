// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// `need_jdk` on a distribution without a JDK 25, against a server on loopback.
final class JdkDownloadTest {
    private static final String PIN_FIXTURE =
            """
            tar -czf archive fixture
            read -r sum _ < <(sha256sum archive)
            jdk_sha256=([x64]=$sum [aarch64]=$sum) jdk_version=25.0.1+8
            """;

    @TempDir Path directory;
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private volatile String fault = "none";
    private SetupShell shell;
    private HttpServer server;
    private String setup;

    @BeforeEach
    void start() throws Exception {
        server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0, "/", this::redirect);
        server.createContext("/asset", this::serve);
        server.start();
        setup = PIN_FIXTURE + "jdk_mirror=http://127.0.0.1:" + server.getAddress().getPort() + "\n";
        shell = new SetupShell(directory);
        assumeTrue(
                shell.succeed("has curl || has wget; echo $?").equals("0"), "needs curl or wget");
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private void redirect(HttpExchange exchange) throws IOException {
        try (exchange) {
            requests.add(exchange.getRequestURI().getRawPath());
            exchange.getResponseHeaders().add("Location", "/asset");
            exchange.sendResponseHeaders(fault.equals("missing") ? 404 : 302, -1);
        }
    }

    private void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            byte[] archive = Files.readAllBytes(directory.resolve("archive"));
            if (fault.equals("altered")) {
                archive[4] ^= 1; // gzip's timestamp: only the checksum can notice
            }
            int length = fault.startsWith("truncated") ? archive.length / 2 : archive.length;
            exchange.sendResponseHeaders(
                    200, fault.equals("truncated file") ? length : archive.length);
            exchange.getResponseBody().write(archive, 0, length);
            exchange.getResponseBody().flush();
        }
    }

    @ParameterizedTest
    @CsvSource({"x86_64, x64", "aarch64, aarch64"})
    void concurrentRunsDownloadOnce(String machine, String architecture) throws Exception {
        shell.script("bin/uname", "echo " + machine);
        String output = shell.succeed(setup + "need_jdk & need_jdk; wait $! && echo $JAVA_HOME");
        assertTrue(output.endsWith("/cache/jdk-25.0.1_8"), output);
        String file = "OpenJDK25U-jdk_" + architecture + "_linux_hotspot_25.0.1_8.tar.gz";
        assertEquals(List.of("/jdk-25.0.1%2B8/" + file), requests);
    }

    @Test
    void theLaunchersSearchFindsAnOrdinaryUsersDownload() throws Exception {
        shell.succeed(setup + "unset WARREN_JDK_CACHE; is_root() { false; }; need_jdk");
        String found = shell.succeed("require_jdk java; echo ${jdk_home#$HOME}");
        assertEquals("/.cache/warren/jdk-25.0.1_8", found);
    }

    @ParameterizedTest
    @CsvSource({
        "altered, wrong checksum",
        "truncated file, wrong checksum",
        "truncated transfer, could not download",
        "missing, could not download"
    })
    void aBadDownloadLeavesNothingAndTheNextRunRecovers(String kind, String message)
            throws Exception {
        fault = kind;
        shell.assertFails(setup + "need_jdk", message);
        assertEquals("cache", shell.succeed("find cache"));
        fault = "none";
        shell.succeed(setup + "need_jdk");
    }

    @ParameterizedTest
    @CsvSource({
        "25.0.5.1, Eclipse Adoptium, 0, installed",
        "25.0.10, Eclipse Adoptium, 0, installed",
        "25.0.5, Eclipse Adoptium, 0, jdk-25.0.5.1_2",
        "25, Eclipse Adoptium, 0, jdk-25.0.5.1_2",
        "25.0.6-ea, Eclipse Adoptium, 0, jdk-25.0.5.1_2",
        "25.0.10, Debian, 0, jdk-25.0.5.1_2",
        "25.0.3, Eclipse Adoptium, 1, installed"
    })
    void aReleaseBundlesATemurinAtLeastAsNewAsThePin(
            String version, String vendor, int allowOld, String bundled) throws Exception {
        String output =
                shell.succeed(
                        "WARREN_ALLOW_OLD_JDK="
                                + allowOld
                                + "\n"
                                + selectForRelease(version, vendor));
        assertTrue(output.endsWith("/" + bundled), output);
    }

    @Test
    void aReleaseDoesNotFallBackToAnOldJdk() throws Exception {
        fault = "missing";
        shell.assertFails(
                selectForRelease("25.0.4", "Eclipse Adoptium"),
                "has Java 25.0.4, but a release needs the security fixes of 25.0.5.1");
    }

    private String selectForRelease(String installedVersion, String vendor) {
        return setup
                + """
                . "$PACKAGING/../scripts/package.sh"
                jdk_version=25.0.5.1+2 WARREN_JAVA_HOME=$PWD/installed
                cp -r fixture installed
                echo 'JAVA_VERSION="%s"' >installed/release
                echo 'IMPLEMENTOR="%s"' >>installed/release
                use_portable_jdk && need_jdk && echo "$JAVA_HOME"
                """
                        .formatted(installedVersion, vendor);
    }

    @ParameterizedTest
    @CsvSource({"25.0.1_8, 25.0.5_7", "25.0.5_7, 25.0.5.1_2", "25.0.9_7, 25.0.10_2"})
    void theNewestDownloadIsUsed(String older, String newer) throws Exception {
        String script =
                """
                mkdir -p cache
                for version in %s %s; do cp -r fixture cache/jdk-$version; done
                require_jdk java; echo ${jdk_home##*/jdk-}
                """;
        assertEquals(newer, shell.succeed(script.formatted(older, newer)));
    }

    @Test
    void fallsBackToWget() throws Exception {
        assumeTrue(Files.exists(directory.resolve("bin/wget")), "needs wget");
        shell.succeed(setup + "rm -f bin/curl; need_jdk");
        assertEquals(1, requests.size());
    }

    @Test
    void discardsAJdkThatDoesNotRun() throws Exception {
        shell.script("fixture/bin/java", "exit 127");
        shell.assertFails(setup + "need_jdk", "does not run here");
        assertEquals("cache", shell.succeed("find cache"));
    }

    @Test
    void namesAnUnsupportedArchitecture() throws Exception {
        shell.script("bin/uname", "echo armv7l");
        shell.assertFails(setup + "need_jdk", "pinned for armv7l");
        assertEquals(List.of(), requests);
    }
}
