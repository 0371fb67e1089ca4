// SPDX-License-Identifier: Apache-2.0
package warren.agent.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.io.IOException;
import java.time.Duration;
import warren.control.Durations;
import warren.control.text.NameText;
import warren.control.text.RuleText;
import warren.control.text.TokenText;
import warren.control.text.UserText;

/// Any bytes are accepted, or refused in one printable line of bounded length.
final class UserInputFuzzTest {
    @FuzzTest
    void userInput(byte[] data) {
        String text = UserText.decode(data);
        assertTrue(TokenText.clean(text).length() <= text.length());
        assertTrue(text.isEmpty() || NameText.spellings(text).getFirst().equals(text));
        checkDuration(text);
        assertTrue(String.valueOf(RuleText.wildcardWarning(text)).matches("[ -~]{1,200}"));
        try {
            var _ = ConfigFile.parse("f", text.lines().toList());
        } catch (IOException e) {
            String message = String.valueOf(e.getMessage());
            assertTrue(message.startsWith("f: invalid settings: ") && message.length() < 8192);
            assertFalse(message.chars().anyMatch(Character::isISOControl));
        }
    }

    private static void checkDuration(String text) {
        Duration parsed;
        try {
            parsed = Durations.parse(text);
        } catch (IllegalArgumentException e) {
            assertTrue(String.valueOf(e.getMessage()).startsWith("expected "));
            return;
        }
        assertTrue(parsed.isPositive() && parsed.compareTo(Durations.MAX) <= 0);
        assertEquals(parsed, Durations.parse(parsed.toSeconds() + "s"));
    }
}
