// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.control.Message;
import warren.control.NetworkRule;
import warren.control.Promotion;

final class PromoteCommandTest extends FakeAgentFixture {
    @ParameterizedTest
    @CsvSource({"db.test, true", "standby, false"})
    void aProjectsRuleThatDoesNotFollowTheNameIsAWarning(String otherRule, boolean warns) {
        agent.answer(
                "/v1/promote",
                200,
                new Promotion(
                                "standby",
                                true,
                                List.of("db", "standby"),
                                List.of(),
                                List.of(),
                                List.of(),
                                true)
                        .jsonText());
        agent.answer(
                "/v1/access",
                200,
                Message.jsonText(
                        List.of(
                                new NetworkRule("db.prod", "back", "api", 1),
                                new NetworkRule(otherRule, "back", "api", 1))));

        run(Exit.DONE, "promote standby --project prod");

        assertEquals(
                warns
                        ? "problem: the rule `api` for db.prod applies only to that Compose service. Unless standby belongs to it, run `warren access set standby RULE --network back`, and name each client with its project, as in web.prod\n"
                        : "",
                err.toString(UTF_8));
    }
}
