// SPDX-License-Identifier: Apache-2.0
package warren.linux.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Runs programs for tests.
public final class Programs {
    /// @param output standard output and error together
    public record Result(int code, String output) {}

    private Programs() {}

    /// Returns the output of a command, which must succeed.
    public static String run(List<String> command) throws IOException, InterruptedException {
        Result result = attempt(command);
        assertEquals(0, result.code(), result.output());
        return result.output();
    }

    public static Result attempt(List<String> command) throws IOException, InterruptedException {
        Path output = Files.createTempFile("warren-test", ".log");
        try {
            Process process =
                    new ProcessBuilder(command)
                            .redirectErrorStream(true)
                            .redirectOutput(output.toFile())
                            .start();
            try {
                assertTrue(process.waitFor(20, TimeUnit.MINUTES), "hangs: " + command);
                return new Result(
                        process.exitValue(),
                        new String(Files.readAllBytes(output), StandardCharsets.UTF_8));
            } finally {
                process.destroyForcibly();
            }
        } finally {
            Files.delete(output);
        }
    }

    /// Runs a class of the tests in another JVM.
    public static Process startJava(Class<?> main, String argument) throws IOException {
        return new ProcessBuilder(
                        List.of(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "--enable-native-access=ALL-UNNAMED",
                                "-XX:TieredStopAtLevel=1",
                                "-cp",
                                System.getProperty("java.class.path"),
                                main.getName(),
                                argument))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }
}
