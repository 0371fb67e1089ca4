// SPDX-License-Identifier: Apache-2.0
package warren.cli.demo;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Runs the external programs of the demo, each with a time limit.
final class Tool {
    static final Duration QUICK = Duration.ofSeconds(20);

    /// The result of a finished program.
    record Output(String command, int code, String out, String err) {
        boolean succeeded() {
            return code == 0;
        }

        /// The standard output.
        ///
        /// @throws DemoException with the program's last line, if it failed
        String orThrow() throws DemoException {
            if (code == 0) {
                return out;
            }
            List<String> words = (err.isBlank() ? out : err).strip().lines().toList();
            String why = words.isEmpty() ? "exit code " + code : words.getLast();
            throw new DemoException(command + ": " + why);
        }
    }

    private Tool() {}

    /// Runs a program that must succeed, and returns its output.
    static String run(List<String> words) throws IOException, InterruptedException {
        return output(words, "", QUICK).orThrow();
    }

    static Output output(List<String> words, String stdin, Duration limit)
            throws IOException, InterruptedException {
        Process process = builder(words).start();
        try {
            CompletableFuture<String> out = text(process.getInputStream());
            CompletableFuture<String> err = text(process.getErrorStream());
            try (OutputStream in = process.getOutputStream()) {
                in.write(stdin.getBytes(StandardCharsets.UTF_8));
            } catch (IOException _) {
                // The program did not read all of its input. Its output and exit code say why.
            }
            if (!process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new DemoException(
                        name(words) + " did not finish in " + limit.toSeconds() + " s");
            }
            return new Output(name(words), process.exitValue(), out.join(), err.join());
        } finally {
            // A killed program still completes its system call, which may create what the cleanup
            // has to find.
            process.destroyForcibly().waitFor(QUICK.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    /// Starts a program that writes to a log file, and does not wait for it.
    static Process start(List<String> words, Path log) throws IOException {
        return builder(words)
                .redirectInput(new File("/dev/null"))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
    }

    /// Drops the user's Docker settings. A context or `DOCKER_HOST` would send the demo's commands
    /// to the user's own daemon.
    private static ProcessBuilder builder(List<String> words) {
        ProcessBuilder builder = new ProcessBuilder(words);
        builder.environment().keySet().removeIf(name -> name.startsWith("DOCKER_"));
        builder.environment().put("DOCKER_CONFIG", DemoDocker.SETTINGS.toString());
        return builder;
    }

    /// The programs that are missing from `PATH`.
    static List<String> missing(List<String> programs) {
        List<String> directories = List.of(System.getenv().getOrDefault("PATH", "").split(":", -1));
        return programs.stream()
                .filter(
                        program ->
                                directories.stream()
                                        .noneMatch(
                                                directory ->
                                                        Files.isExecutable(
                                                                Path.of(directory, program))))
                .toList();
    }

    /// The command line for messages, without the part that enters a namespace.
    private static String name(List<String> words) {
        int start = words.contains("nsenter") ? words.indexOf("--") + 1 : 0;
        return String.join(" ", words.subList(start, words.size()));
    }

    private static CompletableFuture<String> text(InputStream in) {
        CompletableFuture<String> text = new CompletableFuture<>();
        Thread.ofVirtual()
                .start(
                        () -> {
                            try {
                                text.complete(
                                        new String(in.readAllBytes(), StandardCharsets.UTF_8));
                            } catch (IOException e) {
                                text.completeExceptionally(new UncheckedIOException(e));
                            }
                        });
        return text;
    }
}
