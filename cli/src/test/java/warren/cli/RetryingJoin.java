// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/// Runs `warren join -` in its own process, with the agent whose socket is given.
final class RetryingJoin {
    private RetryingJoin() {}

    public static void main(String[] arguments) {
        Console console =
                new Console(
                        new ByteArrayInputStream("token".getBytes(StandardCharsets.US_ASCII)),
                        System.out,
                        System.err,
                        Path.of(arguments[0]));
        Runtime.getRuntime().halt(Commands.run(console, "join", "-"));
    }
}
