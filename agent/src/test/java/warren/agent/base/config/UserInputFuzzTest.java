// SPDX-License-Identifier: Apache-2.0
package warren.agent.base.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import warren.agent.machine.configcheck.ConfigCheck;
import warren.agent.machine.configcheck.PortTable;
import warren.control.Durations;
import warren.control.text.NameText;
import warren.control.text.RuleText;
import warren.control.text.TokenText;
import warren.control.text.UserText;

/// Any bytes are accepted, or refused in one printable line of bounded length.
final class UserInputFuzzTest {
    @FuzzTest
    void userInput(byte[] data) throws IOException {
        String text = UserText.decode(data);
        assertTrue(TokenText.clean(text).length() <= text.length());
        assertTrue(text.isEmpty() || NameText.spellings(text).getFirst().equals(text));
        checkDuration(text);
        checkAgreesWithTheAgent(text.lines().limit(1000).toList());
        assertTrue(String.valueOf(RuleText.wildcardWarning(text)).matches("[ -~]{1,200}"));
        try {
            var _ = AgentConfig.parse("f", text.lines().toList());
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

    /// Random bytes rarely spell a key, so this test combines real keys and values.
    @Test
    void combinationsOfSettings() throws IOException {
        long seed = Long.getLong("warren.seed", 1);
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        List<String> keys = Settings.names();
        String[] values =
                "|off|auto|3M|443|:443|51821|821|/k|a.b|10.0.0.0/24|websocket".split("[|]", -1);
        Supplier<String> line =
                () ->
                        keys.get(random.nextInt(keys.size()))
                                + "="
                                + values[random.nextInt(values.length)];
        for (int round = 0; round < 3000; round++) {
            checkAgreesWithTheAgent(Stream.generate(line).limit(1 + round % 4).toList());
        }
    }

    private static void checkAgreesWithTheAgent(List<String> lines) throws IOException {
        boolean starts;
        try {
            starts = new PortTable(AgentConfig.parse("f", lines)).collisions().isEmpty();
        } catch (IOException _) {
            starts = false;
        }
        ConfigCheck check = ConfigCheck.parse("f", lines);
        assertEquals(starts, check.canStart(), lines::toString);
        check.report()
                .problems()
                .forEach(it -> assertTrue(it.line() >= 1 && it.line() <= lines.size()));
    }
}
