// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import warren.control.ErrorResponse;
import warren.control.RefusedException;

/// Messages repeat a long argument only in part, and still say what is wrong.
final class LongArgumentTest {
    private static final int SIZE = 100_000;
    private static final int SCREEN = 2500;

    /// With valid operands, these would act on this machine or keep running.
    private static final Set<String> LOCAL =
            Set.of(
                    "agent",
                    "teardown",
                    "wireguard",
                    "relay",
                    "websocket",
                    "demo",
                    "web",
                    "cni",
                    "docker");

    @TempDir Path directory;
    @AutoClose private FakeAgent agent;

    @BeforeEach
    void startAgent() throws IOException {
        agent = new FakeAgent(directory.resolve("agent.sock"));
        agent.answer("/v1/detach", 200, "{\"attached\":false}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"x", "some words ", "\u001b[2J"})
    void noCommandFillsTheScreen(String piece) {
        String huge = piece.repeat(SIZE / piece.length());
        List<String> offenders = new ArrayList<>();
        for (Subcommand subcommand : Commands.COMMANDS) {
            for (List<String> line : linesWith(huge, subcommand)) {
                String output = run(line.toArray(String[]::new));
                if (output.length() > SCREEN || output.contains("\u001b")) {
                    offenders.add(String.join(" ", line).replace(huge, "HUGE"));
                }
            }
        }
        assertEquals(List.of(), offenders);
    }

    @ParameterizedTest
    @ValueSource(strings = {"x", "some words "})
    void theRestOfTheMessageRemains(String piece) {
        String huge = piece.repeat(SIZE / piece.length());
        assertTrue(run("detach", huge).endsWith(" was not attached with `warren attach`\n"));
        assertTrue(run("status", "--" + huge).contains("; usage: warren status"));
        assertTrue(
                ErrorResponse.of(RefusedException.of(huge + " is not a node", null))
                        .error()
                        .endsWith(" is not a node"));
    }

    @Test
    void aNameOfTheLongestValidLengthIsRepeatedWhole() {
        String name = "n".repeat(255);
        assertTrue(run("detach", name).contains(" " + name + " "));
    }

    /// Command lines with `huge` as an unknown option, as each operand and as each option's value.
    private static List<List<String>> linesWith(String huge, Subcommand subcommand) {
        List<List<String>> lines = new ArrayList<>();
        lines.add(List.of(subcommand.name(), "--" + huge));
        if (LOCAL.contains(subcommand.name())) {
            lines.add(List.of(subcommand.name(), huge));
            return lines;
        }
        List<String> valid = new ArrayList<>(List.of(subcommand.name()));
        subcommand
                .operands()
                .forEach(operand -> valid.add(operand.replaceAll("[\\[\\]]|[|].*", "")));
        for (Option option : subcommand.options()) {
            if (option.required()) {
                valid.add(option.name() + "=value");
            }
        }
        for (int i = 1; i <= subcommand.operands().size(); i++) {
            List<String> line = new ArrayList<>(valid);
            line.set(i, huge);
            lines.add(line);
        }
        for (Option option : subcommand.options()) {
            List<String> line = new ArrayList<>(valid);
            line.add(option.name() + "=" + huge);
            lines.add(line);
        }
        return lines;
    }

    private String run(String... arguments) {
        ByteArrayOutputStream screen = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(screen, true, UTF_8);
        Console console =
                new Console(
                        InputStream.nullInputStream(), out, out, directory.resolve("agent.sock"));
        var _ = Commands.run(console, arguments);
        return screen.toString(UTF_8);
    }
}
