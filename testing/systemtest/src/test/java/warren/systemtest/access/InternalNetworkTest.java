// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.lab.Capture;
import warren.lab.Lan;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;

/// What must not leave the host, from containers that no engine confines.
@Tag("root")
final class InternalNetworkTest {
    private static final int EMPTY_CAPTURE = 24;

    @AutoClose private static Lan lan;
    private static WarrenNode node;

    @BeforeAll
    static void start() {
        lan = new Lan();
        node = Dist.node(lan, "a", 1);
        lan.gateway("gateway", 9);
        node.machine().sh("rm -f /etc/resolv.conf; echo nameserver 10.9.0.9 >/etc/resolv.conf");
        node.init();
        node.warren("network", "create", "back", "--internal", "--subnet", "10.100.200.0/24")
                .orFail();
        node.container("db", "10.100.200.2");
        node.container("app", "10.100.200.3");
        node.container("web", null);
        node.awaitPing("app", "10.100.200.2");
        List.of("10.9.0.9", "fd09::9").forEach(it -> node.awaitPing("web", it));
    }

    private static void assertNothingLeaves(Runnable attempts) {
        Capture seen = new Capture(lan, "port 53 or port 7");
        attempts.run();
        assertEquals(EMPTY_CAPTURE, seen.stop(_ -> true).length);
    }

    private static void send(String container, String address) {
        node.inContainer(container, "bash", "-c", "echo >/dev/udp/" + address + "/7");
    }

    private static String lookUp(String name) {
        return node.inContainer("db", "dig", "+time=1", "+tries=1", "@169.254.1.1", name).out();
    }

    @Test
    void anInternalNetworkSendsNothingOutEvenWithoutTheRuleset() {
        Runnable attempts = () -> List.of("10.9.0.9", "fd09::9").forEach(it -> send("db", it));
        assertNothingLeaves(attempts);
        node.agent()
                .suspendDuring(
                        () -> {
                            node.machine().sh("nft flush ruleset");
                            assertNothingLeaves(attempts);
                        });
        node.awaitPing("web", "10.9.0.9");
    }

    @Test
    void aSecondNetworkGivesExternalAccessInEitherOrder() {
        node.container("proxy", "10.100.200.4");
        node.warren("attach", "proxy-front", "--netns", "/run/netns/proxy", "--ifname", "eth1")
                .orFail();
        node.warren(
                        "attach",
                        "web-back",
                        "--netns",
                        "/run/netns/web",
                        "--ifname",
                        "eth1",
                        "--ip",
                        "10.100.200.5")
                .orFail();

        for (String container : List.of("proxy", "web")) {
            List.of("10.9.0.9", "fd09::9", "10.100.200.2")
                    .forEach(it -> node.awaitPing(container, it));
        }
    }

    @Test
    void anInternalNetworkResolvesOnlyContainers() {
        assertNothingLeaves(() -> assertTrue(lookUp("example.com").contains("NXDOMAIN")));
        assertTrue(lookUp("app").contains("10.100.200.3"));
    }

    @Test
    void anUntranslatedStableAddressStaysOnTheHost() {
        assertNothingLeaves(() -> send("web", "247.0.0.1"));
    }
}
