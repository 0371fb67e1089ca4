// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.connectivity;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.lab.Lan;
import warren.lab.Machine;
import warren.lab.Nat;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;
import warren.systemtest.Interruption;
import warren.systemtest.Paths;

/// Hole punching between two nodes with the same private address, and recovery after a NAT
/// restarts. Like many routers, the NATs create conntrack entries for unsolicited packets.
/// `PathChangesTest` covers the same in virtual time.
///
///     ca ── a 10.1.0.2 ─ NAT 10.9.0.11 ─┬─ c 10.9.0.3
///     cb ── b 10.1.0.2 ─ NAT 10.9.0.12 ─┘
@Tag("root")
@Tag("long")
final class PunchedPathTest {
    @AutoClose private static Lan internet;
    @AutoClose private static Lan home;
    @AutoClose private static Lan office;
    private static WarrenNode a;
    private static WarrenNode b;
    private static Machine router;

    @BeforeAll
    static void twoContainersBehindNats() {
        internet = new Lan();
        // Drop low-TTL packets, as if there were more routers between the NATs.
        internet.bridge()
                .sh(
                        "nft 'table bridge far { chain far {"
                                + " type filter hook forward priority 0; ip ttl < 12 drop; }; }'");
        home = new Lan(1);
        office = new Lan(1);
        a = Dist.node(home, "a", 2);
        b = Dist.node(office, "b", 2);
        WarrenNode c = Dist.node(internet, "c", 3);
        router = Nat.ACCEPTING.between(home, internet, 11);
        Nat.ACCEPTING.between(office, internet, 12);
        c.init();
        a.join(c);
        b.join(c);
        Interruption.containers(a, b);
        Paths.await(a, "b", "direct");
        Paths.await(b, "a", "direct");
    }

    @Test
    void recoversAfterNatRestartWithNewPorts() {
        Interruption.assertRecovers(
                a,
                b,
                "NAT of a direct path started anew",
                () ->
                        router.sh(
                                """
                                ip link set wan down
                                nft flush chain ip nat outbound
                                nft 'add rule ip nat outbound oifname "wan" ip protocol udp \
                                  masquerade to :30000-40000'
                                ip link set wan up
                                """));
    }
}
