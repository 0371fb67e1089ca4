// SPDX-License-Identifier: Apache-2.0
package warren.bench.dns;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import warren.lab.DockerCluster;
import warren.lab.UpstreamDns;
import warren.linux.namespace.NetworkNamespace;

/// Compares lookup latency with Docker's own resolver, then measures the agent's memory.
public final class DnsBenchmark {

    private DnsBenchmark() {}

    public static void main(String[] args) throws IOException, InterruptedException {
        if (args.length > 1 || (args.length == 1 && !args[0].matches("\\d{1,3}"))) {
            System.err.println(
                    "usage: testing/bench/dns [CONTAINERS]    default 250; 0 measures only latency");
            System.exit(2);
        }
        int containers = args.length == 0 ? 250 : Integer.parseInt(args[0]);
        String launcher = Objects.requireNonNull(System.getProperty("warren.launcher"));
        String latency = measure(launcher, cluster -> LookupLatency.table(cluster.onA));
        System.out.println(latency);
        if (containers == 0) {
            return;
        }
        System.out.println(
                "| Added by " + containers + " containers | RSS (MiB) | Live heap (MiB) |");
        System.out.println("|---|---|---|");
        measure(launcher, cluster -> AgentMemory.growth(cluster, containers)).print("Agent");
    }

    private interface Measurement<T> {
        T run(DockerCluster cluster) throws IOException, InterruptedException;
    }

    private static <T> T measure(String launcher, Measurement<T> measurement)
            throws IOException, InterruptedException {
        try (DockerCluster cluster = new DockerCluster(launcher);
                NetworkNamespace gateway = NetworkNamespace.open(cluster.gateway.network());
                UpstreamDns _ =
                        gateway.run(() -> new UpstreamDns(DockerCluster.GATEWAY, "192.0.2.7"))) {
            cluster.onB.run("remote", List.of("--network=warren"), "sleep", "inf");
            return measurement.run(cluster);
        }
    }
}
