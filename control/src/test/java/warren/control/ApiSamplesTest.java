// SPDX-License-Identifier: Apache-2.0
package warren.control;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Reads the JSON that earlier releases wrote. `systemtest/wire-samples` creates the samples.
final class ApiSamplesTest {
    @ParameterizedTest
    @ValueSource(strings = "82335dca")
    void everyFieldIsReadAndWrittenBack(String release) throws Exception {
        List<String> lines =
                Files.readAllLines(Path.of("src/test/resources/wire", release, "api.tsv"));
        assertFalse(lines.isEmpty());
        for (String line : lines) {
            String[] columns = line.split("\t", 2);
            Message message =
                    Message.read(
                            Class.forName("warren.control." + columns[0]).asSubclass(Message.class),
                            columns[1].getBytes(UTF_8));
            assertContains(
                    JsonMapper.shared().readTree(columns[1]),
                    JsonMapper.shared().readTree(message.json()),
                    columns[0]);
        }
    }

    private static void assertContains(JsonNode expected, JsonNode actual, String path) {
        if (expected.isObject()) {
            expected.propertyNames()
                    .forEach(
                            name ->
                                    assertContains(
                                            expected.get(name),
                                            actual.path(name),
                                            path + "." + name));
        } else if (expected.isArray()) {
            assertEquals(expected.size(), actual.size(), path);
            for (int i = 0; i < expected.size(); i++) {
                assertContains(expected.get(i), actual.path(i), path);
            }
        } else {
            assertEquals(expected, actual, path);
        }
    }
}
