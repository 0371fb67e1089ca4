// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.benchmark;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import warren.control.AttachRequest;
import warren.control.DetachRequest;
import warren.lab.Await;
import warren.lab.DnsProbe;
import warren.lab.Lan;
import warren.lab.WarrenNode;
import warren.linux.namespace.NetworkNamespace;
import warren.linux.netfilter.Nftables;
import warren.systemtest.Dist;
import warren.systemtest.explore.Pause;

/// Many clients of one stable address, whose replica on another node comes and goes.
final class StableCosts implements AutoCloseable {
    private static final InetSocketAddress RESOLVER = new InetSocketAddress("169.254.1.1", 53);

    private final Costs costs;
    private final int size;
    private final Lan lan = new Lan();
    private final WarrenNode a = Dist.node(lan, "a", 1);
    private final WarrenNode b = Dist.node(lan, "b", 2);

    /// One for each client.
    private final List<Nftables> tables = new ArrayList<>();

    StableCosts(Costs costs, int clients) {
        this.costs = costs;
        this.size = clients;
    }

    void measure() throws IOException {
        a.init();
        b.join(a);
        b.container("app", null);
        b.container("other", null);
        a.container("bystander", null);
        List<Double> first = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            a.container("c" + i, null);
            try (NetworkNamespace client = open("c" + i)) {
                first.add(lookUp(client, "app"));
                tables.add(client.run(Nftables::open));
            }
        }
        costs.add(
                "Stable: first lookup, ms", size, Costs.middleMean(first.subList(size - 10, size)));
        Costs.settle(size);
        List<Double> slowest = new ArrayList<>();
        try (NetworkNamespace bystander = open("bystander")) {
            lookUp(bystander, "other");
            costs.add(
                    "Stable: replica change",
                    size,
                    Costs.measure(a, 0, 8, round -> change(round % 2 == 0, bystander, slowest)));
        }
        costs.add(
                "Stable: a bystander's slowest lookup meanwhile, ms",
                size,
                Costs.middleMean(slowest));
    }

    /// Returns the time until every client's rules have changed.
    private double change(boolean detaches, NetworkNamespace bystander, List<Double> slowest)
            throws IOException {
        List<Integer> before = new ArrayList<>();
        for (Nftables table : tables) {
            before.add(table.generation());
        }
        Stopwatch watch = new Stopwatch();
        b.ask(
                agent ->
                        detaches
                                ? agent.detach(new DetachRequest("app"))
                                : agent.attach(
                                        new AttachRequest("app", "/run/netns/app", null, null)));
        double worst = 0;
        for (int i = 0; i < size; i++) {
            while (tables.get(i).generation() == before.get(i)) {
                assertTrue(watch.seconds() < Await.TIMEOUT.toSeconds(), a::log);
                worst = Math.max(worst, lookUp(bystander, "other"));
                Pause.of(Duration.ofMillis(10));
            }
        }
        double millis = 1000 * watch.seconds();
        slowest.add(worst);
        Pause.of(Duration.ofMillis(1000 + 5L * size)); // flows move after the rules
        return millis;
    }

    private NetworkNamespace open(String container) throws IOException {
        return NetworkNamespace.open(a.machine().file("/run/netns/" + container));
    }

    private static double lookUp(NetworkNamespace client, String service) throws IOException {
        return client.run(
                () -> {
                    Stopwatch watch = new Stopwatch();
                    assertTrue(
                            DnsProbe.address(
                                            RESOLVER,
                                            service + ".vip.warren.internal",
                                            Await.TIMEOUT)
                                    .isPresent());
                    return 1000 * watch.seconds();
                });
    }

    @Override
    public void close() {
        tables.forEach(Nftables::close);
        lan.close();
    }
}
