// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.EOFException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.SocketException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import warren.control.Membership;
import warren.control.RefusedException;
import warren.control.api.Outcome;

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
        LatestCommand command = LatestCommand.claim(console);
        long deadline = System.nanoTime() + wait.toNanos();
        String reported = "";
        while (true) {
            try {
                return attempt.run();
            } catch (IOException e) {
                long left = deadline - System.nanoTime();
                if (!isTemporary(e) || left <= 0) {
                    throw e;
                }
                String error =
                        e instanceof RefusedException refused
                                ? StartupFailure.explain(refused, console.config())
                                        .problem()
                                        .error()
                                : String.valueOf(e.getMessage());
                if (!error.equals(reported)) {
                    reported = error;
                    console.warn(reported + "; retrying");
                }
                sleep(Math.min(left, PAUSE.toNanos()));
            }
            if (command.isReplaced()) {
                throw new IOException(
                        "cannot join: another init, join or leave has replaced this join");
            }
        }
    }

    /// The connection to the agent ends early if the agent restarts.
    private static boolean isTemporary(IOException failure) {
        return failure instanceof RefusedException refused
                ? refused.problem().retryable()
                : failure.getCause() instanceof EOFException || failure instanceof SocketException;
    }

    private static void sleep(long nanos) throws InterruptedIOException {
        try {
            TimeUnit.NANOSECONDS.sleep(nanos);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting to join");
        }
    }
}
