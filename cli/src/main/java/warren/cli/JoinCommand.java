// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import warren.control.InviteRequest;
import warren.control.JoinRequest;
import warren.control.Membership;
import warren.control.RefusedException;
import warren.control.Status;

/// `warren join -`: joins the cluster that a token names. The token is a secret, so it is read from
/// stdin or a file: every user of the machine can read arguments.
final class JoinCommand {
    private static final Option VIA =
            Option.valued(
                    "--via",
                    "HOST[:PORT]|URL",
                    "try this address of the member first; a URL starts with wss://");
    private static final Option WAIT =
            Option.valued(
                    "--wait",
                    "DURATION",
                    "keep trying this long, such as 10m, if no member answers");

    /// Members accept one attempt per address in this time.
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(2);

    static final Subcommand COMMAND =
            new Subcommand(
                    "join",
                    "join a cluster with an invitation or token, read from stdin (-) or a file",
                    List.of("-|FILE"),
                    List.of(
                            Option.NAME,
                            Option.ENDPOINT,
                            VIA,
                            WAIT,
                            Option.ALLOW_OVERLAP,
                            Option.JSON),
                    JoinCommand::run);

    private JoinCommand() {}

    private static int run(Arguments arguments, Console console)
            throws IOException, UsageException {
        Duration wait = arguments.duration(WAIT, Duration.ZERO, InviteRequest.MAX_TTL);
        String source = arguments.operand(0);
        if (TokenSource.looksLikeToken(source)) {
            console.printError(
                    "do not pass the token as an argument, where other users can read it;"
                            + " pipe it into: warren join -");
            return Exit.USAGE;
        }
        String token = new TokenSource(console).read(source);
        JoinRequest request =
                new JoinRequest(
                        token,
                        arguments.value(Option.NAME),
                        arguments.values(Option.ENDPOINT),
                        arguments.has(Option.ALLOW_OVERLAP),
                        arguments.value(VIA));
        PendingRestart.report(console);
        Membership membership;
        try (Interruption _ =
                new Interruption(() -> console.printError(interrupted(console, wait)))) {
            membership = join(request, wait, console);
        }
        if (arguments.has(Option.JSON)) {
            console.out().println(membership.jsonText());
        } else {
            if (membership.alreadyMember()) {
                console.out()
                        .println(
                                "This node is already a member, and has reconnected if necessary; no invitation was used up. `warren status` shows its connections.");
            }
            MembershipText.print(membership, console.out());
        }
        if (!membership.alreadyMember()) { // after a reconnection, peers take seconds to answer
            warn(console);
        }
        return Exit.DONE;
    }

    /// Retries temporary failures until `wait` has passed, and reports each new reason once.
    private static Membership join(JoinRequest request, Duration wait, Console console)
            throws IOException {
        long deadline = System.nanoTime() + wait.toNanos();
        String reported = "";
        while (true) {
            try {
                return console.client().join(request);
            } catch (RefusedException e) {
                long left = deadline - System.nanoTime();
                if (!e.problem().retryable() || left <= 0) {
                    throw e;
                }
                String error = StartupFailure.explain(e, console.config()).problem().error();
                if (!error.equals(reported)) {
                    reported = error;
                    console.warn(reported + "; retrying");
                }
                sleep(Math.min(left, RETRY_PAUSE.toNanos()));
            }
        }
    }

    private static void sleep(long nanos) throws InterruptedIOException {
        try {
            TimeUnit.NANOSECONDS.sleep(nanos);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting to join");
        }
    }

    /// Reports problems of the new node, such as a tunnel that does not come up.
    private static void warn(Console console) {
        try {
            console.client().status().problems().forEach(console::warn);
        } catch (IOException _) {
            // The join has succeeded anyway.
        }
    }

    /// What to tell the user after Ctrl-C. The agent continues the join without the command.
    private static String interrupted(Console console, Duration wait) {
        try {
            Status status = console.client().status();
            if (status.state() == Status.State.JOINED) {
                return "interrupted, but this node has joined cluster "
                        + status.cluster()
                        + "; run `warren leave` to undo that";
            }
        } catch (IOException _) {
            // The agent is busy or gone. The text below is right in both cases.
        }
        return "interrupted, but the agent "
                + (wait.isZero() ? "is still" : "may still be")
                + " joining; run `warren status` for the result,"
                + " and `warren leave` to undo the join";
    }
}
