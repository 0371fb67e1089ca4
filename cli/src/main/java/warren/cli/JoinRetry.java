// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.time.Duration;
import warren.agent.base.problem.ProblemCode;
import warren.control.Membership;
import warren.control.Outcome;
import warren.control.RefusedException;
import warren.control.Routes;
import warren.control.WaitingJoins;

/// Implements `warren join --wait`.
final class JoinRetry {
    /// Members accept one attempt per address in this time.
    private static final Duration PAUSE = Duration.ofSeconds(2);

    private JoinRetry() {}

    interface Attempt {
        Outcome<Membership> run() throws IOException;
    }

    /// Retries temporary failures until `wait` has passed, and reports each new reason once.
    static Outcome<Membership> run(Attempt attempt, Duration wait, Console console)
            throws IOException {
        WaitingJoins waiting = WaitingJoins.nextTo(console.socket());
        waiting.withdraw(); // a killed command may have had the same process ID
        try {
            return retry(attempt, System.nanoTime() + wait.toNanos(), waiting, console);
        } finally {
            waiting.withdraw();
        }
    }

    private static Outcome<Membership> retry(
            Attempt attempt, long deadlineNanos, WaitingJoins waiting, Console console)
            throws IOException {
        String reported = "";
        if (deadlineNanos - System.nanoTime() > 0) {
            renew(waiting);
        }
        while (true) {
            try {
                return attempt.run();
            } catch (IOException e) {
                if (!isTemporary(e) || deadlineNanos - System.nanoTime() <= 0) {
                    throw e;
                }
                String error =
                        e instanceof RefusedException refused
                                ? StartupFailure.explain(refused, console.config())
                                        .problem()
                                        .cause()
                                : String.valueOf(e.getMessage());
                if (!error.equals(reported)) {
                    reported = error;
                    console.warn(reported + "; retrying");
                }
            }
            pause(deadlineNanos, waiting, console);
        }
    }

    /// Also waits for another command's join, which the next attempt could displace.
    private static void pause(long deadlineNanos, WaitingJoins waiting, Console console)
            throws IOException {
        do {
            Console.pause(
                    Duration.ofNanos(Math.min(deadlineNanos - System.nanoTime(), PAUSE.toNanos())));
            renew(waiting);
        } while (deadlineNanos - System.nanoTime() > 0 && isAgentJoining(console));
    }

    private static boolean isAgentJoining(Console console) {
        return console.ask(Routes.STATUS)
                .map(it -> ProblemCode.JOIN_RUNNING.isIn(it.diagnoses()))
                .orElse(false);
    }

    private static void renew(WaitingJoins waiting) throws IOException {
        if (!waiting.renew()) {
            throw new IOException("cannot join: `warren leave` has cancelled this join");
        }
    }

    /// The connection to the agent ends early if the agent restarts.
    private static boolean isTemporary(IOException failure) {
        return failure instanceof RefusedException refused
                ? refused.isRetryable()
                : failure.getCause() instanceof EOFException || failure instanceof SocketException;
    }
}
