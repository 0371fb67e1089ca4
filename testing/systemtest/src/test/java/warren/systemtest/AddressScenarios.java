// SPDX-License-Identifier: Apache-2.0
package warren.systemtest;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import warren.lab.Await;
import warren.systemtest.ParityScenarios.Scenario;

/// The [ParityScenarios] about published ports and about the addresses that programs see.
final class AddressScenarios {
    /// Postgres's `samenet`: whether `getifaddrs` reports a subnet that contains the argument.
    private static final String SAMENET =
            """
            const local = new net.BlockList();
            for (const { address, cidr, family } of Object.values(os.networkInterfaces()).flat())
                local.addSubnet(address, Number(cidr.split('/')[1]), family);
            local.check(process.argv[1]) ? 'samenet' : 'foreign'
            """;

    /// The kill switch of a VPN sidecar, as the container's first action.
    private static final String KILL_SWITCH =
            """
            local=$(ip -4 route show scope link | cut -d ' ' -f 1 | paste -sd,)
            /usr/sbin/nft "table ip vpn { chain outbound { type filter hook output priority 0;
                oif lo accept; ip daddr { $local } accept; reject; }; }"
            busybox wget -qO- db/hostname
            ping -c1 -W1 10.9.0.9 >/dev/null 2>&1 || echo blocked
            """;

    private AddressScenarios() {}

    static List<Scenario> all() {
        return List.of(
                new Scenario(
                        "published ports of servers on $HOSTNAME, 0.0.0.0 and the default route's address",
                        "refused refused refused refused web web web refused",
                        AddressScenarios::boundServers),
                new Scenario(
                        "a published port is open to the host's other networks",
                        "blue-client",
                        d ->
                                d.sh(
                                        "client",
                                        "busybox wget -qO- "
                                                + Deployment.addressOf(d.near.machine())
                                                + ":8004/hostname")),
                new Scenario(
                        "samenet with every engine",
                        "docker samenet podman samenet containerd samenet",
                        AddressScenarios::samenetOfEngines),
                new Scenario(
                        "samenet on an isolated network",
                        "samenet foreign",
                        d ->
                                samenet(d, "blue-client", d.far.address("blue-db", "blue"))
                                        + " "
                                        + samenet(
                                                d,
                                                "blue-client",
                                                d.far.address("green-db", "green"))),
                new Scenario(
                        "a VPN sidecar that allows only on-link subnets",
                        "broker1 blocked",
                        AddressScenarios::killSwitch),
                new Scenario(
                        "published ports between every pair of engines",
                        "docker: docker podman containerd"
                                + " podman: docker podman containerd"
                                + " containerd: docker podman containerd",
                        AddressScenarios::publishedBetweenEngines),
                new Scenario(
                        "podman network reload", "podman podman", AddressScenarios::podmanReload));
    }

    /// The client starts before the servers, and its UDP flows must not stay refused. Nothing ever
    /// listens on the last port.
    private static String boundServers(Deployment d) {
        d.start(
                d.near,
                "bound",
                "--network=warren --hostname=bound -p 3000-3003:3000-3003 -p 3000-3003:3000-3003/udp");
        String host = Deployment.addressOf(d.near.machine());
        String[] client =
                EchoServer.client(
                        Stream.of(3000, 3001, 3002, 3003).map(it -> host + ":" + it).toList());
        String before = d.outside.run(client).orFail().out();
        String source =
                Manual.find("src (\\S+)", d.sh("bound", "ip route get 10.9.0.9")).getFirst();
        String[] server = EchoServer.server("web", "bound:3000", "0.0.0.0:3001", source + ":3002");
        d.near.docker(
                        Stream.concat(Stream.of("exec", "--detach", "bound"), Stream.of(server))
                                .toArray(String[]::new))
                .orFail();
        Await.until("the servers listen", () -> d.sh("bound", "ss -Hltn").contains(":3002 "));
        return before + d.outside.run(client).orFail().out();
    }

    private static String samenetOfEngines(Deployment d) {
        return d.engines().getFirst().servers.stream()
                .map(
                        server -> {
                            String other =
                                    d.engines()
                                            .getLast()
                                            .get(server.engine())
                                            .addresses()
                                            .getFirst();
                            // On one host, there is no second container of that engine.
                            String neighbour =
                                    other.equals(server.addresses().getFirst())
                                            ? other.replaceFirst("\\d+$", "99")
                                            : other;
                            return server.engine()
                                    + " "
                                    + samenetOfProcess(d, server.pid(), neighbour);
                        })
                .collect(Collectors.joining(" "));
    }

    private static String samenet(Deployment d, String container, String address) {
        return samenetOfProcess(d, d.pid(container), address);
    }

    private static String samenetOfProcess(Deployment d, String pid, String address) {
        return d.near.machine()
                .run("nsenter", "--net", "--target=" + pid, "node", "--print", SAMENET, address)
                .orFail()
                .out();
    }

    private static String killSwitch(Deployment d) {
        // Docker before 28 starts the process without waiting for the agent.
        String await =
                "20.10".equals(System.getProperty("warren.docker"))
                        ? "until ip route show scope link | grep -q 'eth0.*\\(metric\\|kernel\\)'; do sleep 0.1; done; "
                        : "";
        return d.near.runAttached(
                        List.of("--network=warren", "--cap-add=NET_ADMIN"),
                        "sh",
                        "-ec",
                        await + KILL_SWITCH)
                .orFail()
                .out();
    }

    /// Each host's containers connect to each host's ports. Equal results are listed once.
    private static String publishedBetweenEngines(Deployment d) {
        d.awaitFastPath();
        return d.engineServers().stream()
                .flatMap(client -> d.engines().stream().map(host -> connect(client, host.servers)))
                .distinct()
                .collect(Collectors.joining(" "));
    }

    private static String connect(Engines.Server client, List<Engines.Server> servers) {
        List<String> ports = servers.stream().map(Engines.Server::published).toList();
        return client.engine() + ": " + client.run(EchoServer.client(ports));
    }

    private static String podmanReload(Deployment d) {
        Engines near = d.engines().getFirst();
        Engines.Server server = near.get("podman");
        List<String> before = server.addresses();
        near.podman.podman("network", "reload", server.name()).orFail();
        assertEquals(before, server.addresses());
        d.awaitFastPath();
        Engines.Server client = d.engines().getLast().get("podman");
        client.run("ping", "-c1", "-w60", before.getFirst());
        return client.run(EchoServer.client(List.of(before.getFirst() + ":80")))
                + " "
                + server.machine()
                        .run(EchoServer.client(List.of(server.published())))
                        .orFail()
                        .out();
    }
}
