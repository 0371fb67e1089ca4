// SPDX-License-Identifier: Apache-2.0
package warren.bench.tunnel;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import warren.lab.Command;
import warren.lab.LabException;
import warren.lab.ProcessCost;

/// The machine and the commit of a run. Without them its results mean nothing.
///
/// @param busy how many processors other programs used in the two seconds before the run; on a
///     virtual machine this includes its neighbours
/// @param commit the checkout's commit, marked if files differ from it
public record Origin(
        String cpu,
        boolean avx512,
        int cores,
        String kernel,
        double busy,
        String commit,
        Instant time) {
    /// Background load above a tenth of the machine distorts the results.
    private static final double QUIET = 0.1;

    private static final int SAMPLE_SECONDS = 2;

    public static Origin here(Path root) {
        String cpuinfo = read("/proc/cpuinfo");
        return new Origin(
                cpuModel(cpuinfo),
                cpuinfo.contains(" avx512f"),
                Runtime.getRuntime().availableProcessors(),
                System.getProperty("os.version"),
                backgroundLoad(),
                commit(root),
                Instant.now().truncatedTo(ChronoUnit.SECONDS));
    }

    /// One line, and a warning if the machine was busy.
    public String text() {
        return "%s%s, %d cores, Linux %s, %.2f busy at start, commit %s, %s\n%s"
                .formatted(
                        cpu,
                        avx512 ? " (AVX-512)" : "",
                        cores,
                        kernel,
                        busy,
                        commit,
                        time,
                        isQuiet()
                                ? ""
                                : "WARNING: this machine was not quiet: do not keep these figures\n");
    }

    boolean isQuiet() {
        return busy <= QUIET * cores;
    }

    /// How many processors are busy. The load average would include programs that have just exited,
    /// such as the build of the benchmark.
    private static double backgroundLoad() {
        double before = ProcessCost.busySeconds();
        long start = System.nanoTime();
        pause(SAMPLE_SECONDS);
        double seconds = (System.nanoTime() - start) / 1e9;
        return (ProcessCost.busySeconds() - before) / seconds;
    }

    public static void pause(int seconds) {
        try {
            TimeUnit.SECONDS.sleep(seconds);
        } catch (InterruptedException e) {
            throw new LabException("interrupted", e);
        }
    }

    /// The "model name" on x86. Other architectures may have none.
    static String cpuModel(String cpuinfo) {
        return cpuinfo.lines()
                .filter(line -> line.startsWith("model name"))
                .map(line -> line.substring(line.indexOf(':') + 1).strip())
                .findFirst()
                .orElse(System.getProperty("os.arch"));
    }

    private static String commit(Path root) {
        Command.Result head = git(root, "rev-parse", "--short", "HEAD");
        if (head.exit() != 0) {
            return "unknown";
        }
        boolean clean = git(root, "status", "--porcelain").out().isBlank();
        return head.out().strip() + (clean ? "" : " with changes");
    }

    private static Command.Result git(Path root, String... words) {
        List<String> line = new ArrayList<>(List.of("git", "-C", root.toString()));
        line.addAll(List.of(words));
        return Command.run(line.toArray(String[]::new));
    }

    private static String read(String file) {
        try {
            return Files.readString(Path.of(file));
        } catch (IOException e) {
            throw new LabException(file + ": " + e.getMessage(), e);
        }
    }
}
