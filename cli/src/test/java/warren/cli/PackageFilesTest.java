// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Loads the generated completions and man page into the real programs.
final class PackageFilesTest {
    /// Types each argument, Tab and Enter into an interactive shell, whose `warren` logs argv.
    private static final String TYPIST =
            """
            zmodload zsh/zpty
            case $1 in
              bash) zpty shell bash --norc -i; setup='. bash-completion/completions/warren' ;;
              zsh) zpty shell zsh -fi; setup='fpath[1,0]=$PWD/zsh/vendor-completions; autoload compinit; compinit -uD' ;;
            esac
            zpty -w shell $setup'; unset HISTFILE; warren() { echo "$*" >>typed; }; PS1=REA""DY'
            zpty -r shell screen '*READY*'
            for line in $@[2,-1]; do
              zpty -w shell "warren $line"$'\\t; echo DO""NE'
              zpty -r shell screen '*DONE*READY*'
            done
            zpty -d shell
            cat typed
            """;

    private static final String FISH =
            """
            source fish/vendor_completions.d/warren.fish
            function warren; end
            for line in $argv
              set -l found (complete -C "warren $line" | string split -f1 \\t)
              set -q found[1]; and set line (string replace -r -- '[^ ]+$' "$found" $line)
              echo $line
            end
            """;

    @TempDir Path directory;

    @BeforeEach
    void generate() throws IOException {
        PackageFiles.main(directory.toString());
        Files.createFile(directory.resolve("sample"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"bash", "zsh", "fish"})
    void completes(String shell) throws Exception {
        Map<String, String> cases = new LinkedHashMap<>();
        cases.put("doct", "doctor");
        cases.put("help doct", "help doctor");
        cases.put("secret --timeout 5 rot", "secret --timeout 5 rotate");
        cases.put("network create rem", "network create rem");
        cases.put("network create x --sub", "network create x --subnet");
        cases.put("join samp", "join sample");
        cases.put("join --name samp", "join --name samp");
        cases.put("attach x --netns samp", "attach x --netns sample");
        cases.put("ping samp", "ping samp");
        cases.put("ping docker ena", "ping docker ena");
        Commands.COMMANDS.forEach(
                subcommand ->
                        cases.put(subcommand.name() + " --hel", subcommand.name() + " --help"));
        List<String> command =
                new ArrayList<>(
                        shell.equals("fish")
                                ? List.of("fish", "-c", FISH)
                                : List.of("zsh", "-fc", TYPIST, "typist", shell));
        command.addAll(cases.keySet());
        assertEquals(List.copyOf(cases.values()), run(command).lines().toList());
    }

    @Test
    void manShowsEveryCommandAndOption() throws Exception {
        assumeTrue(
                run(List.of("man", "--version")).startsWith("man "),
                "man is the placeholder of a minimised image");
        String page =
                run(List.of("man", "--warnings", "-l", "man/man1/warren.1"))
                        .replaceAll("\\s+", " ");
        for (Subcommand subcommand : Commands.COMMANDS) {
            assertTrue(
                    page.contains(subcommand.synopsis() + " " + subcommand.summary()),
                    subcommand.name());
            for (Option option : subcommand.options()) {
                assertTrue(page.contains(option.synopsis() + " " + option.help()), option.name());
            }
        }
    }

    private String run(List<String> command) throws IOException, InterruptedException {
        String needed = command.getFirst();
        assumeTrue(Files.isExecutable(Path.of("/usr/bin", needed)), "needs " + needed);
        Path out = directory.resolve("out");
        Path err = directory.resolve("err");
        ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile());
        builder.environment().keySet().retainAll(List.of("PATH"));
        builder.environment().putAll(Map.of("HOME", directory.toString(), "TERM", "vt100"));
        Process process = builder.redirectOutput(out.toFile()).redirectError(err.toFile()).start();
        try {
            assertTrue(process.waitFor(2, TimeUnit.MINUTES));
            assertEquals("", Files.readString(err));
            assertEquals(0, process.exitValue());
            return Files.readString(out);
        } finally {
            process.destroyForcibly();
        }
    }
}
