// SPDX-License-Identifier: Apache-2.0
package warren.bench.tunnel;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import warren.lab.LabException;
import warren.lab.Machine;
import warren.lab.ProcessCost;

/// One end of a [Soak]. Compares its process in the second quarter of the time with later.
final class SoakedEnd {
    /// Columns of `wg show transfer`.
    static final int RECEIVED = 1;

    static final int SENT = 2;

    /// The tolerated growth: the JVM's compilers still produce code occasionally, and the allocator
    /// keeps pages.
    private static final double GROWTH_MEGABYTES = 4;

    /// JIT compiler threads, which start and exit at any time.
    private static final int COMPILERS = 4;

    private static final double HEAP_GROWTH_MEGABYTES = 0.5;

    private final String name;
    private final Machine machine;
    private final long pid;
    private final boolean java;
    private boolean settled;
    private double memoryBefore;
    private double memoryAfter;
    private double heapBefore;
    private double heapAfter;
    private long filesBefore;
    private long threadsBefore;

    SoakedEnd(String name, Machine machine, long pid) {
        this.name = name;
        this.machine = machine;
        this.pid = pid;
        this.java = comm(pid).equals("java");
    }

    /// @param quarter the current quarter of the time, from 0
    void sample(long quarter) {
        if (quarter >= 1 && !settled) {
            settled = true;
            heapBefore = liveMegabytes();
            filesBefore = entries("fd");
            threadsBefore = entries("task");
        }
        double memory = ProcessCost.residentMegabytes(pid);
        if (quarter == 1) {
            memoryBefore = Math.max(memoryBefore, memory);
        } else if (quarter == 3) {
            memoryAfter = Math.max(memoryAfter, memory);
        }
    }

    void settle() {
        heapAfter = liveMegabytes();
    }

    void judge(Soak.Findings findings) {
        findings.add(
                name + " RSS",
                memoryAfter - memoryBefore <= GROWTH_MEGABYTES,
                "%.1f, later %.1f MB".formatted(memoryBefore, memoryAfter));
        if (java) {
            findings.add(
                    name + " live heap",
                    heapAfter - heapBefore <= HEAP_GROWTH_MEGABYTES,
                    "%.2f, later %.2f MB".formatted(heapBefore, heapAfter));
        }
        long files = entries("fd");
        findings.add(name + " descriptors", files <= filesBefore, filesBefore + ", later " + files);
        long threads = entries("task");
        findings.add(
                name + " threads",
                threads - threadsBefore <= COMPILERS,
                threadsBefore + ", later " + threads);
    }

    String name() {
        return name;
    }

    long pid() {
        return pid;
    }

    /// The time of the last handshake in seconds since 1970.
    long lastHandshake() {
        return Long.parseLong(word(machine.sh("wg show wg0 latest-handshakes"), 1));
    }

    private static String word(String line, int column) {
        return line.strip().split("\\s+", -1)[column];
    }

    /// The transferred UDP payload in bytes.
    ///
    /// @param column [#RECEIVED] or [#SENT]
    long transferred(int column) {
        return Long.parseLong(word(machine.sh("wg show wg0 transfer"), column));
    }

    /// Datagrams dropped because the buffers of the sockets on the tunnel's port were full.
    long socketDrops() {
        String port = ":%04X".formatted(Wireguard.PORT);
        long drops = 0;
        for (String line : machine.sh("cat /proc/net/udp /proc/net/udp6").lines().toList()) {
            String[] words = line.strip().split("\\s+", -1);
            if (words[1].endsWith(port)) {
                drops += Long.parseLong(words[words.length - 1]);
            }
        }
        return drops;
    }

    long queueDrops(String link) {
        return Long.parseLong(
                word(machine.sh("grep -w " + link + ": /proc/net/dev"), 12)); // proc(5): tx drop
    }

    /// The size of the live heap; the histogram runs a full collection first.
    private double liveMegabytes() {
        if (!java) {
            return 0;
        }
        String status = read(pid, "status");
        String inside =
                status.lines()
                        .filter(line -> line.startsWith("NSpid:"))
                        .map(line -> line.substring(line.lastIndexOf('\t') + 1))
                        .findFirst()
                        .orElseThrow();
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        String total =
                machine.run(jcmd, inside, "GC.class_histogram")
                        .orFail()
                        .out()
                        .lines()
                        .filter(line -> line.startsWith("Total"))
                        .findFirst()
                        .orElseThrow(() -> new LabException("jcmd says no total"));
        return Long.parseLong(word(total, 2)) / 1e6;
    }

    private long entries(String folder) {
        try (var files = Files.list(Path.of("/proc/" + pid + "/" + folder))) {
            return files.count();
        } catch (IOException e) {
            throw new LabException("the tunnel's process has ended", e);
        }
    }

    private static String comm(long pid) {
        try {
            return read(pid, "comm").strip();
        } catch (LabException _) { // it has exited, which is reported soon
            return "";
        }
    }

    private static String read(long pid, String file) {
        try {
            return Files.readString(Path.of("/proc/" + pid + "/" + file));
        } catch (IOException e) {
            throw new LabException("the tunnel's process has ended", e);
        }
    }
}
