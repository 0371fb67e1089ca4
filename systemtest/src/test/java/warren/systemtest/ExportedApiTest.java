// SPDX-License-Identifier: Apache-2.0
package warren.systemtest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// `systemtest/wire-samples` creates the list.
final class ExportedApiTest {
    @Test
    void everyPublicMemberOfTheLastReleaseStillExists() throws Exception {
        Map<String, Set<String>> current =
                ExportedApi.of(Path.of(Dist.launcher()).getParent().resolveSibling("lib"));
        List<String> missing = new ArrayList<>();
        String type = "";
        for (String line :
                Files.readAllLines(Path.of("src/test/resources/wire/3e15212/exports.txt"))) {
            if (!line.startsWith(" ")) {
                type = line;
                if (!current.containsKey(type)) {
                    missing.add(type);
                }
            } else if (!current.getOrDefault(type, Set.of()).contains(line.strip())) {
                missing.add(type + ":" + line);
            }
        }
        assertFalse(type.isEmpty(), "the list is empty");
        assertEquals("", String.join("\n", missing));
    }
}
