// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.cluster;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import warren.lab.AgentCalls;
import warren.lab.KeyRotations;
import warren.lab.Traffic;
import warren.lab.TwoSites;
import warren.lab.TwoSites.Route;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;

/// WireGuard key rotation with real processes and userspace tunnels.
@Tag("root")
@Tag("scalable")
@Tag("long")
final class KeyRotationTest {
    private static final int ROTATIONS = Integer.getInteger("warren.rotations", 4);

    @ParameterizedTest
    @EnumSource
    void rotationsLoseNoPacketAndANodeThatMissedThreeReturns(Route route) {
        try (TwoSites sites = new TwoSites(route, Dist.launcher())) {
            sites.start("userspace");
            assertLossless(sites, ROTATIONS, false);
            assertLossless(sites, ROTATIONS, true);
            assertReturns(sites, sites.b);
            if (route == Route.RELAYED) {
                assertReturns(sites, sites.hub);
            }
        }
    }

    private static void assertReturns(TwoSites sites, WarrenNode down) {
        down.machine().reboot();
        for (int i = 0; i < 3; i++) {
            KeyRotations.rotate(
                    sites.nodes().stream().filter(node -> node != down).toList(), () -> {});
        }
        down.startAgent();
        sites.awaitConnected();
        sites.nodes().forEach(WarrenNode::awaitHealthy);
    }

    private static String key(WarrenNode node) {
        return node.ask(AgentCalls::key).publicKey();
    }

    /// @param together whether all nodes rotate at once; otherwise the two ends alternate
    private static void assertLossless(TwoSites sites, int rotations, boolean together) {
        Set<List<String>> paths = new LinkedHashSet<>();
        Traffic traffic = new Traffic(sites);
        for (int i = 0; i < rotations; i++) {
            KeyRotations.rotate(
                    together ? sites.nodes() : List.of(i % 2 == 0 ? sites.a : sites.b),
                    () -> paths.add(sites.paths()));
        }
        Traffic.Result result = traffic.stop();
        paths.add(sites.paths());
        String report = "%d rotations, together=%b: %s".formatted(rotations, together, result);
        System.out.println(report);
        assertAll(
                report,
                () ->
                        assertEquals(
                                List.of(),
                                result.lostPings(),
                                () -> sites.a.log() + "\n" + sites.b.log()),
                () -> assertEquals(0, result.lostSegments(), "lost TCP segments"),
                () -> assertEquals(Set.of(sites.expectedPaths()), paths));
    }
}
