// SPDX-License-Identifier: Apache-2.0
package warren.bench.containers;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import warren.control.WhyRequest;
import warren.lab.WarrenNode;
import warren.lab.Wiring;

/// Nodes on VXLAN whose server, or its neighbours, have access rules. Every entry names a running
/// container on the other node.
final class WithRules {
    private static final int CONTAINERS = 250;
    private static final int CLIENTS = 9;

    private WithRules() {}

    static TwoHosts none(Wiring wiring) {
        return setUp(wiring, "Warren, no rule", null, 0);
    }

    static TwoHosts one(Wiring wiring) {
        return setUp(wiring, "Warren, one rule of one entry", "ca", 0);
    }

    static TwoHosts many(Wiring wiring) {
        return setUp(wiring, "Warren, 250 rules of ten entries", others() + "ca", CONTAINERS - 1);
    }

    /// A range takes several entries in the fast path's table.
    static TwoHosts manyWithRange(Wiring wiring) {
        return setUp(
                wiring,
                "the same, admitted by a port range",
                others() + "ca:1024-65535",
                CONTAINERS - 1);
    }

    private static String others() {
        return IntStream.range(0, CLIENTS)
                .mapToObj(i -> "client" + i + ":" + (80 + i) + " ")
                .collect(Collectors.joining());
    }

    private static TwoHosts setUp(
            Wiring wiring, String name, @Nullable String rule, int neighbours) {
        TwoHosts hosts = TwoHosts.bare(name, wiring);
        List<WarrenNode> nodes = WithWarren.connect(hosts, WithWarren.TRUST, "vxlan");
        WarrenNode a = nodes.getFirst();
        WarrenNode b = nodes.getLast();
        a.container("ca", TwoHosts.CA);
        IntStream.range(0, CLIENTS).forEach(i -> a.container("client" + i, null));
        b.container("cb", TwoHosts.CB, rule);
        IntStream.range(0, neighbours)
                .forEach(i -> b.container("server" + i, null, others() + "ca"));
        a.await("the client is admitted", agent -> agent.why(new WhyRequest("ca", "cb")).good());
        b.await("all take the fast path", agent -> agent.fastPath().containers() == neighbours + 1);
        return hosts;
    }
}
