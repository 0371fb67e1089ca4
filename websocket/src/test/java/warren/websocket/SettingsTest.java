// SPDX-License-Identifier: Apache-2.0
package warren.websocket;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.WebSocketUrl;

final class SettingsTest {
    @Test
    void onlyRootReadsTheSecrets(@TempDir Path parent) throws IOException {
        Path directory = parent.resolve("websocket");
        ProcessSettings settings =
                new ProcessSettings(
                        1,
                        2,
                        new ProbePorts(7, 8, 9),
                        new ProcessSettings.Server(
                                Endpoint.of(IpAddress.parse("::"), 443), 3, true, "hunter2\nkey\n"),
                        Map.of(
                                -4L,
                                List.of(
                                        WebSocketUrl.parse("wss://a#" + "ab".repeat(32)),
                                        WebSocketUrl.parse("wss://b/c"))),
                        new ProxySettings("u:hunter2\\ é@p:1", "a, b"),
                        new UUID(5, 6));
        settings.save(directory);
        assertEquals(settings, ProcessSettings.load(directory));
        // The process must read the file as another user, so the directory keeps others out.
        assertEquals(
                "rw-r--r--",
                PosixFilePermissions.toString(
                        Files.getPosixFilePermissions(directory.resolve(ProcessSettings.FILE))));
        assertEquals(
                "rwx------",
                PosixFilePermissions.toString(Files.getPosixFilePermissions(directory)));
        assertFalse((settings + " " + settings.proxies() + settings.server()).contains("hunter2"));
    }

    @Test
    void aKeyMustBelongToTheCertificate() {
        String one = SelfSigned.generate(List.of("a"));
        String other = SelfSigned.generate(List.of("a"));
        String mixed = one.substring(0, one.indexOf("-----BEGIN PRIVATE")) + other;
        assertTrue(
                assertThrows(IOException.class, () -> ServerCertificate.parse(mixed))
                        .getMessage()
                        .contains("does not belong"));
    }
}
