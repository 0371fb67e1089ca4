// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.control.TrustRequest;
import warren.lab.Await;
import warren.lab.Command;
import warren.lab.DebianNft;
import warren.lab.Lan;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;

/// One cluster with a node for the `nft` of each Debian release, and a container `c` on each.
@Tag("root")
@Tag("long")
final class NftPortabilityTest {
    @AutoClose private static Lan lan;
    private static final List<WarrenNode> nodes = new ArrayList<>();

    @BeforeAll
    static void startNodes() {
        lan = new Lan();
        for (DebianNft nft : DebianNft.values()) {
            WarrenNode node = Dist.node(lan, nft.name().toLowerCase(Locale.ROOT), nodes.size() + 1);
            nft.install(node.machine());
            if (nodes.isEmpty()) {
                node.init();
            } else {
                node.join(nodes.getFirst());
            }
            nodes.add(node);
            node.container("c", address(node), "c, c:80, c:90-99/udp, *:9187");
        }
        assertEquals(3, nodes.stream().map(it -> it.machine().sh("nft -v")).distinct().count());
    }

    private static String address(WarrenNode node) {
        return "10.100.0." + (nodes.indexOf(node) + 2);
    }

    @Test
    void trafficPassesOverVxlanAndWireguard() {
        trust(true);
        pingAllPairs("vxlan", "wrvx");
        trust(false);
        pingAllPairs("direct", "wg0");
    }

    private static void trust(boolean trusted) {
        nodes.forEach(
                node -> node.ask(agent -> agent.trust(new TrustRequest("10.9.0.0/24", !trusted))));
    }

    private static void pingAllPairs(String path, String link) {
        for (WarrenNode node : nodes) {
            node.await(
                    "both paths are " + path,
                    agent ->
                            agent.peers().stream().filter(it -> it.path().equals(path)).count()
                                    == 2);
        }
        for (WarrenNode to : nodes) {
            String ipv6 =
                    to.machine()
                            .sh("ip -n c -6 -o addr show dev eth0 scope global")
                            .replaceFirst("(?s).*inet6 ([^/]*)/.*", "$1");
            for (WarrenNode from : nodes.stream().filter(it -> !it.equals(to)).toList()) {
                for (String target : List.of(address(to), ipv6)) {
                    Await.until(
                            "the route uses " + link,
                            () ->
                                    from.machine()
                                            .run("ip", "route", "get", target)
                                            .out()
                                            .contains("dev " + link));
                    from.awaitPing("c", target);
                }
            }
        }
    }

    @Test
    void trafficContinuesWhenARestartedAgentCannotLoadItsRuleset() {
        WarrenNode a = nodes.getFirst();
        String target = address(nodes.getLast());
        a.awaitPing("c", target);
        a.inContainer("c", "bash", "-c", "</dev/tcp/169.254.1.1/22"); // changes a rule's counter
        a.stopAgent("TERM");
        a.machine().sh("nft add table ip other; mount --bind /bin/false $(command -v nft)");
        a.startAgent();
        a.awaitProblem("the previous nftables ruleset stays in use");
        a.inContainer("c", "ping", "-c1", "-W30", target).orFail();
        a.machine().sh("ip netns add new");
        Command.Result attach = a.warren("attach", "new", "--netns", "/run/netns/new");
        assertTrue(attach.exit() != 0 && attach.err().contains("nft failed"), attach::toString);
        a.inContainer("c", "ping", "-c1", "-W30", target).orFail();
        a.machine().sh("umount -l $(command -v nft)");
        a.awaitHealthy();
    }
}
