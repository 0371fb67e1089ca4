// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.benchmark;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static warren.lab.Namespaces.inside;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import warren.control.ContainerStatus;
import warren.lab.AgentCalls;
import warren.lab.Lan;
import warren.lab.WarrenNode;
import warren.linux.sysctl.Sysctl;
import warren.systemtest.Dist;

/// `warren connections` and `warren events`. Node b has the containers, and node a asks.
final class TrafficCosts implements AutoCloseable {
    private static final int ROUNDS = 8;
    private static final int FLOWS_PER_CONTAINER = 34;

    private final Costs costs;
    private final int size;
    private final Lan lan = new Lan();
    private final WarrenNode a = Dist.node(lan, "a", 1);
    private final WarrenNode b = Dist.node(lan, "b", 2);

    TrafficCosts(Costs costs, int containers) {
        this.costs = costs;
        this.size = containers;
    }

    void measure() throws IOException {
        a.init();
        b.join(a);
        IntStream.range(0, size).forEach(it -> b.container("s" + it, null));
        for (int i = 0; i < size; i++) { // so that the flows outlast the measurement
            inside(
                    b,
                    "s" + i,
                    () -> Sysctl.net("netfilter", "nf_conntrack_udp_timeout").write(3600));
        }
        Costs.settle(size);
        List<String> addresses =
                b.ask(AgentCalls::status).containers().stream()
                        .sorted(
                                Comparator.comparingInt(
                                        it -> Integer.parseInt(it.name().substring(1))))
                        .map(ContainerStatus::address)
                        .toList();

        // The kernel lists a table with few entries for only one caller at a time.
        send(addresses, 1);
        add("Connections: one flow per container", a, "connections");
        send(addresses, FLOWS_PER_CONTAINER);

        assertTrue(
                a.warren("connections").out().lines().count()
                        > size * Math.min(size - 1, FLOWS_PER_CONTAINER));
        add("Connections: 34 flows each, to different servers", a, "connections");
        add("Connections: the same, on their own node", b, "connections");
        add("Connections: of one name", a, "connections", "s0");
        add("Events", b, "events");
    }

    /// Each container sends datagrams to the containers that follow it, each from another port.
    private void send(List<String> addresses, int flows) throws IOException {
        for (int i = 0; i < size; i++) {
            int client = i;
            inside(
                    b,
                    "s" + i,
                    () -> {
                        for (int flow = 0; flow < flows; flow++) {
                            String server = addresses.get((client + 1 + flow % (size - 1)) % size);
                            try (var socket = new DatagramSocket(20_000 + flow)) {
                                socket.send(
                                        new DatagramPacket(
                                                new byte[1], 1, InetAddress.ofLiteral(server), 9));
                            }
                        }
                        return true;
                    });
        }
    }

    private void add(String row, WarrenNode on, String... command) throws IOException {
        costs.add(
                row,
                size,
                Costs.measure(b, 0, ROUNDS, _ -> Costs.millis(() -> on.warren(command).orFail())));
    }

    @Override
    public void close() {
        lan.close();
    }
}
