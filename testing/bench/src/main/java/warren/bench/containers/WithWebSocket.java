// SPDX-License-Identifier: Apache-2.0
package warren.bench.containers;

import java.util.List;
import java.util.regex.Pattern;
import warren.bench.tunnel.Cable;
import warren.bench.tunnel.Table;
import warren.lab.Await;
import warren.lab.Lan;
import warren.lab.Office;
import warren.lab.Running;
import warren.lab.WarrenNode;

/// A node without UDP, an entry point, and a node behind NAT. Apart from the first leg, the path is
/// that of [WithWarren#relayed].
final class WithWebSocket {
    private static final int SECONDS = 20;
    private static final Pattern TIME = Pattern.compile("time=([0-9.]+) ms");

    private WithWebSocket() {}

    static TwoHosts fast() {
        Lan internet = new Lan();
        return fast(internet, entryPoint(internet));
    }

    /// @param internet the entry point's LAN, which the result closes
    static TwoHosts fast(Lan internet, WarrenNode entryPoint) {
        TwoHosts hosts = connect("Warren, WebSocket", internet, entryPoint, Office.on(internet, 1));
        var _ = hosts.stream(SECONDS); // compiling TLS takes longer than the common warm-up
        return hosts;
    }

    /// A configured node whose agent has not started yet.
    static WarrenNode entryPoint(Lan internet) {
        return WithWarren.node(
                internet.machine("c", 3), "tunnel = userspace\nrelay = 100000\nwebsocket = 443");
    }

    private static TwoHosts connect(String name, Lan internet, WarrenNode c, Office office) {
        Office home = Office.on(internet, 2);
        office.allowOnlyHttps();
        WarrenNode a = WithWarren.node(office.machine("a", 2), "relay = off");
        WarrenNode b = WithWarren.node(home.machine("b", 2), "relay = off");
        // The default of Linux. BBR would pause the connection for 200 ms every ten seconds.
        Cable.controlCongestion(a.machine(), "ip", "cubic");
        Cable.controlCongestion(c.machine(), "ip", "cubic");
        c.initEntryPoint(443);
        b.join(c);
        a.joinByInvitation(c);
        TwoHosts hosts =
                new TwoHosts(
                        name,
                        a.machine(),
                        b.machine(),
                        c.machine(),
                        List.of(home, office, internet));
        WithWarren.attach(hosts).awaitPath();
        WithWarren.awaitPath(a, "b", "websocket, relayed by c");
        return hosts;
    }

    /// Pings through a connection of 20 Mbit/s and 50 ms while a TCP stream fills it.
    static String latencyUnderLoad() {
        Lan internet = new Lan();
        try (TwoHosts hosts =
                connect("slow", internet, entryPoint(internet), Office.slow(internet, 1, 0))) {
            hosts.useCubic();
            var _ = hosts.stream(SECONDS / 2);
            return "At 20 Mbit/s and 50 ms:\n"
                    + ping(hosts, "upload", "")
                    + ping(hosts, "download", " -R");
        }
    }

    private static String ping(TwoHosts hosts, String direction, String option) {
        hosts.startServer();
        String client =
                "ip netns exec ca iperf3 -i 0 -f m -t %d -c %s%s"
                        .formatted(SECONDS, TwoHosts.CB, option);
        Running stream =
                hosts.a().start(hosts.a().file("/run/" + direction), client.split(" ", -1));
        int count = 10 * SECONDS;
        String replies =
                hosts.a().sh("ip netns exec ca ping -i 0.1 -c %d %s".formatted(count, TwoHosts.CB));
        Await.until("the stream ends", () -> !stream.isAlive());
        List<Double> times =
                TIME.matcher(replies)
                        .results()
                        .map(it -> Double.valueOf(it.group(1)))
                        .sorted()
                        .toList();
        return "%s at %s Mbit/s: %d of %d pings answered, median %s ms, slowest %s ms%n"
                .formatted(
                        direction,
                        stream.output()
                                .replaceFirst("(?s).* ([0-9.]+) Mbits/sec +receiver.*", "$1"),
                        times.size(),
                        count,
                        Table.number(times.get(times.size() / 2)),
                        Table.number(times.getLast()));
    }
}
