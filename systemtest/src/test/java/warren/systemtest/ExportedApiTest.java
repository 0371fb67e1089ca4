// SPDX-License-Identifier: Apache-2.0
package warren.systemtest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Compares the exported packages with the lists that `systemtest/wire-samples` wrote.
final class ExportedApiTest {
    /// Has a line `TYPE` for each type, and `TYPE: MEMBER` for each member.
    private static final Set<String> current = new TreeSet<>();

    @BeforeAll
    static void listCurrentApi() throws IOException, ClassNotFoundException {
        var api = ExportedApi.of(Path.of(Dist.launcher()).getParent().resolveSibling("lib"));
        current.addAll(api.keySet());
        api.forEach((type, members) -> members.forEach(it -> current.add(type + ": " + it)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"3e15212", "110ed4d3", "44c7da73", "542508b9"})
    void everyPublicMemberStillExists(String release) throws IOException {
        assertEquals(
                "", missing(release, member -> !member.contains(": " + ExportedApi.COMPONENTS)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"110ed4d3", "44c7da73", "542508b9"})
    void recordsKeepTheirComponents(String release) throws IOException {
        assertEquals(
                "",
                missing(release, member -> member.contains(": " + ExportedApi.COMPONENTS)),
                "changing these components breaks record patterns; add a new type instead");
    }

    /// Whatever a release exports can never be removed again.
    @Test
    void nothingIsExportedByAccident() throws IOException {
        Set<String> added = new TreeSet<>(current);
        added.removeAll(released("542508b9"));
        assertEquals(
                Files.readString(Path.of("src/test/resources/exports-added.txt")).strip(),
                String.join("\n", added),
                "put new code into a package with a qualified export, or list it in exports-added.txt");
    }

    /// The release's selected types and members that the current build lacks, one per line.
    private static String missing(String release, Predicate<String> selected) throws IOException {
        List<String> compared = released(release).stream().filter(selected).toList();
        assertNotEquals(List.of(), compared, "the list has no such members");
        return String.join("\n", compared.stream().filter(it -> !current.contains(it)).toList());
    }

    private static Set<String> released(String release) throws IOException {
        Set<String> all = new TreeSet<>();
        String type = "";
        for (String line :
                Files.readAllLines(Path.of("src/test/resources/wire", release, "exports.txt"))) {
            boolean member = line.startsWith(" ");
            type = member ? type : line;
            all.add(member ? type + ":" + line : type);
        }
        return all;
    }
}
