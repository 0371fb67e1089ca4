// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.lab.Await;
import warren.lab.Fixtures;
import warren.lab.Lan;
import warren.lab.Nat;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;
import warren.systemtest.Interruption;

/// An upgraded agent replaces the tunnel and relay of the last release, under traffic. Nodes `a`
/// and `b` are behind symmetric NATs, and `c` relays for them. The test prints each outage.
@Tag("root")
@Tag("long")
final class ProcessReplacementTest {
    private static final int TUNNEL = 51820;
    private static final int RELAY = 51822;

    @AutoClose private final Lan internet = new Lan();
    @AutoClose private final Lan home = new Lan(1);
    @AutoClose private final Lan office = new Lan(1);

    /// Each tunnel needs a new process, whose port the other tunnel still holds.
    @Test
    void theTwoTunnelsCanSwapTheirPorts() {
        WarrenNode node = Dist.node(internet, "gateway", 1);
        node.init();
        node.warren("device", "add", "laptop").orFail();

        node.configure("port = 51823", "device-port = 51820");
        node.upgrade(Dist.launcher());

        String ports = "wg show all listen-port | sort | xargs";
        node.await(
                "the ports are swapped",
                _ -> node.machine().sh(ports).equals("wg0 51823 wrdev 51820\n"));
    }

    @Test
    void replacesEachOutdatedProcessOnce() {
        String previous = Fixtures.path("old-release", Fixtures.LAST_RELEASE);
        WarrenNode a = new WarrenNode(home.machine("a", 2), previous);
        WarrenNode b = new WarrenNode(office.machine("b", 2), previous);
        WarrenNode c = new WarrenNode(internet.machine("c", 3), previous);
        Nat.SYMMETRIC.between(home, internet, 11);
        Nat.SYMMETRIC.between(office, internet, 12);
        c.init();
        a.join(c);
        b.join(c);
        Interruption.containers(a, b);

        Interruption.assertRecovers(a, b, "receiver's tunnel", () -> upgrade(b, TUNNEL));
        Interruption.assertRecovers(a, b, "sender's tunnel", () -> upgrade(a, TUNNEL));
        Interruption.assertRecovers(a, b, "relay", () -> upgrade(c, RELAY, TUNNEL));
        Interruption.assertRecovers(
                a, b, "relay, rolled back", () -> run(c, previous, RELAY, TUNNEL));
        Interruption.assertRecovers(a, b, "relay, upgraded again", () -> upgrade(c, RELAY, TUNNEL));

        String build = builds(a, "tunnel.build").getFirst();
        Await.until(
                "both builds are recorded",
                () -> builds(c, "tunnel.build relay/build").equals(List.of(build, build)));
        List<String> before = List.of(process(c, TUNNEL), process(c, RELAY));
        c.upgrade(Dist.launcher());
        c.awaitAlivePeers(2);
        c.awaitHealthy();
        assertTrue(
                ProcessHandle.of(c.agent().pid())
                        .orElseThrow()
                        .children()
                        .noneMatch(child -> child.info().command().orElse("").endsWith("/java")),
                "it starts no replacement");
        assertEquals(before, List.of(process(c, TUNNEL), process(c, RELAY)));
    }

    /// The builds that these stamp files name.
    private static List<String> builds(WarrenNode node, String files) {
        return node.machine()
                .sh("cd /run/warren; cat " + files + " | cut -d' ' -f1")
                .lines()
                .toList();
    }

    private static void upgrade(WarrenNode node, Integer... ports) {
        run(node, Dist.launcher(), ports);
    }

    /// Restarts the agent from `launcher`, and waits until it has replaced the ports' processes.
    private static void run(WarrenNode node, String launcher, Integer... ports) {
        Map<Integer, String> old =
                Stream.of(ports)
                        .collect(Collectors.toMap(port -> port, port -> process(node, port)));
        node.upgrade(launcher);
        old.forEach(
                (port, pid) ->
                        Await.until(
                                "a new process has port " + port,
                                Await.TIMEOUT,
                                () -> !List.of("", pid).contains(process(node, port)),
                                node::log));
    }

    /// The ID of the process on a UDP port; empty if there is none.
    private static String process(WarrenNode node, int port) {
        return node.machine()
                .sh("ss -Hulnp sport = " + port + " | sed -n 's/.*pid=\\([0-9]*\\).*/\\1/p;q'")
                .strip();
    }
}
