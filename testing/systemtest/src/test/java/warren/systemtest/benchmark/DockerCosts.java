// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.benchmark;

import java.io.IOException;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.IntFunction;
import warren.lab.DockerCluster;
import warren.lab.StandInImages;
import warren.systemtest.Dist;
import warren.systemtest.benchmark.Costs.Cost;

/// Starts and removes containers under real Docker. All containers have the alias `web`, every
/// second container has an access rule, and every tenth keeps data.
final class DockerCosts implements AutoCloseable {
    private static final int ROUNDS = 12;
    private static final String PLAIN = "--network name=warren,alias=web";
    private static final String PROTECTED = PLAIN + ",driver-opt=warren.allow=web:80";

    private final Costs costs;
    private final int size;
    private final DockerCluster cluster = new DockerCluster(Dist.launcher());

    private int started;

    DockerCosts(Costs costs, int containers) {
        this.costs = costs;
        this.size = containers;
    }

    void measure() throws IOException {
        StandInImages.busybox(cluster.onA);
        for (int i = 0; i < size; i++) {
            run("c" + i, i % 10 == 9 ? withData(i) : i % 2 == 0 ? PROTECTED : PLAIN);
        }
        for (int i = size; i < 100; i += 3) { // so that both agents are about equally warm
            run("warm-up", PROTECTED);
            remove("warm-up");
        }
        Costs.Idle idle = Costs.idle(cluster.a);

        costs.add("Docker: idle agent, % of a core", size, 100 * idle.mean());
        cluster.a.machine().sh("docker network create one && docker network create two");
        SequencedMap<String, Costs.Operation> cycles = new LinkedHashMap<>();
        cycles.put("on Docker's bridge", cycle(true, _ -> ""));
        // Like a container on Warren, which also has an interface on `docker_gwbridge`.
        cycles.put("on two bridges", cycle(true, _ -> "--network one --network two"));
        cycles.put("on Warren", cycle(true, round -> round % 2 == 0 ? PROTECTED : PLAIN));
        cycles.put("with a reused name", cycle(false, _ -> PLAIN));
        cycles.put("with data", cycle(true, _ -> withData(started)));
        List<Cost> results =
                Costs.measureInTurns(
                        cluster.a, idle.typical(), ROUNDS, List.copyOf(cycles.values()));
        Iterator<Cost> next = results.iterator();
        for (String row : cycles.keySet()) {
            Cost cost = next.next();
            costs.add("Docker: run " + row, size, cost);
            costs.add(
                    "Docker: run " + row + ", against a bridge",
                    size,
                    cost.wall() / results.getFirst().wall());
        }
        costs.add("Docker: RSS, MiB", size, Samples.residentMebibytes(cluster.a));
    }

    private static String withData(int number) {
        return "--network warren --volume data" + number + ":/data";
    }

    /// The wall time is that of `docker run`. The CPU time includes the removal.
    private Costs.Operation cycle(boolean newName, IntFunction<String> options) {
        return round -> {
            String name = newName ? "new" + started++ : "reused";
            double millis = Costs.millis(() -> run(name, options.apply(round)));
            Costs.settle(size);
            remove(name);
            Costs.settle(size);
            return millis;
        };
    }

    private void run(String name, String options) {
        cluster.a
                .machine()
                .sh("docker run --detach --name %s %s busybox sleep 1d".formatted(name, options));
    }

    private void remove(String name) {
        cluster.onA.docker("rm", "--force", name).orFail();
    }

    @Override
    public void close() {
        cluster.close();
    }
}
