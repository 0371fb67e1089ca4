// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import warren.control.KeyStatus;
import warren.control.Routes;

/// `warren key rotate` and `warren key status`.
final class KeyCommand {
    /// Longer than the minute for which the agent waits for confirmations.
    private static final int TIMEOUT_SECONDS = 90;

    private static final int TIMEOUT_MAX = 86_400;
    private static final Duration POLL = Duration.ofMillis(100);
    private static final Option TIMEOUT =
            Option.valued(
                    "--timeout",
                    "SECONDS",
                    "time to wait for the rotation; 0 does not wait (default: "
                            + TIMEOUT_SECONDS
                            + ")");

    static final Subcommand COMMAND =
            new Subcommand(
                    "key",
                    "rotate this node's WireGuard key, or show its age",
                    List.of("rotate|status"),
                    List.of(TIMEOUT, Option.JSON),
                    KeyCommand::run);

    private KeyCommand() {}

    private static int run(Arguments arguments, Console console)
            throws IOException, UsageException {
        int seconds = arguments.number(TIMEOUT, TIMEOUT_SECONDS, 0, TIMEOUT_MAX);
        switch (arguments.operand(0)) {
            case "status" -> print(console.agent().call(Routes.KEY), arguments, console);
            case "rotate" -> {
                KeyStatus before = console.agent().call(Routes.ROTATE_KEY);
                KeyStatus after = await(before, seconds, console);
                print(after, arguments, console);
                if (seconds > 0 && after.publicKey().equals(before.publicKey())) {
                    console.printError(
                            "the key has not changed yet; the rotation continues, check it with: warren key status");
                    return Exit.FAILED;
                }
            }
            default -> throw new UsageException("expected rotate or status");
        }
        return Exit.DONE;
    }

    private static KeyStatus await(KeyStatus before, int seconds, Console console)
            throws IOException {
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        KeyStatus status = before;
        String shown = null;
        while (status.publicKey().equals(before.publicKey()) && endNanos - System.nanoTime() > 0) {
            if (status.waiting() != null && !status.waiting().equals(shown)) {
                shown = status.waiting();
                console.err().println("waiting: " + shown);
            }
            Console.pause(POLL);
            status = console.agent().call(Routes.KEY);
        }
        return status;
    }

    private static void print(KeyStatus key, Arguments arguments, Console console) {
        if (arguments.has(Option.JSON)) {
            console.out().println(key.jsonText());
            return;
        }
        KeyValueTable facts = new KeyValueTable();
        facts.add("public key", key.publicKey());
        facts.add("key age", age(key));
        facts.print(console.out());
    }

    /// The key's age and what happens next.
    static String age(KeyStatus key) {
        String age = Quantity.age(key.ageSeconds());
        if (key.waiting() != null) {
            return age + ", rotation waits: " + key.waiting();
        }
        if (key.rotating()) {
            return age + ", rotating";
        }
        return age
                + (key.dueInSeconds() == null
                        ? ", automatic rotation is off"
                        : ", rotates in " + Quantity.age(key.dueInSeconds()));
    }
}
