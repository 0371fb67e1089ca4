// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.access;

import java.util.List;
import java.util.Map;
import java.util.Set;
import warren.cluster.node.ContainerNetwork;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.OverlayNetwork;
import warren.control.Diagnosis;
import warren.net.IpAddress;

/// Examples of the problems that this package reports.
public final class AccessSamples {
    private AccessSamples() {}

    public static List<Diagnosis> all() {
        ContainerNetwork network = OverlayNetwork.DEFAULT.common();
        var web = new Client("web", network);
        var node = new Client("host-b", network);
        Map<Client, Set<String>> targets = Map.of(web, Set.of("db"), node, Set.of("db"));
        String refusal = AccessFindings.refusal(Set.of(web), targets);
        return List.of(
                AccessFindings.quarantined(
                        "job",
                        new NamedAddress("web", IpAddress.parse("10.100.0.2")),
                        "host-b",
                        "other nodes"),
                AccessFindings.unconfirmed(refusal, "host-b"),
                AccessFindings.namesNode(node, targets),
                AccessFindings.tooManyGrants(List.of("host-b")),
                AccessFindings.overLimit(List.of("db")));
    }
}
