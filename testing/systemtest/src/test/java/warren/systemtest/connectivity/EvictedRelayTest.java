// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.connectivity;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.lab.Lan;
import warren.lab.Nat;
import warren.lab.Office;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;
import warren.systemtest.Interruption;
import warren.systemtest.Paths;

/// Evicts both relays of two nodes behind symmetric NATs. The evicted machines keep running.
@Tag("root")
@Tag("long")
final class EvictedRelayTest {
    @AutoClose private final Lan internet = new Lan();
    @AutoClose private final Office home = Office.on(internet, 1, Nat.SYMMETRIC);
    @AutoClose private final Office office = Office.on(internet, 2, Nat.SYMMETRIC);

    @Test
    void trafficMovesToAnotherRelayOrStatusAsksForOne() {
        WarrenNode a = new WarrenNode(home.machine("a", 2), Dist.launcher());
        WarrenNode b = new WarrenNode(office.machine("b", 2), Dist.launcher());
        WarrenNode first = Dist.node(internet, "first", 3);
        WarrenNode second = Dist.node(internet, "second", 4);
        first.init();
        a.join(first);
        b.join(first);
        Interruption.containers(a, b);
        second.join(first);
        second.awaitAlivePeers(3);
        String path = Paths.await(a, "b", "relayed", it -> it.startsWith("relayed by "));
        String used = path.substring("relayed by ".length());
        String spare = used.equals("first") ? "second" : "first";

        Interruption.assertRecovers(
                a,
                b,
                "relay evicted",
                () -> {
                    a.warren("evict", used, "--yes").orFail();
                    Paths.await(a, "b", "relayed by " + spare);
                    Paths.await(b, "a", "relayed by " + spare);
                });

        a.warren("evict", spare, "--yes").orFail();
        String address = spare.equals("first") ? "10.9.0.3" : "10.9.0.4";
        a.awaitProblem("traffic to b is relayed by " + address + ", which is no longer a member");
    }
}
