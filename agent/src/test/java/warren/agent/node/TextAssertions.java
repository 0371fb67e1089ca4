// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.function.Executable;
import warren.control.RefusedException;

/// Assertions about the words of a report or a refusal.
final class TextAssertions {
    private TextAssertions() {}

    static void assertContains(String words, Object text) {
        assertTrue(text.toString().contains(words), text::toString);
    }

    static void assertRefused(String words, Executable action) {
        assertContains(words, assertThrows(RefusedException.class, action).problem().line());
    }
}
