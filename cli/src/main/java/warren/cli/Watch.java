// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;

/// `--watch`: repeats a command's output until the process is interrupted or the output is closed.
final class Watch {
    static final Option OPTION =
            Option.flag("--watch", "refresh every two seconds until interrupted");

    private static final Duration INTERVAL = Duration.ofSeconds(2);
    private static final String CLEAR_SCREEN = "\033[H\033[J";

    interface View {
        void print(PrintStream out) throws IOException;
    }

    private Watch() {}

    static int run(Console console, boolean json, View view) {
        return run(console, json, view, INTERVAL);
    }

    /// A terminal is redrawn. Otherwise, refreshes follow each other. Errors do not stop it, so
    /// that it outlasts an agent restart. The time that the agent takes is part of the interval.
    static int run(Console console, boolean json, View view, Duration interval) {
        boolean redraw = !json && console.isTerminal() && !"dumb".equals(System.getenv("TERM"));
        String before = redraw ? CLEAR_SCREEN : "";
        String after = redraw || json ? "" : "\n";
        while (true) {
            long startNanos = System.nanoTime();
            ByteArrayOutputStream frame = new ByteArrayOutputStream();
            try {
                view.print(new PrintStream(frame, true, UTF_8));
                console.out().print(before + frame.toString(UTF_8) + after);
            } catch (IOException e) {
                console.out().print(before);
                console.out().flush();
                console.printError(String.valueOf(e.getMessage()));
            }
            if (console.out().checkError()) {
                return Exit.DONE; // Console.finish reports it
            }
            try {
                Thread.sleep(interval.minusNanos(System.nanoTime() - startNanos));
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                return Exit.DONE;
            }
        }
    }
}
