// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.benchmark;

import java.io.IOException;
import java.util.function.IntFunction;
import warren.lab.DockerCluster;
import warren.lab.StandInImages;
import warren.systemtest.Dist;
import warren.systemtest.benchmark.Costs.Cost;

/// Starts and removes containers under real Docker. All containers have the alias `web`, every
/// second container has an access rule, and every tenth keeps data.
final class DockerCosts implements AutoCloseable {
    private static final int ROUNDS = 8;
    private static final String PLAIN = "--network name=warren,alias=web";
    private static final String PROTECTED = PLAIN + ",driver-opt=warren.allow=web:80";

    private final Costs costs;
    private final int size;
    private final DockerCluster cluster = new DockerCluster(Dist.launcher());
    private double idleShare;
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
        idleShare = idle.typical();
        costs.add("Docker: idle agent, % of a core", size, 100 * idle.mean());
        Cost bridge = cycle("on Docker's bridge", true, _ -> "");
        // Like a container on Warren, which also has an interface on `docker_gwbridge`.
        cluster.a.machine().sh("docker network create one && docker network create two");
        Cost twoBridges = cycle("on two bridges", true, _ -> "--network one --network two");
        Cost warren = cycle("on Warren", true, round -> round % 2 == 0 ? PROTECTED : PLAIN);
        Cost reused = cycle("with a reused name", false, _ -> PLAIN);
        cycle("with data", true, _ -> withData(started));
        costs.add(
                "Docker: run on two bridges, against one", size, twoBridges.wall() / bridge.wall());
        costs.add("Docker: run on Warren, against a bridge", size, warren.wall() / bridge.wall());
        costs.add(
                "Docker: run with a reused name, against a bridge",
                size,
                reused.wall() / bridge.wall());
        costs.add("Docker: RSS, MiB", size, Samples.residentMebibytes(cluster.a));
    }

    private static String withData(int number) {
        return "--network warren --volume data" + number + ":/data";
    }

    /// The wall time is that of `docker run`. The CPU time includes the removal.
    private Cost cycle(String row, boolean newName, IntFunction<String> options)
            throws IOException {
        Cost cost =
                Costs.measure(
                        cluster.a,
                        idleShare,
                        ROUNDS,
                        round -> {
                            String name = newName ? "new" + started++ : "reused";
                            double millis = Costs.millis(() -> run(name, options.apply(round)));
                            Costs.settle(size);
                            remove(name);
                            Costs.settle(size);
                            return millis;
                        });
        costs.add("Docker: run " + row, size, cost);
        return cost;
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
