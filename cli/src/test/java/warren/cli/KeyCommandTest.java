// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import warren.control.KeyStatus;

final class KeyCommandTest extends FakeAgentFixture {

    @Test
    void rotateSucceedsOnlyOnceTheKeyHasChanged() throws Exception {
        String waiting = new KeyStatus("old", 5, null, true, "upgrade b").jsonText();
        agent.answer("/v1/key/rotate", 200, waiting);
        agent.answer("/v1/key", 200, waiting);
        assertEquals(waiting + "\n", run(Exit.DONE, "key rotate --timeout 0 --json"));
        assertTrue(
                run(Exit.FAILED, "key rotate --timeout 1")
                        .contains("5 s, rotation waits: upgrade b"));

        agent.answer("/v1/key", 200, new KeyStatus("new", 0, 29 * 86_400L, false, null).jsonText());
        assertEquals(
                "public key  new\nkey age     0 s, rotates in 29 d\n",
                run(Exit.DONE, "key rotate"));
    }
}
