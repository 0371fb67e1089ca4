// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.diagnostics;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import warren.lab.Command;
import warren.lab.Lan;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;

/// Checks the packaged alert rules and dashboard against Prometheus and a real node.
@Tag("root")
@Tag("long")
final class MonitoringTest {
    private static final Path FILES = Path.of("../../packaging/monitoring").toAbsolutePath();
    private static final Path RULES = FILES.resolve("alerts.yml");
    private static final String TARGET = "10.9.0.1:9586";

    @Test
    void everyAlertPassesItsUnitTest() throws IOException {
        Path tests = FILES.resolve("alerts-test.yml");
        assertEquals(matches(RULES, "alert: (\\w+)"), matches(tests, "alertname: (\\w+)"));
        Command.run(Prometheus.program("promtool"), "test", "rules", tests.toString()).orFail();
    }

    @Test
    void aRealNodeFillsTheDashboardAndTriggersAlerts() throws IOException {
        try (Lan lan = new Lan()) {
            WarrenNode a = Dist.node(lan, "a", 1);
            WarrenNode b = Dist.node(lan, "b", 2);
            Prometheus prometheus = new Prometheus(lan.machine("monitor", 3), TARGET, RULES);
            a.machine()
                    .write(
                            "/etc/warren/agent.conf",
                            WarrenNode.CONFIGURATION + "metrics = " + TARGET + "\n");
            a.init();
            b.join(a);
            a.warren("invite").orFail();
            prometheus.awaitData("warren_members{state='alive'} == 2");
            prometheus.awaitData("warren_peer_latency_seconds{name='b'} > 0");

            String metrics = b.machine().sh("curl -fsS --noproxy '*' " + TARGET + "/metrics");
            b.machine()
                    .runWithInput(metrics, Prometheus.program("promtool"), "check", "metrics")
                    .orFail();
            matches(RULES, "(warren_\\w+(\\{.*?})?)").forEach(prometheus::awaitData);

            // The problem panels need a failure; the peer panels need a live peer.
            List<String> queries = dashboardQueries();
            queries.stream()
                    .filter(query -> !query.contains("warren_problems"))
                    .forEach(prometheus::awaitData);
            lan.cable(2, false);
            queries.stream()
                    .filter(query -> query.contains("warren_problems"))
                    .forEach(prometheus::awaitData);
            prometheus.awaitData("ALERTS{alertname='WarrenMembersDead', cluster!=''}");
            prometheus.awaitData("ALERTS{alertname='WarrenNodeIsolated'}");

            a.stopAgent("KILL");
            prometheus.awaitData("ALERTS{alertname='WarrenAgentDown'}");
        }
    }

    /// Each query, restricted to results that have the labels which its legend shows.
    private static List<String> dashboardQueries() {
        List<JsonNode> targets =
                JsonMapper.shared().readTree(FILES.resolve("dashboard.json")).findParents("expr");
        assertFalse(targets.isEmpty());
        return targets.stream().map(MonitoringTest::query).toList();
    }

    private static String query(JsonNode target) {
        String query =
                target.get("expr")
                        .asString()
                        .replace("$job", "warren")
                        .replace("$instance", TARGET)
                        .replace("$__rate_interval", "1m");
        return Pattern.compile("\\{\\{(\\w+)}}")
                .matcher(target.get("legendFormat").asString())
                .results()
                .map(label -> " unless on (" + label.group(1) + ") vector(0)")
                .collect(joining("", "(" + query + ")", ""));
    }

    private static List<String> matches(Path file, String regex) throws IOException {
        List<String> found =
                Pattern.compile(regex)
                        .matcher(Files.readString(file))
                        .results()
                        .map(match -> match.group(1))
                        .distinct()
                        .toList();
        assertFalse(found.isEmpty(), file + " has no " + regex);
        return found;
    }
}
