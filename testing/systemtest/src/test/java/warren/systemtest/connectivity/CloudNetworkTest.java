// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.connectivity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import warren.control.TrustRequest;
import warren.lab.Command;
import warren.lab.Lan;
import warren.lab.Machine;
import warren.lab.Scenario;
import warren.lab.WarrenNode;
import warren.lab.Wiring;
import warren.systemtest.Dist;

/// Two cloud servers with /32 addresses, whose private network leads through a gateway. They
/// announce their public addresses first. A third host has its address on a bridge.
///
///     a 203.0.113.1, 10.9.0.1 ─┐
///     b 203.0.113.2, 10.9.0.2 ─┼─ gateway 10.9.0.254
///     c 10.9.0.3 on vmbr0 ─────┘
@Tag("root")
@Scenario
@Tag("long")
final class CloudNetworkTest {
    private static final String DB = "10.100.0.3";

    @AutoClose private static Lan cloud;
    private static WarrenNode a;
    private static WarrenNode b;

    @BeforeAll
    static void twoServers() {
        cloud = new Lan();
        a = server("a", 1);
        b = server("b", 2);
        cloud.bridge().sh("ip route add 203.0.113.0/24 dev br0");
        a.init();
        b.join(a);
    }

    private static WarrenNode server(String name, int host) {
        Machine machine = cloud.machine(name, host, Wiring.GATEWAY);
        machine.sh(
                """
                ip link add public link eth0 up type macvlan
                ip address add 203.0.113.%d/32 dev public
                ip route add default via 10.9.0.254 dev public onlink
                """
                        .formatted(host));
        return new WarrenNode(machine, Dist.launcher());
    }

    @Test
    @Order(1)
    void theTunnelUsesThePrivateNetwork() {
        a.await(
                "b is reached at its private address",
                agent -> "10.9.0.2:51820".equals(agent.peers().getFirst().endpoint()));
    }

    @ParameterizedTest
    @Order(2)
    @ValueSource(strings = {"10.9.0.1/32", "10.9.0.1", "10.8.0.0/24"})
    void trustNamesTheSubnetThatIpAddrDoesNotShow(String wrong) {
        Command.Result refusal = a.warren("trust", wrong);

        assertEquals(1, refusal.exit());
        assertTrue(refusal.err().strip().endsWith("routes suggest 10.9.0.0/24"), refusal.err());
    }

    @Test
    @Order(3)
    void admittedClientsTakeTheFastPathThroughTheGatewayAndTheBridge() {
        WarrenNode c = new WarrenNode(cloud.machine("c", 3, Wiring.BRIDGE), Dist.launcher());
        c.machine().sh("for peer in 1 2; do ip route add 10.9.0.$peer via 10.9.0.254; done");
        c.join(a);
        a.container("web", null);
        a.container("guest", null);
        b.container("db", DB, "web:80");
        c.container("web", null);
        List<WarrenNode> nodes = List.of(a, b, c);
        nodes.forEach(node -> node.ask(it -> it.trust(new TrustRequest("10.9.0.0/24", false))));
        b.machine().sh("mkdir /run/www; seq 200000 >/run/www/file");
        b.machine().sh("ip netns exec db busybox httpd -p 80 -h /run/www");

        for (WarrenNode client : List.of(a, c)) {
            client.await(
                    "a download by VXLAN bypasses the routing of both nodes",
                    agent -> {
                        long before = forwarded(client) + forwarded(b);
                        return agent.peers().stream().allMatch(it -> it.path().equals("vxlan"))
                                && downloads(client, "web")
                                && forwarded(client) + forwarded(b) == before;
                    });
        }
        assertFalse(downloads(a, "guest"));
    }

    @Test
    @Order(4)
    void statusNamesATrustedAddressThatTheEndpointsOmit() {
        a.warren("endpoint", "--set", "203.0.113.1").orFail();
        a.awaitProblem("10.9.0.1 is not used for VXLAN (the address is in a trusted subnet");
    }

    private static boolean downloads(WarrenNode node, String container) {
        String curl = "curl -fsS --connect-timeout 2 -m 60 --noproxy * " + DB + "/file";
        return node.inContainer(container, curl.split(" ")).out().endsWith("\n200000\n");
    }

    private static long forwarded(WarrenNode node) {
        return Long.parseLong(node.machine().sh(Machine.COUNT_FORWARDED).strip());
    }
}
