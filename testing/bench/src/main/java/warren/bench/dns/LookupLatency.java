// SPDX-License-Identifier: Apache-2.0
package warren.bench.dns;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import warren.lab.DnsProbe;
import warren.lab.Docker;
import warren.lab.LabException;
import warren.linux.namespace.NetworkNamespace;

/// Times UDP queries from a container on a bridge and from one on Warren, in alternating rounds.
final class LookupLatency {
    private static final int WARMUP_ROUNDS = 20;
    private static final int ROUNDS = 50;
    private static final int QUERIES_PER_ROUND = 200;

    private LookupLatency() {}

    static String table(Docker docker) throws IOException {
        docker.docker("network", "create", "plain").orFail();
        docker.run("bridged", List.of("--network=plain"), "sleep", "inf");
        docker.run("client", List.of("--network=warren"), "sleep", "inf");
        try (NetworkNamespace bridge = NetworkNamespace.open(docker.namespace("bridged"));
                NetworkNamespace warren = NetworkNamespace.open(docker.namespace("client"))) {
            return "| Name | Docker: median, p99 (us) | Warren: median, p99 (us) | Ratio |\n"
                    + "|---|---|---|---|\n"
                    + row("Container", new Series(bridge, "bridged"), new Series(warren, "remote"))
                    + row(
                            "External",
                            new Series(bridge, "www.example"),
                            new Series(warren, "www.example"));
        }
    }

    private static String row(String label, Series docker, Series warren) throws IOException {
        for (int round = 0; round < WARMUP_ROUNDS + ROUNDS; round++) {
            docker.runRound();
            warren.runRound();
        }
        return String.format(
                Locale.ROOT,
                "| %s | %.0f, %.0f | %.0f, %.0f | %.2f |%n",
                label,
                docker.micros(0.5),
                docker.micros(0.99),
                warren.micros(0.5),
                warren.micros(0.99),
                warren.micros(0.5) / docker.micros(0.5));
    }

    private record Series(NetworkNamespace client, String name, List<Long> nanos) {
        Series(NetworkNamespace client, String name) {
            this(client, name, new ArrayList<>());
        }

        void runRound() throws IOException {
            nanos.addAll(client.run(this::timeQueries));
        }

        private List<Long> timeQueries() throws IOException {
            List<Long> times = new ArrayList<>();
            for (int i = 0; i < QUERIES_PER_ROUND; i++) {
                DnsProbe.Reply reply = DnsProbe.timedQuery(name, Duration.ofSeconds(10));
                if (reply.outcome() != DnsProbe.Outcome.ANSWER) {
                    throw new LabException(name + ": " + reply.outcome());
                }
                times.add(reply.nanos());
            }
            return times;
        }

        double micros(double quantile) {
            List<Long> sorted =
                    nanos.subList(WARMUP_ROUNDS * QUERIES_PER_ROUND, nanos.size()).stream()
                            .sorted()
                            .toList();
            return sorted.get((int) (quantile * sorted.size())) / 1e3;
        }
    }
}
