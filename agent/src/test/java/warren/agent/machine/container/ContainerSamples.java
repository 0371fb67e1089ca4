// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.container;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import warren.cluster.address.AddressPlan;
import warren.cluster.node.NodeId;
import warren.control.Diagnosis;
import warren.linux.namespace.NamespaceId;
import warren.net.IpAddress;

/// Examples of the problems that this package reports.
public final class ContainerSamples {
    private ContainerSamples() {}

    public static List<Diagnosis> all() {
        IpAddress address = IpAddress.parse("10.100.0.2");
        var conflict =
                new AddressPlan.Conflict(address, "web", NodeId.parse("ff112233445566778899"));
        String winner = "host-b (" + conflict.winner() + ")";
        Container web =
                Container.waiting("(docker) 1", Path.of("/run/docker/netns/1"), address)
                        .withNames(ContainerNames.of("web"));
        Container attached =
                new Container(
                        "db",
                        ContainerNames.of("db"),
                        Path.of("/run/netns/db"),
                        new NamespaceId(4, 1),
                        address,
                        "eth0");
        Stream<Diagnosis> pending =
                Stream.of(
                        PendingRule.describe(attached),
                        PendingRule.describe(web),
                        PendingRule.uninspected(
                                Container.waiting("(docker) 1", web.netns(), address),
                                "timed out"));
        return Stream.of(
                        Stream.of(false, true)
                                .map(dead -> AddressUse.describe(conflict, "web", winner, dead)),
                        Stream.of(LinkFault.values()).map(it -> it.describe(web)),
                        pending)
                .flatMap(it -> it)
                .toList();
    }
}
