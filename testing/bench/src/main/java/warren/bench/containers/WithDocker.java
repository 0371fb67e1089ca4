// SPDX-License-Identifier: Apache-2.0
package warren.bench.containers;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import warren.lab.Docker;
import warren.lab.Machine;

/// Two machines, each with its own Docker daemon and containers on a network `warren`.
final class WithDocker {
    private static final int STARTS = 9;

    private WithDocker() {}

    /// Docker's overlay driver with its defaults, so its VXLAN is not encrypted. The two daemons
    /// form a Swarm.
    static TwoHosts overlay() {
        TwoHosts hosts = TwoHosts.bare("Docker's overlay driver");
        Docker a = start(hosts.a());
        Docker b = start(hosts.b());
        a.docker("swarm", "init", "--advertise-addr=10.9.0.1").orFail();
        String token = a.docker("swarm", "join-token", "--quiet", "worker").orFail().out().strip();
        b.docker("swarm", "join", "--token", token, "10.9.0.1:2377").orFail();
        // Docker reserves an address on each machine, which must not collide with a container's.
        String addresses = "--subnet=10.100.0.0/24 --ip-range=10.100.0.128/25";
        String create = "network create --driver=overlay --attachable " + addresses + " warren";
        a.docker(create.split(" ", -1)).orFail();
        runContainers(hosts, a, b);
        return hosts;
    }

    /// A user-defined bridge on one machine.
    static TwoHosts bridge() {
        TwoHosts hosts = TwoHosts.single("Docker's bridge driver");
        Docker docker = start(hosts.a());
        docker.docker("network", "create", "--subnet=10.100.0.0/24", "warren").orFail();
        runContainers(hosts, docker, docker);
        return hosts;
    }

    /// Adds Docker containers to nodes that have none yet.
    static TwoHosts warren(TwoHosts nodes) {
        Docker a = enable(nodes.a());
        runContainers(nodes, a, nodes.b().equals(nodes.a()) ? a : enable(nodes.b()));
        return nodes;
    }

    private static Docker enable(Machine node) {
        Docker docker = start(node);
        node.sh(TwoHosts.LAUNCHER + " docker enable");
        return docker;
    }

    private static Docker start(Machine machine) {
        Docker docker = new Docker(machine);
        docker.start();
        return docker;
    }

    private static void runContainers(TwoHosts hosts, Docker a, Docker b) {
        run(a, hosts.a(), "ca", TwoHosts.CA);
        run(b, hosts.b(), "cb", TwoHosts.CB);
    }

    /// Also names the container's namespace for `ip netns`.
    private static void run(Docker docker, Machine machine, String name, String address) {
        List<String> options = List.of("--network=warren", "--ip=" + address);
        docker.run(name, options, "/usr/bin/sleep", "100000");
        String sandbox = "docker inspect --format {{.NetworkSettings.SandboxKey}} " + name;
        machine.sh(
                "touch %1$s; mount --bind $(%2$s) %1$s".formatted("/run/netns/" + name, sandbox));
    }

    /// Times `docker run` of a no-op container, one at a time, alternating between the default
    /// bridge (no DNS names), a user-defined bridge, Docker's overlay and Warren.
    static String starts(TwoHosts overlay, TwoHosts warren) {
        warren.a().sh("docker network create own");
        double[][] times = new double[4][STARTS];
        for (int i = 0; i < STARTS; i++) {
            times[0][i] = start(warren.a(), "bridge");
            times[1][i] = start(warren.a(), "own");
            times[2][i] = start(overlay.a(), "warren");
            times[3][i] = start(warren.a(), "warren");
        }
        Stream.of(times).forEach(Arrays::sort);
        int median = STARTS / 2;
        return "`docker run`, median of %d: %.0f ms on Docker's default bridge, %.0f on a bridge network, %.0f on its overlay, %.0f on warren"
                .formatted(
                        STARTS,
                        times[0][median],
                        times[1][median],
                        times[2][median],
                        times[3][median]);
    }

    /// Milliseconds to run a container that exits immediately.
    private static double start(Machine machine, String network) {
        long start = System.nanoTime();
        machine.sh(
                """
                docker run --rm --network %s --volume /bin:/bin:ro --volume /lib:/lib:ro \
                  --volume /lib64:/lib64:ro --volume /usr:/usr:ro empty /usr/bin/true
                """
                        .formatted(network));
        return (System.nanoTime() - start) / 1e6;
    }
}
