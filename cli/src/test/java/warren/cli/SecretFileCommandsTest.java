// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import warren.control.Membership;
import warren.control.Outcome;
import warren.control.SecretFileStatus;
import warren.control.SecretStatus;

/// How the commands set and show the lifetime of a secret file.
final class SecretFileCommandsTest extends FakeAgentFixture {
    @ParameterizedTest
    @CsvSource({
        "--json, \"neverRotate\":false, admits nodes for 60 min",
        "--rotate-after 8h, \"rotateAfterSeconds\":28800, admits nodes for 8 h",
        "--rotate-after never, \"neverRotate\":true, until you run `warren secret rotate`"
    })
    void initAnnouncesTheLifetime(String options, String field, String note) {
        var member = new Membership("c", "n", "a", "i", "x");
        agent.answer("/v1/init/secret/expiring", 200, Outcome.changed(member).jsonText());
        run(Exit.DONE, "init --secret-file - " + options);
        assertTrue(agent.requests().getFirst().contains(field), agent.requests()::toString);
        assertTrue(err.toString(UTF_8).contains(note), err::toString);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"1h", "0s --secret-file -", "366d --secret-file -", "soon --secret-file -"})
    void aBadLifetimeIsAUsageError(String rest) {
        run(Exit.USAGE, "init --rotate-after " + rest);
        assertEquals(List.of(), agent.requests());
    }

    @Test
    void secretStatusShowsTheTimeLeft() {
        agent.answer("/v1/secret", 200, new SecretStatus(1, 1, List.of(), List.of()).jsonText());
        agent.answer("/v1/secret/file", 200, new SecretFileStatus(true, 600L).jsonText());
        assertTrue(run(Exit.DONE, "secret status").contains("admits nodes for another 10 min"));
    }
}
