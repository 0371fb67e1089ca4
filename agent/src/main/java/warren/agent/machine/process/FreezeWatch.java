// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import warren.agent.base.problem.ProblemCode;
import warren.control.Diagnosis;

/// Kills a process that a signal such as SIGSTOP has stopped, so that its supervisor replaces it.
///
/// The evidence is the kernel's process state and not a heartbeat. A process that is slow, that a
/// debugger has paused, or that runs an earlier release is therefore never mistaken for a frozen
/// one.
/// Thread-safe.
public final class FreezeWatch {
    private static final Logger LOG = System.getLogger(FreezeWatch.class.getName());

    /// How long a process may stay stopped without running in between. Tools that limit CPU usage
    /// stop and continue a process several times a second.
    static final Duration LIMIT = Duration.ofSeconds(5);

    /// How long `status` reports a replacement.
    static final Duration REPORTED = Duration.ofMinutes(5);

    private static final Duration POLL = Duration.ofMillis(100);

    /// @param switches the context switch counters, which change whenever the process has run
    private record Stop(ProcessHandle process, List<String> switches) {}

    private final String role;
    private final LongSupplier nanoTime;
    private @Nullable Stop stop;
    private long stoppedNanos;
    private @Nullable Diagnosis problem;
    private long killedNanos;

    public FreezeWatch(String role, LongSupplier nanoTime) {
        this.role = role;
        this.nanoTime = nanoTime;
    }

    public static boolean isStopped(ProcessHandle process) {
        return read(process) != null;
    }

    /// Null unless the process is stopped.
    private static @Nullable Stop read(ProcessHandle process) {
        try {
            List<String> lines =
                    Files.readAllLines(Path.of("/proc/" + process.pid(), "status"), ISO_8859_1);
            return lines.contains("State:\tT (stopped)")
                    ? new Stop(
                            process,
                            lines.stream().filter(it -> it.contains("ctxt_switches")).toList())
                    : null;
        } catch (IOException _) {
            return null; // the process has exited
        }
    }

    /// Takes one sample, and kills the process if it has been stopped for the [#LIMIT].
    synchronized void check(ProcessHandle process) {
        long nowNanos = nanoTime.getAsLong();
        Stop now = read(process);
        if (now == null || !now.equals(stop)) {
            stop = now;
            stoppedNanos = nowNanos;
        } else if (nowNanos - stoppedNanos >= LIMIT.toNanos() && process.destroyForcibly()) {
            stop = null;
            killedNanos = nowNanos;
            problem = frozen(role, process.pid());
            LOG.log(Level.WARNING, "{0}", problem.cause());
        }
    }

    /// Waits for up to the [#LIMIT], and kills the process unless it continues.
    public void await(ProcessHandle process) throws InterruptedException {
        check(process);
        for (long polls = LIMIT.dividedBy(POLL); polls > 0 && isStopped(process); polls--) {
            Thread.sleep(POLL);
            check(process);
        }
    }

    /// Null unless a process was killed recently.
    public synchronized @Nullable Diagnosis problem() {
        return nanoTime.getAsLong() - killedNanos < REPORTED.toNanos() ? problem : null;
    }

    static Diagnosis frozen(String role, long pid) {
        return ProblemCode.PROCESS_FROZEN
                .of("the %s process (PID %s) was stopped by a signal".formatted(role, pid))
                .because("the agent killed the process in order to replace it")
                .fix("if this happens again, find the program that sends SIGSTOP");
    }
}
