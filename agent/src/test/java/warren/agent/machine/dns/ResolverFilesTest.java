// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.dns;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import warren.net.IpAddress;

class ResolverFilesTest {
    @TempDir Path directory;

    private ResolverFiles with(String content) throws IOException {
        String file = Files.writeString(directory.resolve("file"), content).toString();
        return new ResolverFiles(file, file);
    }

    @Test
    void readsAliasesAndSkipsCommentsAndInvalidLines() throws IOException {
        ResolverFiles files = with("fd00::1 db\nnonsense db\n 10.0.0.1\tfirst DB # web\r\n");

        assertEquals(IpAddress.parse("10.0.0.1"), files.lookUp("db"));
        assertNull(files.lookUp("web"));
        assertNull(files.lookUp("10.0.0.1"));
        assertEquals(List.of(), ResolverFiles.UNKNOWN.servers());
    }

    @Test
    void findsTheLastLineAfterAnyGarbage() throws IOException {
        Random random = new Random(Long.getLong("warren.seed", 1));
        List<String> parts =
                List.of(
                        "\n",
                        " ",
                        "#",
                        "::",
                        "%",
                        "1.",
                        "9",
                        "[",
                        "]",
                        "\0",
                        "é",
                        " db",
                        "\nnameserver ");
        for (int i = 0; i < 500; i++) {
            String garbage =
                    random.ints(30, 0, parts.size())
                            .mapToObj(parts::get)
                            .collect(Collectors.joining());
            ResolverFiles files = with(garbage + "\n10.0.0.1 db\nnameserver 10.0.0.2");

            assertTrue(files.lookUp("db").isV4(), garbage);
            assertEquals(IpAddress.parse("10.0.0.2"), files.servers().getLast(), garbage);
        }
    }
}
