// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.lab.Command;
import warren.lab.Lan;
import warren.lab.Nat;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;

/// Admins behind symmetric NATs whose only public node is a worker.
///
///     a ─ NAT ─┬─ vps, and later next
///     b ─ NAT ─┴─ hotel, which can use only HTTPS
@Tag("root")
@Tag("long")
final class PublicWorkerTest {
    private static final String ON_A = "10.100.0.2";

    @AutoClose private final Lan internet = new Lan();
    @AutoClose private final Lan home = new Lan(1);
    @AutoClose private final Lan office = new Lan(2);

    private static void join(WarrenNode node, String role, Command.Result invite) {
        String name = node.machine().name();
        String out =
                node.warrenReading(invite.orFail().out(), "join", "-", "--name", name)
                        .orFail()
                        .out();
        assertTrue(out.contains("role     " + role), out);
    }

    @Test
    void nodesJoinThroughTheWorkerAndAnotherWorkerReplacesIt() {
        WarrenNode a = Dist.node(home, "a", 2);
        WarrenNode b = Dist.node(office, "b", 2);
        WarrenNode vps = Dist.node(internet, "vps", 3);
        WarrenNode next = Dist.node(internet, "next", 4);
        WarrenNode hotel = Dist.node(internet, "hotel", 5);
        Nat.SYMMETRIC.between(home, internet, 11);
        Nat.SYMMETRIC.between(office, internet, 12);
        hotel.machine()
                .sh(
                        "nft 'table inet own { chain out { type filter hook output priority 0; oifname eth0 meta l4proto { tcp, udp } th dport != 443 drop; }; }'");
        WarrenNode late = Dist.node(internet, "late", 6);
        a.machine().sh("rm /etc/hosts; echo 10.9.0.3 vps.test >/etc/hosts");
        late.machine().sh("rm /etc/hosts; echo 10.9.0.4 vps.test >/etc/hosts");
        vps.configure("websocket = 443");
        a.init();
        a.container("db", ON_A);
        List.of(b, vps, next, hotel, late).forEach(WarrenNode::startAgent);

        join(vps, "worker", a.warren("invite", "--worker", "--dial", "vps.test"));
        a.await("it knows the entry point", agent -> agent.peers().getFirst().acceptsWebSocket());
        join(b, "admin", a.warren("invite"));
        b.container("web", null);
        b.awaitPing("web", ON_A);
        List.of(a, b, vps).forEach(WarrenNode::awaitHealthy);

        join(hotel, "worker", b.warren("invite", "--worker"));
        hotel.container("job", null);
        hotel.awaitPing("job", ON_A);
        hotel.warren("leave", "--force").orFail();

        Command.Result template = a.warren("invite", "--worker");
        internet.cable(3, false);
        List.of(a, b).forEach(node -> node.awaitAlivePeers(0));
        for (WarrenNode admin : List.of(a, b)) {
            join(next, "worker", admin.warren("invite", "--worker", "--dial", "10.9.0.4"));
        }
        b.awaitPing("web", ON_A);
        join(late, "worker", template);
        late.warren("leave", "--force").orFail();
        a.warren("evict", "vps", "--yes").orFail();
        List.of(a, b, next).forEach(WarrenNode::awaitHealthy);

        a.warren("evict", "next", "--yes").orFail();
        next.await(
                "it suggests that it may be evicted",
                agent ->
                        agent.status()
                                .diagnoses()
                                .toString()
                                .contains("no longer lists this node"));
    }
}
