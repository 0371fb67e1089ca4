// SPDX-License-Identifier: Apache-2.0
package warren.lab;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/// Reads from `/proc` how much CPU time and memory a process uses, and how busy the machine is.
public final class ProcessCost {
    /// Clock ticks per second in `/proc`: `USER_HZ`, 100 on every supported platform.
    public static final double TICKS = 100;

    /// Fields of `/proc/PID/stat`, counted from the one after the command's name, see proc(5).
    private static final int UTIME = 11;

    private static final int STIME = 12;
    private static final int CSTIME = 14;

    /// The columns of `/proc/stat` for idle time and for waiting for a disk, see proc_stat(5).
    private static final Set<Integer> IDLE = Set.of(3, 4);

    /// The first eight columns add up to the total time. They already include the others.
    private static final int TIMES = 8;

    private ProcessCost() {}

    /// The busy time of all processors together since the machine started.
    public static double busySeconds() {
        return parseBusySeconds(read(Path.of("/proc/stat")));
    }

    static double parseBusySeconds(String stat) {
        String[] words = stat.lines().findFirst().orElse("").split(" +", -1);
        long ticks = 0;
        for (int i = 0; i < TIMES; i++) {
            ticks += IDLE.contains(i) ? 0 : Long.parseLong(words[i + 1]);
        }
        return ticks / TICKS;
    }

    /// Total CPU seconds of all threads of a process.
    public static double cpuSeconds(long pid) {
        return parseCpuSeconds(read(pid, "stat"));
    }

    /// The same, including the child processes that have exited.
    public static double cpuSecondsWithChildren(long pid) {
        return parseCpuSeconds(read(pid, "stat"), CSTIME);
    }

    /// Total CPU seconds of this process, and of its child processes that have exited.
    public static double ownCpuSeconds() {
        return parseCpuSeconds(read(Path.of("/proc/self/stat")), CSTIME);
    }

    /// Total CPU seconds of all processes of a program.
    ///
    /// @param stats the processes' `stat` files, concatenated
    public static double cpuSeconds(String stats, String program) {
        return stats.lines()
                .filter(stat -> stat.contains("(" + program + ")"))
                .mapToDouble(ProcessCost::parseCpuSeconds)
                .sum();
    }

    /// @return resident memory in MB (10⁶ bytes)
    public static double residentMegabytes(long pid) {
        return number(pid, "status", "VmRSS") * 1024 / 1e6;
    }

    /// @return memory in MB; each shared page is divided by the number of processes that share it
    public static double proportionalMegabytes(long pid) {
        return number(pid, "smaps_rollup", "Pss") * 1024 / 1e6;
    }

    /// The number after a key in a file of `/proc/PID`. Memory is in kilobytes (1024 bytes).
    public static long number(long pid, String file, String key) {
        return parseNumber(read(pid, file), key);
    }

    static double parseCpuSeconds(String stat) {
        return parseCpuSeconds(stat, STIME);
    }

    /// The command name is in parentheses and may itself contain spaces and parentheses.
    private static double parseCpuSeconds(String stat, int lastField) {
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        return Arrays.stream(fields, UTIME, lastField + 1).mapToLong(Long::parseLong).sum() / TICKS;
    }

    /// The same as [#number] for the text of such a file.
    public static long parseNumber(String text, String key) {
        for (String line : text.lines().toList()) {
            if (line.startsWith(key + ":")) {
                List<String> words =
                        List.of(line.substring(key.length() + 1).strip().split(" +", -1));
                return Long.parseLong(words.getFirst());
            }
        }
        throw new LabException("no " + key + " in /proc");
    }

    /// A process that has exited has no files.
    private static String read(long pid, String file) {
        return read(Path.of("/proc/" + pid + "/" + file));
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new LabException("reading " + file + ": " + e.getMessage(), e);
        }
    }
}
