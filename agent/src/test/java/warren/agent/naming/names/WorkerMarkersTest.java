// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.names;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import warren.agent.machine.container.ServiceId;
import warren.agent.naming.holder.NameClaim;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.Nodes;
import warren.net.IpAddress;

/// What is left of the markers of a worker that may use the name `proxy` on networks 0 and 1.
final class WorkerMarkersTest {
    private static List<String> visible(String node, String... names) {
        NodeRecord worker =
                NodeRecord.sign(
                        Nodes.content(node, 1).withLimits(Nodes.LIMITS),
                        Nodes.identity(1),
                        Nodes.CLUSTER);
        List<NamedAddress> published =
                Stream.of(names)
                        .map(it -> new NamedAddress(it, IpAddress.parse("10.100.0.2")))
                        .toList();
        return WorkerNames.of(worker, false, published).stream().map(NamedAddress::name).toList();
    }

    private static String claim(int network, ServiceId scope, NameClaim.Kind kind, long priority) {
        return new NameClaim(NameClaim.key("proxy"), network, scope, kind, priority, false)
                .encode();
    }

    @Test
    void aClaimCountsOnlyOnItsNetworksAndNeverForOneProjectAloneOrAsInherited() {
        assertEquals(
                List.of(claim(1, ServiceId.hashed("shop", "proxy"), NameClaim.Kind.ALL, 1)),
                visible(
                        "vps",
                        claim(
                                1,
                                ServiceId.hashed("shop", "proxy"),
                                NameClaim.Kind.PROJECT,
                                NameClaim.INHERITED),
                        claim(2, ServiceId.NONE, NameClaim.Kind.ALL, 5)));
    }

    @Test
    void markersThatAffectOtherContainersAreHidden() {
        assertEquals(
                List.of(NameEncoding.UNHEALTHY),
                visible(
                        "vps",
                        NameEncoding.UNHEALTHY,
                        NameEncoding.STARTING,
                        NameEncoding.EXPOSED,
                        NameEncoding.former("db"),
                        ServiceMarker.reservation(ServiceId.hashed("shop", "db")),
                        "later" + NameEncoding.RESERVED));
    }

    @Test
    void aContainerWithItsNodesNameIsNotTakenForTheNode() {
        assertEquals(
                List.of("proxy", NameEncoding.NOT_THE_NODE),
                visible("proxy", "proxy", "0123456789ab"));
    }
}
