// SPDX-License-Identifier: Apache-2.0
package warren.systemtest;

import java.util.ArrayList;
import java.util.List;
import warren.lab.Await;
import warren.lab.Containerd;
import warren.lab.Docker;
import warren.lab.Machine;
import warren.lab.Podman;
import warren.lab.Running;

/// One container each of Docker, Podman and containerd on one host. Each runs an [EchoServer] that
/// answers with the engine's name on port 80, which is published.
public final class Engines {
    /// `ctr` has no option for ports. It uses the first network configuration.
    private static final String CONTAINERD_NETWORK =
            """
            {"cniVersion": "1.0.0", "name": "published", "plugins": [%s, {"type": "portmap", "runtimeConfig":
              {"portMappings": [{"hostPort": 8003, "containerPort": 80, "protocol": "tcp"},
                                {"hostPort": 8003, "containerPort": 80, "protocol": "udp"}]}}]}
            """;

    private static final String BRIDGE_PLUGINS =
            """
            {"type": "bridge", "isDefaultGateway": true, "ipMasq": true, "hairpinMode": true,
             "ipam": {"type": "host-local", "subnet": "10.77.0.0/24"}}, {"type": "firewall"}
            """;

    /// @param pid of its first process, on the machine
    /// @param published the host's `ADDRESS:PORT` for it
    public record Server(
            String engine, String name, Machine machine, String pid, String published) {
        public String run(String... command) {
            return Deployment.inContainer(machine, pid, command).orFail().out().strip();
        }

        /// IPv4 first.
        public List<String> addresses() {
            return Manual.find(
                    "inet6? ([0-9a-f.:]+)",
                    run("ip", "-o", "address", "show", "eth0", "scope", "global"));
        }
    }

    public final Podman podman;
    public final Containerd containerd;
    public final Running ctr;
    public final List<Server> servers = new ArrayList<>();
    private final Machine machine;

    /// @param enableWarren enables Warren's CNI plugin; null for the engines' own bridges
    public Engines(Docker docker, Runnable enableWarren) {
        machine = docker.machine();
        podman = Podman.withCni(machine);
        containerd = new Containerd(machine);
        boolean onBridges = enableWarren == null;
        if (onBridges) {
            machine.sh("mkdir -p /etc/cni/net.d /opt/cni; ln -s /usr/lib/cni /opt/cni/bin");
        } else {
            enableWarren.run();
        }

        docker.run(name("docker"), options("warren", 8001), server("docker"));
        add("docker", docker.inspect(name("docker"), "{{.State.Pid}}"), 8001);

        podman.run(
                name("podman"), options(onBridges ? "podman" : "warren", 8002), server("podman"));
        add(
                "podman",
                podman.podman("inspect", "--format={{.State.Pid}}", name("podman")).orFail().out(),
                8002);

        String file = "/etc/cni/net.d/00-published.conflist";
        machine.write(
                file,
                CONTAINERD_NETWORK.formatted(
                        onBridges ? BRIDGE_PLUGINS : "{\"type\": \"warren\"}"));
        ctr = containerd.run(name("containerd"), server("containerd"));
        machine.sh("rm " + file);
        add(
                "containerd",
                Manual.find("(\\d+) +RUNNING", containerd.ctr("task", "list").out()).getFirst(),
                8003);
    }

    public Server get(String engine) {
        return servers.stream().filter(it -> it.engine.equals(engine)).findFirst().orElseThrow();
    }

    private String name(String engine) {
        return engine + "-" + machine.name();
    }

    /// With an explicit address, or an older docker-proxy replies to UDP from another one.
    private List<String> options(String network, int port) {
        String publish = "--publish=" + Deployment.addressOf(machine) + ":" + port + ":80";
        return List.of("--network=" + network, publish, publish + "/udp");
    }

    private static String[] server(String engine) {
        return EchoServer.server(engine, "0.0.0.0:80");
    }

    private void add(String engine, String pid, int port) {
        Server server =
                new Server(
                        engine,
                        name(engine),
                        machine,
                        pid.strip(),
                        Deployment.addressOf(machine) + ":" + port);
        Await.until(server.name + " listens", () -> server.run("ss", "-Hltn").contains(":80 "));
        servers.add(server);
    }
}
