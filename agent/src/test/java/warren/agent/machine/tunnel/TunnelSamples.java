// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.tunnel;

import java.util.List;
import warren.agent.base.store.TestNodes;
import warren.cluster.node.NodeRecord;
import warren.control.Diagnosis;

/// Problems with the tunnel's port, interface and keys, for `ProblemTextTest`.
public final class TunnelSamples {
    private TunnelSamples() {}

    public static List<Diagnosis> all() {
        NodeRecord b = TestNodes.node("host-b", 2).own();
        NodeRecord c = TestNodes.node("host-c", 3).own();
        return List.of(
                InterfaceWriter.portTaken("wireguard-go (PID 812)", 51820),
                TunnelLink.nameTaken("wg0"),
                WgProfile.blocked(),
                KeyOwners.disputeFinding(c, null),
                KeyOwners.disputeFinding(c, b),
                KeyOwners.unresolved(List.of(b, c)));
    }
}
