// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.cluster;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.lab.Command;
import warren.lab.Lan;
import warren.lab.Nat;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;
import warren.systemtest.Interruption;
import warren.systemtest.Manual;

/// Two nodes behind symmetric NATs lose their only public node. Its replacement is a cloud VM that
/// does not know its public address.
///
///     ca ── a 10.1.0.2 ─ NAT 10.9.0.11 ─┬─ old 10.9.0.3
///     cb ── b 10.1.0.2 ─ NAT 10.9.0.12 ─┴─ 1:1 NAT 10.9.0.13 ─ server 10.2.0.2
@Tag("root")
@Tag("long")
final class ReplacedServerTest {
    @AutoClose private final Lan internet = new Lan();
    @AutoClose private final Lan home = new Lan(1);
    @AutoClose private final Lan office = new Lan(1);
    @AutoClose private final Lan cloud = new Lan(2);

    @Test
    void theCommandOfTheGuideRestoresTheirTraffic() throws IOException {
        WarrenNode a = Dist.node(home, "a", 2);
        WarrenNode b = Dist.node(office, "b", 2);
        WarrenNode old = Dist.node(internet, "old", 3);
        WarrenNode server = Dist.node(cloud, "server", 2);
        Nat.SYMMETRIC.between(home, internet, 11);
        Nat.SYMMETRIC.between(office, internet, 12);
        Nat.PORT_RESTRICTED
                .between(cloud, internet, 13)
                .sh("nft add rule ip nat inbound iifname wan dnat to 10.2.0.2");
        old.init();
        a.join(old);
        b.join(old);
        Interruption.containers(a, b);
        server.machine().useOwnHostname();
        server.startAgent();
        internet.cable(3, false);
        for (WarrenNode node : List.of(a, b)) {
            node.awaitAlivePeers(0);
        }

        String section = Manual.section("docs/guides/recovery.md", "Replace the only public node");
        String invite =
                Manual.find("warren (invite .*) [|] ssh \\S+ warren join -\n", section).getFirst();
        long startNanos = System.nanoTime();
        for (WarrenNode node : List.of(a, b)) {
            String[] arguments = invite.replace("vps.example.com", "10.9.0.13").split(" ", -1);
            Command.Result joined =
                    server.warrenReading(node.warren(arguments).orFail().out(), "join", "-");
            System.out.println(joined.orFail().out() + joined.err());
        }
        a.awaitPing("ca", "10.100.0.3");
        b.awaitPing("cb", "10.100.0.2");
        System.out.printf(
                "traffic returned after %.1f s%n", (System.nanoTime() - startNanos) / 1e9);

        a.warren("forget", "old").orFail();
        List.of(a, b, server).forEach(WarrenNode::awaitHealthy);

        List.of(a, b, server).forEach(node -> node.stopAgent("TERM"));
        List.of(a, b, server).forEach(node -> node.machine().reboot());
        List.of(a, b, server).forEach(WarrenNode::startAgent);
        a.awaitAlivePeers(2);
    }
}
