// SPDX-License-Identifier: Apache-2.0
package warren.agent.config;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.io.IOException;
import warren.control.text.NameText;
import warren.control.text.TokenText;
import warren.control.text.UserText;

/// Any bytes are accepted, or refused in one printable line of bounded length.
final class UserInputFuzzTest {
    @FuzzTest
    void userInput(byte[] data) {
        String text = UserText.decode(data);
        assertTrue(TokenText.clean(text).length() <= text.length());
        assertTrue(text.isEmpty() || NameText.spellings(text).getFirst().equals(text));
        try {
            var _ = ConfigFile.parse("f", text.lines().toList());
        } catch (IOException e) {
            String message = String.valueOf(e.getMessage());
            assertTrue(message.startsWith("f: invalid settings: ") && message.length() < 8192);
            assertFalse(message.chars().anyMatch(Character::isISOControl));
        }
    }
}
