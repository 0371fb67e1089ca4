// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import warren.agent.machine.container.AccessRule;

final class AccessFuzzTest {
    @FuzzTest
    void rule(byte[] text) {
        AccessRule rule;
        try {
            rule = AccessRule.parse(new String(text, UTF_8));
        } catch (IllegalArgumentException e) {
            assertTrue(e.getMessage().contains("access rule"), e.getMessage());
            return;
        }
        assertEquals(rule, AccessRule.parse(rule.toString()));
    }

    @FuzzTest
    void message(byte[] datagram) {
        GrantMessage message = GrantMessage.parse(datagram);
        if (message != null) {
            assertEquals(message, GrantMessage.parse(message.encode()));
        }
        AdmissionMessage admission = AdmissionMessage.parse(datagram);
        if (admission != null) {
            assertEquals(admission, AdmissionMessage.parse(admission.encode()));
        }
    }
}
