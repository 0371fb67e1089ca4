// SPDX-License-Identifier: Apache-2.0
package warren.agent.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/// The program `systemctl`.
interface Systemctl {
    Duration TIMEOUT = Duration.ofSeconds(30);

    /// @return its output
    String call(String... arguments) throws IOException;

    /// Runs the real program, for commands whose output fits a pipe's buffer.
    static String run(String... arguments) throws IOException {
        List<String> command = Stream.concat(Stream.of("systemctl"), Stream.of(arguments)).toList();
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().remove("NOTIFY_SOCKET"); // it would report its exit as the agent's
        Process process = builder.start();
        try {
            if (!process.waitFor(TIMEOUT)) {
                throw new IOException(String.join(" ", command) + " timed out");
            }
            String output = new String(process.getInputStream().readAllBytes(), UTF_8);
            if (process.exitValue() != 0) {
                throw new IOException(
                        String.join(" ", command)
                                + " failed: "
                                + output.strip().replace('\n', ' '));
            }
            return output;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new IOException("the agent is stopping");
        } finally {
            process.destroyForcibly();
        }
    }
}
