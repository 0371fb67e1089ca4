// SPDX-License-Identifier: Apache-2.0
package warren.lab;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/// Runs a program, waits for it to exit and returns its output.
public final class Command {
    private Command() {}

    /// The result of a finished program.
    ///
    /// @param line the command line, for messages
    /// @param exit its exit status
    /// @param out all of standard output
    /// @param err all of standard error
    public record Result(List<String> line, int exit, String out, String err) {
        /// Returns this result if the exit status is 0.
        ///
        /// @throws LabException with the program's output, for any other status
        public Result orFail() {
            if (exit != 0) {
                throw new LabException(this.toString());
            }
            return this;
        }

        @Override
        public String toString() {
            return String.join(" ", line) + "\nexit " + exit + "\n" + out + err;
        }
    }

    public static Result run(String... line) {
        return run(List.of(line), "", Await.TIMEOUT);
    }

    /// @param input the program's standard input
    /// @param timeout the time after which the program is killed and the call fails
    public static Result run(List<String> line, String input, Duration timeout) {
        String words = String.join(" ", line);
        try {
            Process process = new ProcessBuilder(line).start();
            FutureTask<String> err = reader(process.getErrorStream());
            FutureTask<String> out = reader(process.getInputStream());
            try (var stdin = process.getOutputStream()) {
                stdin.write(input.getBytes(StandardCharsets.UTF_8));
            } catch (IOException _) {
                // The program exited without reading its input. Its exit status says more.
            }
            if (!process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                process.descendants().forEach(ProcessHandle::destroyForcibly);
                process.destroyForcibly();
                throw new LabException(words + ": no end after " + timeout.toSeconds() + " s");
            }
            return new Result(line, process.exitValue(), out.get(), err.get());
        } catch (IOException | InterruptedException | ExecutionException e) {
            throw new LabException(words + ": " + e.getMessage(), e);
        }
    }

    /// Whether a program of this name is in `PATH` or the sbin directories, which a non-root `PATH`
    /// lacks.
    public static boolean isThere(String name) {
        String path = System.getenv().getOrDefault("PATH", "") + ":/usr/sbin:/sbin";
        return Arrays.stream(path.split(":", -1))
                .anyMatch(folder -> !folder.isEmpty() && Files.isExecutable(Path.of(folder, name)));
    }

    private static FutureTask<String> reader(InputStream stream) {
        FutureTask<String> task =
                new FutureTask<>(() -> new String(stream.readAllBytes(), StandardCharsets.UTF_8));
        Thread.ofVirtual().start(task);
        return task;
    }
}
