// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import warren.control.Routes;
import warren.control.SecretStatus;

/// Shows how a new secret spreads to the nodes. The rotation does not depend on this.
final class SecretProgress {
    static final Option TIMEOUT =
            Option.valued(
                    "--timeout",
                    "SECONDS",
                    "time to wait for all nodes; 0 does not wait (default: 60)");

    private static final int TIMEOUT_SECONDS = 60;
    private static final int TIMEOUT_MAX = 86_400;
    private static final Duration POLL = Duration.ofMillis(250);

    private final Console console;
    private final boolean quiet;
    private int shown = -1;

    /// @param quiet whether to print no progress
    SecretProgress(Console console, boolean quiet) {
        this.console = console;
        this.quiet = quiet;
    }

    static int seconds(Arguments arguments) throws UsageException {
        return arguments.number(TIMEOUT, TIMEOUT_SECONDS, 0, TIMEOUT_MAX);
    }

    /// Waits until every node that is alive has the newest secret, or the time is up.
    SecretStatus await(int seconds) throws IOException {
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        while (true) {
            SecretStatus status = console.agent().call(Routes.SECRET);
            show(status);
            if (status.isDone() || endNanos - System.nanoTime() <= 0) {
                return status;
            }
            Console.pause(POLL);
        }
    }

    /// The names of the nodes, separated by commas.
    static String names(List<SecretStatus.Waiting> nodes) {
        return String.join(", ", nodes.stream().map(SecretStatus.Waiting::name).toList());
    }

    private void show(SecretStatus status) {
        if (!quiet && status.ready() != shown) {
            shown = status.ready();
            console.err()
                    .println(
                            "epoch "
                                    + status.epoch()
                                    + ": "
                                    + status.ready()
                                    + " of "
                                    + status.alive()
                                    + " nodes have it");
        }
    }
}
