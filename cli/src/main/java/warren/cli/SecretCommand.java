// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;
import warren.control.NodeRef;
import warren.control.Routes;
import warren.control.SecretFileStatus;
import warren.control.SecretStatus;

/// `warren secret generate`, `rotate` and `status`.
final class SecretCommand {
    static final Subcommand COMMAND =
            new Subcommand(
                    "secret",
                    "rotate the cluster secret, show the progress, or generate a secret for a new cluster",
                    List.of("rotate|status|generate"),
                    List.of(SecretProgress.TIMEOUT, Option.JSON),
                    SecretCommand::run);

    private SecretCommand() {}

    private static int run(Arguments arguments, Console console)
            throws IOException, UsageException {
        return switch (arguments.operand(0)) {
            case "rotate" -> rotate(arguments, console);
            case "status" -> status(arguments, console);
            case "generate" -> generate(arguments, console);
            default -> throw new UsageException("expected rotate, status or generate");
        };
    }

    /// Needs neither an agent nor root.
    private static int generate(Arguments arguments, Console console)
            throws IOException, UsageException {
        if (arguments.has(SecretProgress.TIMEOUT)) {
            throw new UsageException("generate takes no --timeout");
        }
        byte[] bytes = new byte[32];
        new SecureRandom().nextBytes(bytes);
        String secret = Base64.getEncoder().encodeToString(bytes);
        // Base64 needs no escapes in JSON.
        console.secretOut()
                .println(arguments.has(Option.JSON) ? "{\"secret\":\"" + secret + "\"}" : secret);
        return Exit.DONE;
    }

    private static int rotate(Arguments arguments, Console console)
            throws IOException, UsageException {
        int seconds = SecretProgress.seconds(arguments);
        boolean json = arguments.has(Option.JSON);
        console.agent().call(Routes.ROTATE_SECRET);
        SecretStatus status = new SecretProgress(console, json).await(seconds);
        if (json) {
            console.out().println(status.jsonText());
        } else {
            print(status, console);
        }
        SecretLockouts.warnAfterRotation(console);
        if (status.isDone() || seconds == 0) {
            return Exit.DONE;
        }
        console.printError(
                "not every node has the new secret yet; the rotation continues, check it with:"
                        + " warren secret status");
        return Exit.FAILED;
    }

    private static int status(Arguments arguments, Console console) throws IOException {
        SecretStatus status = console.agent().call(Routes.SECRET);
        if (arguments.has(Option.JSON)) {
            console.out().println(status.jsonText());
        } else {
            print(status, console);
        }
        SecretLockouts.warnOfNext(console);
        return Exit.DONE;
    }

    private static void print(SecretStatus status, Console console) {
        KeyValueTable facts = new KeyValueTable();
        facts.add("epoch", String.valueOf(status.epoch()));
        facts.add("held by", status.ready() + " of " + status.alive() + " nodes alive");
        facts.add("pending", SecretProgress.names(some(status, true)));
        facts.add("pending, offline", SecretProgress.names(some(status, false)));
        facts.add(
                "evicted",
                String.join(", ", status.evicted().stream().map(NodeRef::title).toList()));
        SecretStatus.Schedule schedule = status.schedule();
        facts.add("rotation", schedule == null ? "not scheduled on this node" : describe(schedule));
        SecretFileStatus file =
                status.epoch() == 1 ? console.ask(Routes.SECRET_FILE).orElse(null) : null;
        if (file != null && file.admitsNodes()) {
            Long seconds = file.expiresInSeconds();
            facts.add(
                    "secret file",
                    "admits nodes "
                            + (seconds == null
                                    ? "until the next rotation"
                                    : "for another " + Quantity.age(seconds)));
        }
        facts.print(console.out());
    }

    static String describe(SecretStatus.Schedule schedule) {
        String every = "every " + Quantity.age(schedule.intervalSeconds());
        long overdue = schedule.ageSeconds() - schedule.intervalSeconds();
        if (schedule.waiting() != null && overdue >= 0) {
            return every + ", overdue by " + Quantity.age(overdue) + ": " + schedule.waiting();
        }
        String due = every + ", due in " + Quantity.age(schedule.dueInSeconds());
        return schedule.waiting() == null ? due : due + ", but " + schedule.waiting();
    }

    private static List<SecretStatus.Waiting> some(SecretStatus status, boolean alive) {
        return status.waiting().stream().filter(each -> each.alive() == alive).toList();
    }
}
