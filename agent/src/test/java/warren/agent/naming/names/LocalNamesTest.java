// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.names;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import warren.agent.machine.container.Availability;
import warren.agent.machine.container.ComposeProject;
import warren.agent.machine.container.Container;
import warren.agent.machine.container.ContainerNames;
import warren.agent.machine.container.DataSet;
import warren.agent.machine.container.Readiness;
import warren.agent.membership.map.Protections;
import warren.cluster.node.NamedAddress;
import warren.net.IpAddress;

final class LocalNamesTest {
    @Test
    void healthMarkersAreOmittedFirstAndAreNotMissed() {
        List<Container> containers =
                List.of(healthy("web", "10.100.0.2"), healthy("db", "10.100.0.3"));
        LocalNames local =
                LocalNames.NONE.next(
                        null, containers, List.of(), null, Protections.NONE, OwnMarkers.NONE, 0);
        assertEquals(
                List.of("web", "db", NameEncoding.HEALTHY, NameEncoding.HEALTHY),
                local.published().stream().map(NamedAddress::name).toList());
        assertEquals(0, local.missedNames(2));
        assertEquals(1, local.missedNames(3));
    }

    private static Container healthy(String name, String address) {
        var passing = new Availability(true, Readiness.READY, List.of(), true);
        var names =
                new ContainerNames(
                        name,
                        List.of(),
                        "warren",
                        passing,
                        Map.of(),
                        Set.of(),
                        ComposeProject.NONE,
                        DataSet.NONE,
                        "");
        return new Container(
                "endpoint-" + name,
                names,
                Path.of("/run/netns", name),
                null,
                IpAddress.parse(address),
                "eth0",
                null,
                false,
                List.of());
    }
}
