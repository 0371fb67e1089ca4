// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.benchmark;

import static warren.systemtest.benchmark.Samples.residentMebibytes;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.cluster.node.AbsentMembers;
import warren.cluster.node.MemberState;
import warren.lab.Lan;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;
import warren.systemtest.WebPage;

/// `./dev bench monitoring`: the cost of metrics and `warren web`. Three agents run side by side,
/// each with the same [AbsentMembers]. They differ only in their metrics settings.
@Tag("root")
final class MonitoringBenchmark {
    private static final String LISTENER = "127.0.0.1:9586";
    private static final int SCRAPES = 14;
    private static final int SCRAPE_INTERVAL_SECONDS = 5;
    private static final int PAGE_LOADS = 3;

    private final Samples samples = new Samples();

    @Test
    void costs() throws IOException, InterruptedException {
        try (Lan one = new Lan();
                Lan two = new Lan();
                Lan three = new Lan()) {
            WarrenNode off = prepare(one, "");
            WarrenNode on = prepare(two, "metrics = " + LISTENER + "\n");
            WarrenNode summary =
                    prepare(three, "metrics = " + LISTENER + "\nmetrics-per-peer = off\n");
            List<WarrenNode> nodes = List.of(off, on, summary);
            nodes.forEach(WarrenNode::launchAgent);
            nodes.forEach(node -> node.await("it has peers", agent -> !agent.peers().isEmpty()));
            for (int round = 0; round < SCRAPES; round++) {
                for (int second = 0; second < SCRAPE_INTERVAL_SECONDS; second++) {
                    Thread.sleep(Duration.ofSeconds(1));
                    // Until then, the agents still hold memory from their start.
                    if (round >= SCRAPES * 2 / 3) {
                        sampleMemory(off, on, summary);
                    }
                }
                String row = round == 0 ? "First scrape" : "Later scrapes";
                scrape(on, row);
                scrape(summary, row + ", per-peer off");
            }
            loadPage(on);
        } finally {
            samples.print();
        }
    }

    private static WarrenNode prepare(Lan lan, String settings) throws IOException {
        WarrenNode node = Dist.node(lan, "a", 1);
        lan.gateway("out", 254);
        node.init();
        node.stopAgent("TERM");
        new AbsentMembers(Integer.getInteger("warren.members", 1000) - 1, "10.200.0", 1)
                .saveIn(node.machine().file("/var/lib/warren/records"), MemberState.ALIVE);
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
        samples.add(row + ", ms", Double.parseDouble(seconds) * 1000);
        List<String> lines = Files.readAllLines(node.machine().file("/run/metrics"));
        samples.add(row + ", series", lines.stream().filter(line -> !line.startsWith("#")).count());
    }

    private void sampleMemory(WarrenNode off, WarrenNode on, WarrenNode summary) {
        double without = residentMebibytes(off);
        samples.add("RSS, metrics off, MiB", without);
        samples.add("RSS growth, MiB", residentMebibytes(on) - without);
        samples.add("RSS growth, per-peer off, MiB", residentMebibytes(summary) - without);
    }

    private void loadPage(WarrenNode node) {
        try (WebPage page = new WebPage(node)) {
            for (int load = 0; load < PAGE_LOADS; load++) {
                String[] millis = page.run("first-paint").strip().split(" ", -1);
                samples.add("First paint, ms", Double.parseDouble(millis[0]));
                samples.add("Matrix drawn, ms", Double.parseDouble(millis[1]));
            }
        }
    }
}
