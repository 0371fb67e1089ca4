// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.stable;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import warren.agent.base.store.RuntimeBackup;
import warren.agent.base.store.StateDirectory;
import warren.agent.machine.firewall.AddressTranslator;
import warren.agent.machine.firewall.StableRules;
import warren.linux.namespace.NamespaceId;
import warren.net.IpAddress;

final class StableFileFuzzTest {
    /// Later releases must read this file, which survives an upgrade.
    private static final String VALID =
            """
        [{"device":4,"inode":7,"paths":["/run/netns/proxy"],
          "names":{"app":{"address":"247.1.2.3","replicas":["10.100.1.2"]}}}]""";

    private static final List<StableFile.Entry> ENTRIES =
            List.of(
                    new StableFile.Entry(
                            List.of(Path.of("/run/netns/proxy")),
                            new AddressTranslator.Namespace(new NamespaceId(4, 7), 0),
                            Map.of(
                                    "app",
                                    new StableFile.Rule(
                                            IpAddress.parse("247.1.2.3"),
                                            List.of(IpAddress.parse("10.100.1.2"))))));

    /// Each two bytes of the input replace one byte of a valid file.
    @FuzzTest
    void edited(byte[] edits) {
        byte[] file = VALID.getBytes(UTF_8);
        for (int i = 0; i + 1 < edits.length; i += 2) {
            file[(edits[i] & 0xff) % file.length] = edits[i + 1];
        }
        List<StableFile.Entry> parsed;
        try {
            parsed = StableFile.parse(file);
        } catch (IllegalArgumentException _) {
            return;
        }
        assertEquals(parsed, StableFile.parse(StableFile.encode(parsed)));
        assertTrue(
                parsed.stream()
                        .flatMap(it -> it.names().values().stream())
                        .map(StableFile.Rule::address)
                        .allMatch(StableRules.RANGE::contains));
    }

    @Test
    void everySingleEditIsRefusedOrSurvivesSaving() {
        assertEquals(ENTRIES, StableFile.parse(VALID.getBytes(UTF_8)));
        for (int at = 0; at < VALID.length(); at++) {
            for (int value = 0; value < 256; value++) {
                edited(new byte[] {(byte) at, (byte) value});
            }
        }
    }

    @Test
    void aFailedWriteIsRepeated(@TempDir Path run) throws IOException {
        StateDirectory directory = RuntimeBackup.in(run).directory();
        var file = new StableFile(directory);
        file.set(
                List.of(
                        new StableFile.Entry(
                                List.of(run),
                                new AddressTranslator.Namespace(new NamespaceId(1, 1), 0),
                                Map.of())));
        file.flush(0);
        Path saved;
        try (Stream<Path> all = Files.walk(run)) {
            saved =
                    all.filter(it -> it.endsWith("stable-addresses.json"))
                            .findFirst()
                            .orElseThrow();
        }
        Files.delete(saved);
        Path obstacle = Files.createDirectories(saved.resolve("obstacle"));
        file.set(ENTRIES);
        file.flush(0);
        Files.delete(obstacle);
        Files.delete(saved);
        file.flush(TimeUnit.MINUTES.toNanos(1));
        assertEquals(ENTRIES, new StableFile(directory).entries());
    }
}
