// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.kernel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import warren.cluster.node.OverlayNetwork;
import warren.linux.route.Link;
import warren.linux.route.Route;
import warren.linux.route.RtnetlinkConstants;
import warren.net.IpAddress;
import warren.net.IpPrefix;

class RangeCheckTest {
    private static final IpPrefix RANGE = OverlayNetwork.DEFAULT.prefix();
    private final FakeKernel kernel = new FakeKernel();
    private final Link eth0 = kernel.addLink("eth0", "", 1500, null);
    private List<SocketTable.Connection> connections = List.of();
    private List<IpAddress> dns = List.of();

    private void route(String to, String via) {
        kernel.route(
                Route.to(IpPrefix.parse(to))
                        .via(IpAddress.parse(via))
                        .dev(eth0.index())
                        .protocol(RtnetlinkConstants.RTPROT_BOOT)
                        .table(RtnetlinkConstants.RT_TABLE_MAIN)
                        .build());
    }

    private RangeCheck check(boolean allow) {
        return new RangeCheck(kernel.snapshot(), connections, dns, allow);
    }

    private void assertRefused(boolean allow, String words) {
        String refusal = String.valueOf(check(allow).refusal(RANGE, ""));
        assertTrue(refusal.contains(words), refusal);
    }

    @Test
    void splitDefaultRoutesDoNotOverlap() {
        List.of("0.0.0.0/1", "128.0.0.0/1", "0.0.0.0/2", "8.0.0.0/5")
                .forEach(part -> route(part, "192.0.2.1"));
        assertNull(check(false).refusal(RANGE, ""));
    }

    @Test
    void aProviderRouteIsAvoidedUnlessAllowed() {
        route("10.0.0.0/8", "192.0.2.1");
        assertRefused(false, "--allow-overlap");
        assertEquals(OverlayNetwork.parse("172.16.0.0/16"), check(false).choose());
        assertNull(check(true).refusal(RANGE, ""));
    }

    @Test
    void theOverrideNeverCutsOffDnsOrTheGateway() {
        dns = List.of(IpAddress.parse("10.100.0.2"));
        assertRefused(true, "DNS server 10.100.0.2");
        route("0.0.0.0/0", "10.100.0.1");
        assertRefused(true, "gateway 10.100.0.1");
    }

    @Test
    void establishedConnectionsCountOnBothSocketFamilies() {
        kernel.assign(eth0, "192.0.2.5/24");
        for (String mapped : List.of("", "0000000000000000FFFF0000")) {
            String line = "  0: " + mapped + "050200C0:0016 " + mapped + "054D640A:C000 ";
            connections =
                    SocketTable.parse(
                            Stream.of(line + "01 00000000:00000000"),
                            SocketTable.ESTABLISHED::equals);
            assertRefused(true, "10.100.77.5, whose SSH connection");
            connections =
                    SocketTable.parse(
                            Stream.of(line + "06 00000000:00000000"),
                            SocketTable.ESTABLISHED::equals);
            assertNull(check(false).refusal(RANGE, ""));
        }
    }
}
