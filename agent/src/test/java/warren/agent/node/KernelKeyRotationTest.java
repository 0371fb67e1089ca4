// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import warren.lab.KeyRotations;
import warren.lab.Traffic;
import warren.lab.TwoSites;
import warren.lab.TwoSites.Route;
import warren.lab.WarrenNode;

/// Key rotation with kernel WireGuard, in a guest. The kernel ends all sessions when its key
/// changes, so traffic can pause. The guest's clock does not depend on the load of the host.
@Tag("kernel")
@Tag("long")
@Tag("scalable")
class KernelKeyRotationTest {
    private static final int ROTATIONS = Integer.getInteger("warren.rotations", 5);

    @Test
    void connectionsPauseForAtMostASecond() {
        assertShortPauses(Route.DIRECT);
    }

    @ParameterizedTest
    @EnumSource(names = {"PUNCHED", "RELAYED"})
    @Tag("soak")
    void connectionsThroughNatsPauseForAtMostASecond(Route route) {
        assertShortPauses(route);
    }

    private static void assertShortPauses(Route route) {
        try (TwoSites sites = new TwoSites(route, System.getProperty("warren.launcher"))) {
            sites.start("kernel");
            assertAll(
                    () -> assertShortPauses(route, sites, List.of(sites.a)),
                    () -> assertShortPauses(route, sites, sites.nodes()));
        }
    }

    private static void assertShortPauses(Route route, TwoSites sites, List<WarrenNode> rotating) {
        Traffic traffic = new Traffic(sites);
        for (int i = 0; i < ROTATIONS; i++) {
            KeyRotations.rotate(rotating, () -> {});
        }
        Traffic.Result result = traffic.stop();
        String report =
                "%s, %d rotating: longest pause %d ms, %d of %d pings lost"
                        .formatted(
                                route,
                                rotating.size(),
                                result.longestPause().toMillis(),
                                result.lostPings().size(),
                                result.pings());
        System.out.println(report);
        assertTrue(
                result.longestPause().toMillis() <= 1000,
                () -> report + "\n" + sites.a.log() + "\n" + sites.b.log());
        assertEquals(sites.expectedPaths(), sites.paths());
    }
}
