// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.kernel;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import warren.linux.route.Link;
import warren.linux.route.Route;
import warren.linux.route.RtnetlinkConstants;
import warren.net.IpPrefix;

class RouteChecksTest {
    private final FakeKernel kernel = new FakeKernel();
    private final Link other = kernel.addLink("a';b", "", 1500, null);

    RouteChecksTest() {
        Link tunnel = kernel.addLink("wg0", "tun", 1420, Kernel.ALIAS);
        kernel.route(Route.to(IpPrefix.parse("10.100.0.0/26")).dev(tunnel.index()).build());
    }

    private void route(String to) {
        kernel.route(
                Route.to(IpPrefix.parse(to))
                        .dev(other.index())
                        .protocol(RtnetlinkConstants.RTPROT_BOOT)
                        .table(RtnetlinkConstants.RT_TABLE_MAIN)
                        .build());
    }

    private List<String> found(boolean allow) throws IOException {
        return RouteChecks.problems(kernel, List.of(IpPrefix.parse("10.100.0.0/16")), allow)
                .stream()
                .map(each -> each.code() + ": " + each.finding().command())
                .toList();
    }

    @Test
    void theOverrideHidesOverlapsButNotConflicts() throws IOException {
        route("10.0.0.0/8");
        assertEquals(List.of("route-overlap: null"), found(false));
        route("10.100.0.3/32");
        assertEquals(
                List.of("route-conflict: ip route del 10.100.0.3/32 dev 'a'\\'';b'"), found(true));
    }

    @Test
    void aMissingTunnelIsNotBlamedOnTheDefaultRoute() throws IOException {
        route("0.0.0.0/1");
        kernel.removeLink("wg0");
        assertEquals(List.of(), found(false));
    }
}
