// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.kernel;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import warren.control.Diagnosis;
import warren.linux.route.Link;
import warren.linux.route.Route;
import warren.linux.route.RtnetlinkConstants;
import warren.net.IpPrefix;

/// Problems with routes and conntrack, for `ProblemTextTest`.
public final class KernelSamples {
    private KernelSamples() {}

    public static List<Diagnosis> all() {
        return List.of(
                new Conntrack(65530, 65536).problem(),
                withRoute("10.100.0.3/32"),
                withRoute("10.0.0.0/8"));
    }

    private static Diagnosis withRoute(String destination) {
        var kernel = new FakeKernel();
        Link ethernet = kernel.addLink("eth1", "", 1500, null);
        Link tunnel = kernel.addLink("wg0", "tun", 1420, Kernel.ALIAS);
        kernel.route(Route.to(IpPrefix.parse("10.100.0.0/26")).dev(tunnel.index()).build());
        kernel.route(
                Route.to(IpPrefix.parse(destination))
                        .dev(ethernet.index())
                        .protocol(RtnetlinkConstants.RTPROT_BOOT)
                        .table(RtnetlinkConstants.RT_TABLE_MAIN)
                        .build());
        try {
            return RouteChecks.problems(kernel, List.of(IpPrefix.parse("10.100.0.0/16")), false)
                    .getFirst();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
