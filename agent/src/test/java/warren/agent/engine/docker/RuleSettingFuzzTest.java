// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.io.ByteArrayInputStream;
import java.util.Map;
import tools.jackson.databind.json.JsonMapper;

final class RuleSettingFuzzTest {
    /// [DockerFields] must pass on every label that affects the rule.
    @FuzzTest
    void label(byte[] label) {
        String[] parts = new String(label, UTF_8).split("=", 2);
        if (parts[0].length() > 1000) { // an inspection with a huge key fails
            return;
        }
        Map<String, String> labels = Map.of(parts[0], parts[parts.length - 1]);
        byte[] json = JsonMapper.shared().writeValueAsBytes(Map.of("Labels", labels));
        assertEquals(
                RuleSetting.ofLabels(JsonMapper.shared().valueToTree(labels)),
                RuleSetting.ofLabels(
                        DockerFields.read("/containers", new ByteArrayInputStream(json))
                                .path("Labels")));
    }

    @FuzzTest
    void keptRules(byte[] file) {
        try {
            KeptRules.parse(file)
                    .values()
                    .forEach(it -> it.values().forEach(rule -> assertNotNull(rule.entries())));
        } catch (IllegalArgumentException e) {
            assertNotNull(e.getMessage());
        }
    }
}
