// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import warren.cluster.node.FastCurves;
import warren.control.AttachRequest;
import warren.control.NetworkRequest;
import warren.control.api.ContainerDetail;
import warren.control.api.Routes;

@ExtendWith(FastCurves.class)
class ContainerListTest {
    @Test
    void listsContainersOfAllNodesButNotTheNodes(
            @TempDir(factory = Agents.InMemory.class) Path directory) throws IOException {
        try (Agents agents = new Agents(directory, 1)) {
            Agents.Agent a = agents.init("a");
            Agents.Agent b = agents.join("b", a);
            agents.pass(Duration.ofSeconds(10));
            assertEquals(List.of(), rows(a));

            b.attach(); // a container with its node's name
            String subnet =
                    a.daemon()
                            .call(Routes.CREATE_NETWORK, new NetworkRequest("shop", null, false))
                            .networks()
                            .getFirst()
                            .subnet();
            String address = subnet.replaceFirst("0/.*", "9");
            a.host().containers().add("/run/netns/db", 1);
            a.daemon().call(Routes.ATTACH, new AttachRequest("db", "/run/netns/db", address, null));
            agents.pass(Duration.ofSeconds(10));
            List<String> expected =
                    List.of(
                            "b b warren " + b.container() + " running",
                            "db a shop " + address + " running");
            assertEquals(expected, rows(a));
            assertEquals(expected, rows(b));

            b.powerOff();
            agents.pass(Duration.ofSeconds(30));
            assertEquals("b b warren " + b.container() + " unknown", rows(a).getFirst());
        }
    }

    private static List<String> rows(Agents.Agent agent) throws IOException {
        return agent.daemon().call(Routes.CONTAINERS).stream()
                .map(ContainerDetail::container)
                .map(
                        it ->
                                String.join(
                                        " ",
                                        it.name(),
                                        it.node(),
                                        it.network(),
                                        it.address(),
                                        it.state()))
                .toList();
    }
}
