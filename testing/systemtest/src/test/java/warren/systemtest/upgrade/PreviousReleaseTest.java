// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import warren.lab.Await;
import warren.lab.Fixtures;
import warren.lab.Lan;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;
import warren.systemtest.SteadyPing;

/// Upgrades a node from 0.3.0 and rolls it back. That release does not know the fail-closed filters
/// or the dropping routing rules, and neither may stop its traffic.
@Tag("root")
@Tag("long")
final class PreviousReleaseTest {
    private static final String CA = "10.100.0.2";
    private static final String CB = "10.100.0.3";

    private final String previous = Fixtures.path("old-release", Fixtures.LAST_RELEASE);

    @AutoClose private final Lan lan = new Lan();
    private final WarrenNode a = new WarrenNode(lan.machine("a", 1), previous);
    private final WarrenNode b = new WarrenNode(lan.machine("b", 2), previous);

    /// A CNI container gives its node the routing rules.
    @ParameterizedTest
    @ValueSource(strings = {"cb", "cni:cb"})
    void upgradeLosesNoPacketAndRollbackNeedsNoStep(String container) {
        a.init();
        b.join(a);
        a.container("ca", CA);
        b.container(container, CB);
        a.awaitPing("ca", CB);

        // Within the node, because the upgrade also replaces the tunnel's process.
        b.container("local", null);
        b.awaitPing("local", CB);
        SteadyPing ping = new SteadyPing(b, "local", CB, 200);
        b.upgrade(Dist.launcher());
        Await.until("b has the filters", this::hasFilters);
        b.awaitHealthy();
        assertEquals(List.of(), ping.unanswered());

        b.upgrade(previous);
        Await.until("the filters are off", () -> !hasFilters());
        a.awaitPing("ca", CB);
        Await.until("b itself reaches ca", () -> b.machine().succeeds("ping", "-c1", "-W1", CA));

        b.upgrade(Dist.launcher());
        Await.until("b has the filters again", this::hasFilters);
        a.awaitPing("ca", CB);
        b.stopAgent("KILL");
        b.machine().sh("nft flush ruleset");
        assertFalse(b.machine().succeeds("ping", "-c1", "-W1", CA));
    }

    private boolean hasFilters() {
        return b.machine().succeeds("ip", "link", "show", "wrsafe");
    }
}
