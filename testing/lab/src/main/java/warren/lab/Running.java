// SPDX-License-Identifier: Apache-2.0
package warren.lab;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/// A program running on a [Machine].
///
/// @param nsenter the process that this JVM started; it waits for the program and exits with its
///     status
/// @param log the file that contains the program's output
public record Running(Process nsenter, Path log) {
    /// Short, because benchmarks measure how long a program takes to start.
    private static final Duration PAUSE = Duration.ofMillis(2);

    /// The process id of the program itself, as seen from this JVM.
    public long pid() {
        return nsenter.children()
                .findFirst()
                .orElseThrow(() -> new LabException(log + ": it has ended\n" + output()))
                .pid();
    }

    public boolean isAlive() {
        return nsenter.isAlive();
    }

    /// The program's output so far, and anything else in its log.
    public String output() {
        try {
            return Files.exists(log) ? Files.readString(log) : "";
        } catch (IOException e) {
            throw new LabException("reading " + log + ": " + e.getMessage(), e);
        }
    }

    /// Waits until `condition` holds. Fails at once if the program exits first.
    public void await(String what, Duration limit, BooleanSupplier condition) {
        Await.until(
                log + ": " + what,
                limit,
                PAUSE,
                () -> {
                    if (!isAlive()) {
                        throw new LabException(log + ": it ended before " + what + "\n" + output());
                    }
                    return condition.getAsBoolean();
                },
                this::output);
    }

    /// Waits until a single-threaded program has consumed its pending input and blocks for more.
    public void awaitIdle() {
        Path status = Path.of("/proc/" + pid() + "/status");
        await(
                "it is idle",
                Await.TIMEOUT,
                () -> {
                    try {
                        return Files.readString(status).contains("\nState:\tS");
                    } catch (IOException e) {
                        throw new LabException("reading " + status + ": " + e.getMessage(), e);
                    }
                });
    }

    /// Suspends the program while `work` runs.
    public void suspendDuring(Runnable work) {
        suspend();
        try {
            work.run();
        } finally {
            resume();
        }
    }

    /// Suspends the program. Call [#resume] before closing its machine.
    public void suspend() {
        Command.run("kill", "-STOP", Long.toString(pid())).orFail();
    }

    public void resume() {
        // nsenter suspends itself with its child.
        Command.run("kill", "-CONT", Long.toString(pid()), Long.toString(nsenter.pid())).orFail();
    }

    /// Sends a signal such as `TERM` or `KILL` to the program itself, and waits for it to exit.
    public void signal(String signal) {
        nsenter.children()
                .forEach(it -> Command.run("kill", "-" + signal, Long.toString(it.pid())));
        Await.until(log + ": it ends after SIG" + signal, () -> !isAlive());
    }
}
