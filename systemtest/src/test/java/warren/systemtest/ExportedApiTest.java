// SPDX-License-Identifier: Apache-2.0
package warren.systemtest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Compares the exported packages with the lists that `systemtest/wire-samples` wrote.
final class ExportedApiTest {
    private static Map<String, Set<String>> current;

    @BeforeAll
    static void listCurrentApi() throws IOException, ClassNotFoundException {
        current = ExportedApi.of(Path.of(Dist.launcher()).getParent().resolveSibling("lib"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"3e15212", "110ed4d3", "44c7da73"})
    void everyPublicMemberStillExists(String release) throws IOException {
        assertEquals("", missing(release, member -> !member.startsWith(ExportedApi.COMPONENTS)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"110ed4d3", "44c7da73"})
    void recordsKeepTheirComponents(String release) throws IOException {
        assertEquals(
                "",
                missing(release, member -> member.startsWith(ExportedApi.COMPONENTS)),
                "changing these components breaks record patterns; add a new type instead");
    }

    /// The release's types and selected members that the current build lacks, one per line.
    private static String missing(String release, Predicate<String> selected) throws IOException {
        List<String> lines =
                Files.readAllLines(Path.of("src/test/resources/wire", release, "exports.txt"));
        List<String> missing = new ArrayList<>();
        String type = "";
        int compared = 0;
        for (String line : lines) {
            if (!line.startsWith(" ")) {
                type = line;
                if (!current.containsKey(type)) {
                    missing.add(type);
                }
            } else if (selected.test(line.strip())) {
                compared++;
                if (!current.getOrDefault(type, Set.of()).contains(line.strip())) {
                    missing.add(type + ":" + line);
                }
            }
        }
        assertNotEquals(0, compared, "the list has no such members");
        return String.join("\n", missing);
    }
}
