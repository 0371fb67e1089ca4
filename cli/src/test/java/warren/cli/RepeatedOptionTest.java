// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

final class RepeatedOptionTest extends FakeAgentFixture {
    @Test
    void aSecondReachAddsNoDevice() {
        run(Exit.USAGE, "device add laptop --reach a --reach b");
        assertTrue(err.toString(UTF_8).contains("--reach may be given only once"));
        assertEquals(List.of(), agent.requests());
    }

    @Test
    void everyCommandRefusesASecondValueUnlessItsHelpAllowsIt() {
        for (Subcommand command : Commands.COMMANDS) {
            for (Option option : command.options()) {
                String name = option.name();
                assertEquals(option.help().contains("repeatable"), option.repeatable(), name);
                if (option.value() != null && !option.repeatable()) {
                    assertRefused(command, name, List.of(name, "1", name + "=2"));
                    assertRefused(command, name, List.of(name + "=", name, "1"));
                }
            }
        }
    }

    private static void assertRefused(Subcommand command, String name, List<String> words) {
        assertEquals(
                name + " may be given only once",
                assertThrows(UsageException.class, () -> Arguments.parse(command, words))
                        .getMessage());
    }

    @Test
    void repeatableOptionsKeepEveryValueAndSwitchesMayRepeat() throws UsageException {
        Arguments parsed =
                Arguments.parse(
                        InitCommand.COMMAND,
                        List.of("--endpoint", "a", "--json", "--endpoint=b", "--json"));
        assertEquals(List.of("a", "b"), parsed.values(Option.ENDPOINT));
        assertTrue(parsed.has(Option.JSON));
    }
}
