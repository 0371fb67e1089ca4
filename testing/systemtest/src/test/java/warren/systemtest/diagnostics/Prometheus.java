// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.diagnostics;

import java.nio.file.Path;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import warren.lab.Await;
import warren.lab.Fixtures;
import warren.lab.Machine;
import warren.lab.Running;

/// Debian's Prometheus on a lab machine. It stops with the machine.
final class Prometheus {
    private static final String ADDRESS = "127.0.0.1:9090";

    private final Machine machine;
    private final Running server;

    /// Scrapes `target` as the job `warren`, and evaluates `rules`, every second.
    Prometheus(Machine machine, String target, Path rules) {
        this.machine = machine;
        machine.write(
                "/run/prometheus.yml",
                """
                global: {scrape_interval: 1s, evaluation_interval: 1s}
                rule_files: ['%s']
                scrape_configs:
                  - job_name: warren
                    static_configs:
                      - targets: ['%s']
                """
                        .formatted(rules, target));
        server =
                machine.start(
                        machine.file("/run/prometheus.log"),
                        program("prometheus"),
                        "--config.file=/run/prometheus.yml",
                        "--storage.tsdb.path=/run/prometheus",
                        "--web.listen-address=" + ADDRESS);
        server.await(
                "Prometheus is ready",
                Await.TIMEOUT,
                () -> machine.succeeds("curl", "-f", "--noproxy", "*", ADDRESS + "/-/ready"));
    }

    static String program(String name) {
        return Fixtures.path("debian-root", "trixie", "prometheus", "promtool") + "/wrap/" + name;
    }

    /// Waits until the query returns a finite value. An invalid query fails at once.
    void awaitData(String query) {
        server.await("data for " + query, Await.TIMEOUT, () -> hasData(query));
    }

    private boolean hasData(String query) {
        String body =
                machine.run(
                                "curl",
                                "-sS",
                                "--fail-with-body",
                                "--noproxy",
                                "*",
                                "--data-urlencode",
                                "query=" + query,
                                ADDRESS + "/api/v1/query")
                        .orFail()
                        .out();
        JsonNode series = JsonMapper.shared().readTree(body).at("/data/result");
        return series.valueStream()
                .anyMatch(one -> !one.at("/value/1").asString().matches("NaN|[+-]Inf"));
    }
}
