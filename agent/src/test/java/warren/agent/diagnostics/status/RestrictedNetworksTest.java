// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.status;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.agent.base.store.TestNodes;
import warren.cluster.node.HostPort;
import warren.cluster.node.NodeContent;
import warren.cluster.node.NodeId;
import warren.net.IpAddress;

class RestrictedNetworksTest {
    @ParameterizedTest
    @CsvSource({
        "true, 198.51.100.7, false, true",
        "true, 10.0.0.2, false, false",
        "false, 198.51.100.7, false, false",
        "false, 198.51.100.7, true, true"
    })
    void aRefusalMayComeFromThePeersNatOrFromThisNodesFirewall(
            boolean hasRelay, String address, boolean firewalled, boolean expected) {
        NodeContent peer =
                TestNodes.node("b", 2)
                        .own()
                        .content()
                        .withEndpoints(
                                List.of(
                                        new HostPort("10.0.0.2", 51820),
                                        new HostPort("198.51.100.7", 51820)))
                        .withRelays(hasRelay ? List.of(new NodeId(0, 1)) : List.of());
        assertEquals(
                expected,
                RestrictedNetworks.mayRouterRefuse(peer, IpAddress.parse(address), firewalled));
    }
}
