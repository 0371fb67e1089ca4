// SPDX-License-Identifier: Apache-2.0
package warren.bench.dns;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import warren.lab.Command;
import warren.lab.Docker;
import warren.lab.DockerCluster;
import warren.lab.ProcessCost;

/// How much the agent grows with containers that each make a few lookups.
///
/// @param resident the growth of its resident set, in MiB
/// @param liveHeap the growth of its heap after a full collection, in MiB
record AgentMemory(double resident, double liveHeap) {
    /// The first containers load classes, a cost that does not grow with their number.
    private static final int WARMUP_CONTAINERS = 5;

    /// Longer than the interval at which the agent's JVM returns free native memory.
    private static final Duration SETTLE = Duration.ofSeconds(12);

    private static final Pattern HISTOGRAM_TOTAL = Pattern.compile("(?m)^Total +\\d+ +(\\d+)");

    static AgentMemory growth(DockerCluster cluster, int containers) throws InterruptedException {
        start(cluster.onA, "warmup", WARMUP_CONTAINERS);
        long pid = cluster.a.agent().pid();
        double heapBefore = liveHeap(pid);
        double residentBefore = resident(pid);
        start(cluster.onA, "container", containers);
        AgentMemory growth =
                new AgentMemory(resident(pid) - residentBefore, liveHeap(pid) - heapBefore);
        cluster.a.stopAgent("TERM"); // a killed JVM would leave its attach socket in /tmp
        return growth;
    }

    void print(String label) {
        System.out.printf(Locale.ROOT, "| %s | %.1f | %.2f |%n", label, resident, liveHeap);
    }

    private static void start(Docker docker, String prefix, int count) {
        String script = "getent ahosts remote www.example; exec sleep inf";
        IntStream.range(0, count)
                .parallel()
                .forEach(
                        i ->
                                docker.run(
                                        prefix + i,
                                        List.of("--network=warren"),
                                        "sh",
                                        "-c",
                                        script));
    }

    private static double resident(long pid) throws InterruptedException {
        Thread.sleep(SETTLE);
        return ProcessCost.number(pid, "status", "VmRSS") / 1024.0;
    }

    private static double liveHeap(long pid) {
        String jcmd = System.getProperty("java.home") + "/bin/jcmd";
        String histogram =
                Command.run(jcmd, Long.toString(pid), "GC.class_histogram").orFail().out();
        String bytes =
                HISTOGRAM_TOTAL.matcher(histogram).results().findFirst().orElseThrow().group(1);
        return Long.parseLong(bytes) / (1024.0 * 1024);
    }
}
