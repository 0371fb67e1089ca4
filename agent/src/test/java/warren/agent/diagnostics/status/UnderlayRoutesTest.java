// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.status;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.agent.machine.host.MemoryNetwork;
import warren.agent.machine.kernel.Kernel;
import warren.cluster.node.HostPort;
import warren.cluster.node.NodeId;
import warren.control.Diagnosis;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.paths.SelectedPath;

final class UnderlayRoutesTest {
    private final MemoryNetwork network = new MemoryNetwork(1);
    private final Kernel kernel = network.add().kernel();
    private final String routed = network.add().address().toString();

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    # advertised | resolved | relay | reported
                    ROUTED | | | false
                    203.0.113.1 | | | true
                    203.0.113.1 | | ROUTED | false
                    203.0.113.1 | | 203.0.113.2 | true
                    home.test | | | false
                    home.test | ROUTED | | false
                    home.test | 203.0.113.1 | | true
                    """)
    void reportsAPeerOnlyIfNoneOfItsAddressesHasARoute(
            String advertised, String resolved, String relay, boolean reported) throws IOException {
        SelectedPath selected =
                relay != null
                        ? new SelectedPath.Relayed(endpoint(relay), new NodeId(1, 1), 1280)
                        : new SelectedPath.Direct(
                                resolved == null ? List.of() : List.of(endpoint(resolved)), 1420);
        HostPort at = HostPort.parse(advertised.replace("ROUTED", routed), 51820);
        Diagnosis found = UnderlayRoutes.problem(kernel, "b", List.of(at), selected);
        assertEquals(reported ? "no-underlay-route" : null, found == null ? null : found.code());
    }

    @Test
    void namesTheRelayOfAPeerWithoutEndpoints() throws IOException {
        SelectedPath selected =
                new SelectedPath.Relayed(endpoint("203.0.113.2"), new NodeId(1, 1), 1280);
        assertEquals(
                "this host has no route to any address for b (no route leads to 203.0.113.2)",
                UnderlayRoutes.problem(kernel, "b", List.of(), selected).cause());
    }

    @ParameterizedTest
    @CsvSource({
        "192.0.2.1, [2001:db8::2], [ONLY_IPV6]",
        "[2001:db8::1], 203.0.113.1, [ONLY_IPV4]",
        "[2001:db8::1], ROUTED, []",
        "192.0.2.1, 203.0.113.1, []",
        "192.0.2.1, home.test, []"
    })
    void noticesThatTwoNodesShareNoIpVersion(String own, String peer, String facts)
            throws IOException {
        List<HostPort> here = List.of(HostPort.parse(own, 51820));
        List<HostPort> there = List.of(HostPort.parse(peer.replace("ROUTED", routed), 51820));
        assertEquals(facts, UnderlayRoutes.versionMismatch(kernel, here, there).toString());
    }

    private Endpoint endpoint(String address) {
        return Endpoint.of(IpAddress.parse(address.replace("ROUTED", routed)), 51820);
    }
}
