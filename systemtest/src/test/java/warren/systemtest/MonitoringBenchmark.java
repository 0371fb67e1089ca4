// SPDX-License-Identifier: Apache-2.0
package warren.systemtest;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.lab.Lan;
import warren.lab.ProcessCost;
import warren.lab.WarrenNode;

/// `./dev bench monitoring`: the cost of metrics and `warren web`. Two agents run side by side,
/// each with the silent members of [IdleMember]. Only one has metrics enabled.
@Tag("root")
final class MonitoringBenchmark {
    private static final String LISTENER = "127.0.0.1:9586";
    private static final int SCRAPES = 14;
    private static final int SCRAPE_INTERVAL_SECONDS = 5;
    private static final int PAGE_LOADS = 3;

    private final Map<String, List<Double>> samples = new LinkedHashMap<>();

    @Test
    void costs() throws IOException, InterruptedException {
        try (Lan one = new Lan();
                Lan other = new Lan()) {
            WarrenNode off = prepare(one, "");
            WarrenNode on = prepare(other, "metrics = " + LISTENER + "\n");
            off.startAgent();
            on.startAgent();
            for (int round = 0; round < SCRAPES; round++) {
                for (int second = 0; second < SCRAPE_INTERVAL_SECONDS; second++) {
                    Thread.sleep(Duration.ofSeconds(1));
                    // Until then, the agents still hold memory from their start.
                    if (round >= SCRAPES * 2 / 3) {
                        sampleMemory(off, on);
                    }
                }
                scrape(on, round == 0 ? "First scrape, ms" : "Later scrapes, ms");
            }
            loadPage(on);
        } finally {
            samples.forEach(MonitoringBenchmark::print);
        }
    }

    private static WarrenNode prepare(Lan lan, String settings) throws IOException {
        WarrenNode node = Dist.node(lan, "a", 1);
        lan.gateway("out", 254);
        node.init();
        node.stopAgent("TERM");
        IdleMember.addMembers(node.machine().file("/var/lib/warren/records"));
        node.machine().write("/etc/warren/agent.conf", WarrenNode.CONFIGURATION + settings);
        return node;
    }

    private void scrape(WarrenNode node, String row) throws IOException {
        String seconds =
                node.machine()
                        .sh(
                                "LC_ALL=C curl -fsS --noproxy '*' --compressed -o /run/metrics -w '%{time_total}' "
                                        + LISTENER
                                        + "/metrics");
        add(row, Double.parseDouble(seconds) * 1000);
        List<String> lines = Files.readAllLines(node.machine().file("/run/metrics"));
        add("Series", lines.stream().filter(line -> !line.startsWith("#")).count());
    }

    private void sampleMemory(WarrenNode off, WarrenNode on) {
        double without = residentMebibytes(off);
        double with = residentMebibytes(on);
        add("RSS, metrics off, MiB", without);
        add("RSS, scraped, MiB", with);
        add("RSS growth, MiB", with - without);
    }

    private static double residentMebibytes(WarrenNode node) {
        return ProcessCost.number(node.agent().pid(), "status", "VmRSS") / 1024.0;
    }

    private void loadPage(WarrenNode node) {
        try (WebPage page = new WebPage(node)) {
            for (int load = 0; load < PAGE_LOADS; load++) {
                String[] millis = page.run("first-paint").strip().split(" ", -1);
                add("First paint, ms", Double.parseDouble(millis[0]));
                add("Matrix drawn, ms", Double.parseDouble(millis[1]));
            }
        }
    }

    private void add(String row, double value) {
        samples.computeIfAbsent(row, _ -> new ArrayList<>()).add(value);
    }

    private static void print(String row, List<Double> values) {
        List<Double> sorted = values.stream().sorted().toList();
        System.out.printf(
                Locale.ROOT,
                "%-24s median %7.1f (%.1f to %.1f)%n",
                row,
                sorted.get(sorted.size() / 2),
                sorted.getFirst(),
                sorted.getLast());
    }
}
