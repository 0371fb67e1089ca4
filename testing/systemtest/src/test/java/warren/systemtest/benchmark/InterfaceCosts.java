// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.benchmark;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import warren.control.AgentClient;
import warren.control.AttachRequest;
import warren.control.DetachRequest;
import warren.lab.AgentCalls;
import warren.lab.Await;
import warren.lab.CniPlugins;
import warren.lab.DnsProbe;
import warren.lab.Lan;
import warren.lab.Machine;
import warren.lab.WarrenNode;
import warren.linux.namespace.NetworkNamespace;
import warren.systemtest.Dist;
import warren.systemtest.WebPage;
import warren.systemtest.benchmark.Costs.Cost;

/// The commands, the API, the plugins, DNS, the metrics and the web view, on a node with many
/// network namespaces. Half of them have an access rule, which the seed chooses.
final class InterfaceCosts implements AutoCloseable {
    private static final int ROUNDS = 12;
    private static final int CHANGES = 4;
    private static final int LOOKUPS = 1000;

    /// Adds a container with a plugin, prints the time of that in microseconds, and removes the
    /// container if its name is `race`. The arguments are that name, the plugin, its input, and for
    /// netavark its two subcommands.
    private static final String PLUGIN =
            """
            call() {
              CNI_COMMAND=$1 CNI_CONTAINERID=$name CNI_NETNS=/run/netns/$name CNI_IFNAME=eth0 \\
                CNI_PATH=$path PATH=$path:$PATH "$plugin" ${2:+"$2" /run/netns/$name} <<<"$input" >/dev/null
            }
            name=$0 plugin=$1 input=$2 path=/opt/cni/bin:/usr/lib/cni:/usr/libexec/cni
            ip netns add $name
            start=${EPOCHREALTIME/./}
            call ADD "${3:-}"
            echo $((${EPOCHREALTIME/./} - start))
            [ $name = race ] || exit 0
            call DEL "${4:-}"
            ip netns delete $name
            """;

    /// A veth pair with masquerading and without a bridge, like ours.
    private static final String PTP =
            """
            {"cniVersion":"1.0.0","name":"race","ipMasq":true,
             "ipam":{"type":"host-local","dataDir":"/run/ipam","ranges":[[{"subnet":"10.77.0.0/16"}]]}}""";

    private static final String CNI =
            """
            {"cniVersion":"1.0.0","name":"warren","type":"warren"}""";

    private static final String NETAVARK =
            """
            {"container_id":"c0ffee","container_name":"race","network_options":{"interface_name":"eth0"},
             "network":{"name":"warren","id":"5e1f","driver":"warren"}}""";

    private final Costs costs;
    private final int size;
    private final Lan lan = new Lan();
    private final WarrenNode node = Dist.node(lan, "a", 1);
    private double idleShare;

    InterfaceCosts(Costs costs, int containers) {
        this.costs = costs;
        this.size = containers;
    }

    void measure() throws IOException {
        WarrenNode peer = Dist.node(lan, "b", 2);
        CniPlugins.own(node.machine());
        node.init();
        peer.join(node);
        peer.container("db", null);
        node.warren("cni", "enable").orFail();
        Random random = new Random(Long.getLong("warren.seed", 1));
        for (int i = 0; i < size; i++) {
            node.container(
                    "c" + i,
                    null,
                    i % 2 == 0
                            ? null
                            : "db, c%d:%d"
                                    .formatted(random.nextInt(size), 1 + random.nextInt(9000)));
        }
        Costs.Idle idle = Costs.idle(node);
        idleShare = idle.typical();
        costs.add("Idle agent, % of a core", size, 100 * idle.mean());
        costs.add("RSS, MiB", size, Samples.residentMebibytes(node));
        commands();
        changes();
        lookups();
        monitoring();
        restart();
    }

    private void commands() throws IOException {
        List<Cost> both =
                Costs.measureInTurns(
                        node, idleShare, ROUNDS, List.of(timed("version"), timed("status")));
        Cost version = both.getFirst();
        Cost status = both.getLast();
        costs.add("warren version", size, version);
        costs.add("warren status", size, status);
        costs.add("warren status, against warren version", size, status.wall() / version.wall());
        command("peers");
        command("containers");
        Cost why = command("why", "c0", "db");
        assertTrue(
                why.wall() - status.wall() <= 1000, "why takes over a second longer than status");
        row("API: status", _ -> Costs.millis(() -> node.ask(AgentCalls::status)));
    }

