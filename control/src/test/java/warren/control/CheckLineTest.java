// SPDX-License-Identifier: Apache-2.0
package warren.control;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class CheckLineTest {
    /// Text from another node ends up on the operator's terminal.
    @Test
    void textOfOtherNodesIsHarmlessToATerminal() throws MalformedJsonException {
        String json =
                """
                {"node":"b\\u001b[2J","about":"x\\r","state":"odd","text":"a\\nb\\u202ec%s"}"""
                        .formatted("z".repeat(5000));
        CheckLine step = Message.read(CheckLine.class, json.getBytes(UTF_8));
        assertEquals("b?[2J", step.node());
        assertEquals("x?", step.about());
        assertEquals(CheckLine.State.UNKNOWN, step.state());
        assertEquals("a?b?cz", step.text().substring(0, 6));
        assertEquals(2000, step.text().length());
    }
}
