// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.agent.Eventually;
import warren.control.InitRequest;
import warren.control.JoinRequest;
import warren.control.PeerStatus;
import warren.lab.Command;
import warren.lab.Lan;
import warren.lab.Machine;
import warren.lab.Nat;
import warren.lab.WarrenNode;

/// Two nodes behind a NAT each, with the kernel's WireGuard: in a guest, by `./dev kernel` or
/// `./dev test --all`. It takes three minutes.
///
///     home 10.1.0.2 ─ NAT 10.9.0.11 ─┬─ hub 10.9.0.1
///     office 10.2.0.2 ─ NAT 10.9.0.12 ─┘
@Tag("kernel")
@Tag("long")
class KernelNatTest {
    @AutoClose private final Lan internet = new Lan();
    @AutoClose private final Lan left = new Lan(1);
    @AutoClose private final Lan right = new Lan(2);

    @Test
    void twoNodesConnectThroughNatsAndAroundAFirewall() throws IOException {
        String launcher = System.getProperty("warren.launcher");
        WarrenNode hub = new WarrenNode(internet.machine("hub", 1), launcher);
        WarrenNode home = new WarrenNode(left.machine("home", 2), launcher);
        WarrenNode office = new WarrenNode(right.machine("office", 2), launcher);
        Machine router = Nat.PORT_RESTRICTED.between(left, internet, 11);
        Nat.PORT_RESTRICTED.between(right, internet, 12);
        for (WarrenNode node : List.of(hub, home, office)) {
            node.machine().write("/etc/warren/agent.conf", "tunnel = kernel\n");
            node.startAgent();
        }
        hub.control().init(new InitRequest("hub", null, List.of(), false));
        join(home, hub);
        join(office, hub);

        awaitPath(home, "direct");
        awaitPath(office, "direct");
        assertReaches(home, office);

        router.sh(
                """
                nft 'add chain ip nat between { type filter hook forward priority 0; }
                     add rule ip nat between ip daddr 10.9.0.12 drop
                     add rule ip nat between ip saddr 10.9.0.12 drop'
                """);
        awaitPath(home, "relayed by hub");
        awaitPath(office, "relayed by hub");
        assertReaches(home, office);

        router.sh("nft delete chain ip nat between");
        awaitPath(home, "direct");
        assertReaches(home, office);
    }

    private static void join(WarrenNode node, WarrenNode hub) throws IOException {
        JoinRequest join =
                new JoinRequest(
                        hub.control().token().token(),
                        node.machine().name(),
                        List.of(),
                        false,
                        null,
                        null);
        node.control().join(join);
    }

    private static void awaitPath(WarrenNode node, String path) {
        Eventually.holds(
                node.machine().name() + " has both peers, the other one " + path,
                () -> {
                    List<PeerStatus> peers = node.control().peers();
                    return peers.size() == 2
                            && peers.stream()
                                    .filter(peer -> !peer.name().equals("hub"))
                                    .allMatch(peer -> path.equals(peer.path()));
                });
    }

    private static void assertReaches(WarrenNode from, WarrenNode to) throws IOException {
        String address = to.control().status().node().address();
        Command.Result ping = from.machine().run("ping", "-c", "5", "-i", "0.2", address);
        assertEquals(0, ping.exit(), ping.out());
    }
}
