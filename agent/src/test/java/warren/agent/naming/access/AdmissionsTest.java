// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import warren.agent.base.store.TestNodes;
import warren.agent.machine.container.AccessRule;
import warren.agent.machine.container.Container;
import warren.agent.machine.container.ContainerNames;
import warren.agent.machine.container.ServiceId;
import warren.agent.membership.map.LocalState;
import warren.agent.membership.map.NetworkMap;
import warren.agent.membership.member.MembersView;
import warren.agent.naming.names.ServiceDirectory;
import warren.cluster.node.NamedAddress;
import warren.net.IpAddress;
import warren.paths.PathSnapshot;

class AdmissionsTest {
    private static final ServiceDirectory NO_SERVICES =
            new ServiceDirectory() {
                @Override
                public boolean hasService(String project, String service) {
                    return false;
                }

                @Override
                public ServiceId serviceOf(NamedAddress client) {
                    return ServiceId.NONE;
                }
            };

    private static IpAddress address(int number) {
        return IpAddress.v4((int) IpAddress.parse("10.100.0.0").low() + number);
    }

    private static Container container(int number, String rule) {
        String name = "c" + number;
        return new Container(
                name,
                ContainerNames.of(name),
                Path.of("/"),
                null,
                address(number),
                "eth0",
                AccessRule.parse(rule),
                false);
    }

    @Test
    void aRuleBeyondTheLimitClosesOnlyItsContainer() {
        int replicas = Admissions.LIMIT / 3;
        List<NamedAddress> clients = new ArrayList<>();
        for (String name : List.of("a", "b", "c")) {
            IntStream.range(0, replicas)
                    .forEach(it -> clients.add(new NamedAddress(name, address(100 + it))));
        }
        List<Container> containers =
                List.of(container(1, "a, b"), container(2, "a:80, c"), container(3, "b:443"));
        NetworkMap map =
                NetworkMap.of(
                        TestNodes.DESCRIPTOR,
                        new MembersView(TestNodes.node("self", 99).own(), List.of()),
                        PathSnapshot.NONE,
                        LocalState.NONE.withContainers(containers));

        Admissions admissions = Admissions.of(map, NO_SERVICES, clients, Map.of(), List.of());

        assertEquals(
                List.of(2, 0, 1),
                containers.stream()
                        .map(it -> admissions.admitting(it, address(100)).size())
                        .toList());
        assertEquals(3, admissions.filters().targets().size());
        assertNotNull(admissions.limitProblem(containers.get(1)));
        assertNull(admissions.limitProblem(containers.get(2)));
    }
}
