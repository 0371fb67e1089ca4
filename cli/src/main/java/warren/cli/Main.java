// SPDX-License-Identifier: Apache-2.0
package warren.cli;

/// The entry point of every command.
public final class Main {
    private Main() {}

    /// Runs one command and exits with its exit code.
    public static void main(String[] arguments) {
        int code = run(arguments);
        // Nothing is left to clean up when a command returns. System.exit would first look for a
        // logger, which takes longer than the rest of a short command.
        Runtime.getRuntime().halt(code);
    }

    static int run(String... arguments) {
        Console console = Console.ofProcess();
        int code = console.finish(Commands.run(console, arguments));
        System.err.flush();
        return code;
    }
}
