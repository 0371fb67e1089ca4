// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs a system program, such as `nft` or `systemctl`, in the calling thread's network namespace.
public final class Tool {
    /// `iptables -w` waits indefinitely for a lock that another process holds.
    private static final long TIMEOUT_SECONDS = 30;

    /// Missing from `PATH` after a plain `su`, and under cron.
    private static final String SYSTEM_PATH = "/usr/local/sbin:/usr/sbin:/sbin";

    /// The program ran and reported a failure.
    public static final class ExitException extends IOException {
        private static final long serialVersionUID = 1;

        ExitException(String message) {
            super(message);
        }
    }

    private Tool() {}

    /// The program's file, or null if it is not installed.
    public static @Nullable Path find(String program) {
        String path = System.getenv().getOrDefault("PATH", "") + ":" + SYSTEM_PATH;
        return Stream.of(path.split(":", -1))
                .filter(directory -> directory.startsWith("/"))
                .map(directory -> Path.of(directory).resolve(program))
                .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
                .findFirst()
                .orElse(null);
    }

    /// @return its standard output and standard error
    /// @throws ExitException with the first line of its error message
    public static String run(String input, String... line) throws IOException {
        return runAs(line[0], input, line);
    }

    /// @param name what error messages call the program
    public static String runAs(String name, String input, String... line) throws IOException {
        Process program = start(line);
        // Written and read concurrently: a program may fill its output pipe before it has read all.
        FutureTask<byte[]> output = new FutureTask<>(() -> read(program));
        Thread.ofPlatform().name("tool-output").daemon().start(output);
        Thread.ofPlatform().name("tool-input").daemon().start(() -> write(program, input));
        try {
            String text = new String(output.get(TIMEOUT_SECONDS, TimeUnit.SECONDS), UTF_8);
            if (program.exitValue() != 0) {
                throw new ExitException(name + " failed: " + reason(text, program.exitValue()));
            }
            return text;
        } catch (TimeoutException _) {
            throw new IOException(name + " timed out after " + TIMEOUT_SECONDS + " s");
        } catch (ExecutionException e) {
            throw new IOException("cannot read the output of " + name, e);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while " + name + " ran");
        } finally {
            program.toHandle().destroyForcibly();
        }
    }

    /// iptables and systemctl print warnings ahead of the error.
    private static String reason(String output, int status) {
        return output.lines()
                .filter(line -> !line.isBlank() && !line.matches("(#|Warning:).*"))
                .findFirst()
                .orElse("exit status " + status);
    }

    private static byte[] read(Process program) throws IOException, InterruptedException {
        try (InputStream out = program.getInputStream()) {
            byte[] all = out.readAllBytes();
            program.waitFor();
            return all;
        }
    }

    private static void write(Process program, String input) {
        try (OutputStream in = program.getOutputStream()) {
            in.write(input.getBytes(UTF_8));
        } catch (IOException _) {
            // It exited without reading, and its output says why.
        }
    }

    private static Process start(String... line) throws IOException {
        Path file = find(line[0]);
        if (file == null) {
            throw new IOException("the program " + line[0] + " is missing");
        }
        ProcessBuilder builder = new ProcessBuilder(line).redirectErrorStream(true);
        builder.command().set(0, file.toString());
        builder.environment().put("LC_ALL", "C");
        builder.environment().remove("NOTIFY_SOCKET"); // systemctl would report its exit as ours
        return builder.start();
    }
}
