// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.benchmark;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static warren.lab.Namespaces.inside;

import java.io.Closeable;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import tools.jackson.databind.json.JsonMapper;
import warren.control.AccessRequest;
import warren.control.AgentClient;
import warren.control.AttachRequest;
import warren.control.DetachRequest;
import warren.control.Route;
import warren.control.Routes;
import warren.lab.Lan;
import warren.lab.Machine;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;

/// `warren access`, `warren expose` and limited devices. Node b has the containers, each with a
/// rule of its network. Node a has their client, and changes the rules.
final class AccessCosts implements AutoCloseable {
    private static final int ROUNDS = 8;

    private final Costs costs;
    private final int size;
    private final Lan lan = new Lan();
    private final Machine nas = new Machine("nas");
    private final WarrenNode a = Dist.node(lan, "a", 1);
    private final WarrenNode b = Dist.node(lan, "b", 2);

    AccessCosts(Costs costs, int containers) {
        this.costs = costs;
        this.size = containers;
    }

    void measure() throws IOException {
        a.init();
        b.join(a);
        a.container("client", null);
        IntStream.range(0, size).forEach(it -> b.container("s" + it, null));
        Costs.settle(size);
        add("Access: attach, without any rule", this::attach);
        measureDefault();
        for (int i = 0; i < size; i++) {
            double _ = set("s" + i, "client:" + (8000 + i));
        }
        Costs.settle(size);
        add("Access: attach, with a rule for each name", this::attach);
        add("Access: set a rule, until all nodes confirm", it -> set("s0", "client:" + (80 + it)));
        add(
                "Access: `warren access list`",
                _ -> Costs.millis(() -> b.warren("access", "list").orFail()));
        add(
                "Devices: add with --reach",
                it ->
                        Costs.millis(
                                () ->
                                        b.warren("device", "add", "guest" + it, "--reach", "s0:80")
                                                .orFail()));
        add(
                "Devices: `warren device list --all`",
                _ -> Costs.millis(() -> b.warren("device", "list", "--all").orFail()));
        measureExposed();
    }

    private void add(String row, Costs.Operation operation) throws IOException {
        costs.add(row, size, Costs.measure(b, 0, ROUNDS, operation));
    }

    private static <Q, R> R call(WarrenNode node, Route<Q, R> route, Q request) throws IOException {
        return new AgentClient(node.machine().file(AgentClient.SOCKET.toString()))
                .call(route, request);
    }

    private double set(String name, String rule) throws IOException {
        Stopwatch watch = new Stopwatch();
        assertEquals(
                List.of(),
                call(a, Routes.SET_ACCESS, new AccessRequest(name, rule, null))
                        .get()
                        .unconfirmed());
        return 1000 * watch.seconds();
    }

    private double toggleDefault(int round) throws IOException {
        return set("*", round % 2 == 0 ? "none" : "client");
    }

    /// A change of a rule follows the open connections, which takes longer if a container uses UDP.
    private void measureDefault() throws IOException {
        List<Closeable> sockets = new ArrayList<>();
        InetAddress client =
                InetAddress.ofLiteral(a.machine().sh("dig +short @169.254.1.1 client").strip());
        try (ServerSocket server = inside(a, "client", () -> new ServerSocket(0, size))) {
            for (int i = 0; i < size; i++) {
                sockets.add(inside(b, "s" + i, () -> new Socket(client, server.getLocalPort())));
            }
            add("Access: close a network of TCP clients", this::toggleDefault);
            for (int i = 0; i < size; i++) {
                sockets.add(inside(b, "s" + i, DatagramSocket::new));
            }
            costs.add("Access: the same if all use UDP too, ms", size, toggleDefault(ROUNDS + 1));
            costs.add(
                    "Access: the same, until new traffic is refused, ms",
                    size,
                    millisUntilRefused());
        } finally {
            for (Closeable socket : sockets) {
                socket.close();
            }
        }
    }

    /// Includes the start of the command, and up to 10 ms between two pings.
    private double millisUntilRefused() throws IOException {
        double _ = set("*", "client");
        String replies =
                a.machine()
                        .sh(
                                """
            ip netns exec client ping -D -i 0.01 $(dig +short @169.254.1.1 s0) &
            sleep 0.2; date +start=%%s.%%N; %s access set '*' none; kill $!; wait"""
                                        .formatted(Dist.launcher()));
        return 1000 * (last("\\[([0-9.]+)]", replies) - last("start=([0-9.]+)", replies));
    }

    private static double last(String pattern, String text) {
        return Double.parseDouble(
                Pattern.compile(pattern).matcher(text).results().toList().getLast().group(1));
    }

    private double attach(int round) throws IOException {
        b.machine().sh("[ -e /run/netns/other ] || ip netns add other");
        Stopwatch watch = new Stopwatch();
        call(b, Routes.ATTACH, new AttachRequest("other", "/run/netns/other", null, null));
        double millis = 1000 * watch.seconds();
        call(b, Routes.DETACH, new DetachRequest("other"));
        Costs.settle(size);
        return millis;
    }

    private void measureExposed() throws IOException {
        Machine.connect(nas, "eth0", b.machine(), "lan");
        nas.sh("ip address add 192.168.1.20/24 dev eth0; ip link set eth0 up");
        b.machine().sh("ip address add 192.168.1.2/24 dev lan; ip link set lan up");
        add(
                "Expose: `warren expose add`",
                it ->
                        Costs.millis(
                                () ->
                                        b.warren(
                                                        "expose",
                                                        "add",
                                                        "nas" + it,
                                                        "192.168.1.20",
                                                        "--ports",
                                                        "5201")
                                                .orFail()));
        double _ = set("nas0", "client");
        double _ = set("s0", "client");
        nas.start(nas.file("/run/iperf.log"), "iperf3", "--server");
        b.machine().startIn("s0", b.machine().file("/run/iperf.log"), "iperf3", "--server");
        Costs.settle(size);
        for (String direction : List.of("", " --reverse")) {
            List<Double> ratios = new ArrayList<>();
            double before = throughput("s0", direction);
            for (int round = 0; round < ROUNDS; round++) {
                double exposed = throughput("nas0", direction);
                double after = throughput("s0", direction);
                ratios.add(2 * exposed / (before + after));
                before = after;
            }
            costs.add(
                    "Expose: "
                            + (direction.isEmpty() ? "upload" : "download")
                            + ", against a container",
                    size,
                    Costs.middleMean(ratios));
        }
    }

    private double throughput(String name, String options) {
        String report =
                a.machine()
                        .sh(
                                "ip netns exec client iperf3 --json --time 2 --client $(dig +short @169.254.1.1 %s)%s"
                                        .formatted(name, options));
        return JsonMapper.shared()
                .readTree(report)
                .requiredAt("/end/sum_received/bits_per_second")
                .doubleValue();
    }

    @Override
    public void close() {
        try (lan) {
            nas.close();
        }
    }
}
