// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import warren.control.AccessRequest;
import warren.control.ClientReport;
import warren.control.Routes;

/// `warren access suggest`: watches a name's clients, and prints the commands that admit them.
final class SuggestCommand {
    static final Option FOR =
            Option.valued("--for", "DURATION", "how long suggest watches (default: 1m)");

    private SuggestCommand() {}

    static int run(Arguments arguments, Console console) throws IOException, UsageException {
        arguments.requireOnly(2, Option.NETWORK, FOR);
        var request =
                new AccessRequest(
                        arguments.requiredOperand(1, "NAME"),
                        null,
                        arguments.value(Option.NETWORK));
        Duration period = arguments.duration(FOR, Duration.ofMinutes(1), Duration.ofDays(31));
        long startNanos = System.nanoTime();
        ClientReport first = console.agent().call(Routes.RECENT_CLIENTS, request);
        var rules = new SuggestedRules(console.agent().call(Routes.RULES));
        rules.add(first);
        console.errors()
                .paragraph(
                        "",
                        "Watching for %s. Use every feature of the application meanwhile, because a client that stays silent is left out. Rules do not protect published ports. Ctrl-C ends the watch early."
                                .formatted(Quantity.age(period.toSeconds())));
        try (var _ =
                new Interruption(
                        () -> {
                            int _ = rules.print(console);
                        })) {
            long sampleNanos = startNanos;
            while (remaining(period, startNanos).isPositive()) {
                // The time that the agent takes counts as part of the interval.
                Console.pause(
                        Collections.min(
                                List.of(
                                        remaining(period, startNanos),
                                        remaining(
                                                ConnectionsCommand.SAMPLE_INTERVAL, sampleNanos))));
                sampleNanos = System.nanoTime();
                try {
                    rules.add(console.agent().call(Routes.RECENT_CLIENTS, request));
                } catch (IOException _) { // the agent or the server may be restarting
                    rules.addFailure();
                }
            }
        }
        return rules.print(console);
    }

    private static Duration remaining(Duration period, long startNanos) {
        return period.minusNanos(System.nanoTime() - startNanos);
    }
}
