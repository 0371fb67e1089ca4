// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.connectivity;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.lab.Lan;
import warren.lab.Machine;
import warren.lab.Nat;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;
import warren.systemtest.Interruption;
import warren.systemtest.Paths;

/// Nodes `a` and `b` have no direct path, whatever their NATs admit. Node `c` relays.
@Tag("root")
@Tag("long")
final class NoCommonPathTest {
    @AutoClose private final Lans lans = new Lans();
    private final Lan internet = lans.add(9);
    private final WarrenNode c = Dist.node(internet, "c", 3);

    private void assertRelayed(WarrenNode a, WarrenNode b) {
        c.init();
        a.join(c);
        b.join(c);
        Interruption.containers(a, b);
        Paths.await(a, "b", "relayed by c");
        Paths.await(b, "a", "relayed by c");
    }

    @Test
    void ipv6OnlyNodeReachesIpv4OnlyNode() {
        WarrenNode a = Dist.node(internet, "a", 1);
        WarrenNode b = Dist.node(internet, "b", 2);
        a.machine().sh("ip -4 address flush dev eth0");
        b.machine().sh("sysctl -qw net.ipv6.conf.eth0.disable_ipv6=1");
        assertRelayed(a, b);
    }

    /// Their carrier-grade NAT does not support hairpinning.
    ///
    ///     a ─ NAT ─┬─ NAT ─ c
    ///     b ─ NAT ─┘
    @Test
    void nodesBehindOneCarrierNatConnect() {
        Lan provider = lans.add(5);
        List<WarrenNode> nodes = new ArrayList<>();
        for (String name : List.of("a", "b")) {
            Lan home = lans.add(nodes.size() + 1);
            nodes.add(Dist.node(home, name, 2));
            Machine router = Nat.SYMMETRIC.between(home, provider, 11 + nodes.size());
            router.sh("ip route add default via 10.5.0.1");
        }
        Nat.PORT_RESTRICTED.between(provider, internet, 11);
        assertRelayed(nodes.getFirst(), nodes.getLast());
    }
}