    @CanIgnoreReturnValue
    private Cost command(String... words) throws IOException {
        return row("warren " + words[0], timed(words));
    }

    private Costs.Operation timed(String... words) {
        return _ -> Costs.millis(() -> node.warren(words).orFail());
    }

    @CanIgnoreReturnValue
    private Cost row(String title, Costs.Operation operation) throws IOException {
        Cost cost = Costs.measure(node, idleShare, ROUNDS, operation);
        costs.add(title, size, cost);
        return cost;
    }

    /// The wall time is that of adding a container. The CPU time includes its removal.
    private void changes() throws IOException {
        node.machine().sh("ip netns add extra");
        var request = new AttachRequest("extra", "/run/netns/extra", null, null);
        change(
                "API: attach",
                _ -> {
                    double millis = Costs.millis(() -> node.ask(agent -> agent.attach(request)));
                    node.ask(agent -> agent.detach(new DetachRequest("extra")));
                    return millis;
                });
        // The first CNI container of a node also adds routing rules, so one container stays.
        plugin(node.machine(), "resident", "warren", CNI);
        change("CNI: ADD", _ -> plugin(node.machine(), "race", "warren", CNI));
        change(
                "netavark: setup",
                _ ->
                        plugin(
                                node.machine(),
                                "race",
                                "/usr/local/libexec/netavark/warren",
                                NETAVARK,
                                "setup",
                                "teardown"));
        Machine reference = lan.machine("reference", 3); // an agent would react to its links
        costs.add(
                "CNI: ADD of the ptp plugin, ms",
                size,
                Costs.middleMean(
                        Stream.generate(() -> plugin(reference, "race", "ptp", PTP))
                                .limit(ROUNDS)
                                .toList()));
    }

    private void change(String row, Costs.Operation operation) throws IOException {
        costs.add(
                row,
                size,
                Costs.measure(
                        node,
                        idleShare,
                        CHANGES,
                        round -> {
                            double millis = operation.run(round);
                            Costs.settle(size);
                            return millis;
                        }));
    }

    @CanIgnoreReturnValue
    private static double plugin(Machine machine, String... arguments) {
        String[] line =
                Stream.concat(Stream.of("bash", "-ec", PLUGIN), Stream.of(arguments))
                        .toArray(String[]::new);
        return Long.parseLong(machine.run(line).orFail().out().strip()) / 1000.0;
    }

    private void lookups() throws IOException {
        var server = new InetSocketAddress("169.254.1.1", 53);
        try (NetworkNamespace client =
                NetworkNamespace.open(node.machine().file("/run/netns/c0"))) {
            row("DNS: " + LOOKUPS + " lookups", _ -> client.run(() -> lookUp(server)));
        }
    }

    private static double lookUp(InetSocketAddress server) throws IOException {
        Stopwatch watch = new Stopwatch();
        for (int i = 0; i < LOOKUPS; i++) {
            assertTrue(DnsProbe.address(server, "db.warren.internal", Await.TIMEOUT).isPresent());
        }
        return 1000 * watch.seconds();
    }

    private void monitoring() throws IOException {
        fetch("Metrics: scrape", "--unix-socket " + AgentClient.SOCKET + " x/metrics");
        try (WebPage page = new WebPage(node)) {
            fetch("Web view: containers", page.url() + "api/containers");
        }
    }

    private void fetch(String title, String target) throws IOException {
        String curl = "LC_ALL=C curl -fsS --noproxy '*' -o /dev/null -w '%{time_total}' " + target;
        row(title, _ -> 1000 * Double.parseDouble(node.machine().sh(curl)));
    }

    private void restart() {
        node.stopAgent("KILL");
        node.startAgent();
        String last = "c" + (size - 1);
        costs.add(
                "After a crash, from the API to the last container's DNS, ms",
                size,
                Costs.millis(
                        () ->
                                Await.until(
                                        "DNS answers",
                                        () ->
                                                node.inContainer(
                                                                last,
                                                                "dig",
                                                                "+short",
                                                                "+time=1",
                                                                "+tries=1",
                                                                "@169.254.1.1",
                                                                "db")
                                                        .out()
                                                        .startsWith("10."))));
    }

    @Override
    public void close() {
        lan.close();
    }
}
