// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.lab.Await;
import warren.lab.Command;
import warren.lab.Docker;
import warren.lab.Lan;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;

/// `warren network` with two real Docker daemons.
@Tag("root")
@Tag("docker")
@Tag("long")
final class NamedNetworksTest {
    private static final String[] SLEEP = {"/usr/bin/sleep", "1000"};

    @Test
    void aNetworkIsCreatedRestoredAndRemovedOnAllNodes() {
        try (Lan lan = new Lan()) {
            WarrenNode a = Dist.node(lan, "a", 1);
            WarrenNode b = Dist.node(lan, "b", 2);
            Docker onA = new Docker(a.machine());
            Docker onB = new Docker(b.machine());
            onA.start();
            onB.start();
            a.init();
            a.warren("docker", "enable").orFail();
            a.warren("network", "create", "back", "--internal", "--subnet=10.100.200.0/24")
                    .orFail();
            assertEquals("warren true 10.100.200.0/24", describe(onA, "back"));

            b.join(a);
            b.warren("docker", "enable").orFail();
            Await.until(
                    "b has the network", () -> describe(onB, "back").equals(describe(onA, "back")));
            onB.docker("network", "prune", "--force").orFail();
            Await.until(
                    "the networks are back",
                    () -> !describe(onB, "back").isEmpty() && !describe(onB, "warren").isEmpty());

            checkCollisions(a, b, onB);
            checkRemoval(a, onA, onB);
        }
    }

    private static void checkCollisions(WarrenNode a, WarrenNode b, Docker onB) {
        onB.docker(
                        "network",
                        "create",
                        "--driver=warren",
                        "--ipam-driver=warren",
                        "--subnet=10.100.201.0/24",
                        "manual")
                .orFail();
        onB.docker("network", "create", "front").orFail();
        a.warren("network", "create", "front").orFail();
        b.await(
                "it reports the collision",
                agent ->
                        agent.status()
                                .problems()
                                .toString()
                                .contains("different network named front"));
        onB.docker("network", "rm", "front").orFail();
        Await.until("b has the network", () -> describe(onB, "front").startsWith("warren false"));
        b.await("the problem is gone", agent -> agent.status().problems().isEmpty());

        assertTrue(a.warren("network", "create", "Front").err().contains("differs only in case"));
        Command.Result taken = a.warren("network", "create", "other", "--subnet=10.100.201.0/24");
        assertTrue(taken.err().contains("used by a Docker network on b"), taken::toString);
    }

    private static void checkRemoval(WarrenNode a, Docker onA, Docker onB) {
        onB.run("db", List.of("--network=back", "--ip=10.100.200.9"), SLEEP);
        onA.run("app", List.of("--network=warren"), SLEEP);
        onA.docker("network", "connect", "back", "app").orFail();
        onB.docker("network", "connect", "warren", "db").orFail();
        Await.until(
                "app reaches db",
                () ->
                        onA.docker("exec", "app", "/usr/bin/ping", "-c1", "-W1", "10.100.200.9")
                                        .exit()
                                == 0);
        onA.docker("rm", "--force", "app").orFail();
        Command.Result refused = a.warren("network", "remove", "back");
        assertTrue(
                refused.err().contains("has containers, devices or exposed machines on b"),
                refused::toString);
        onB.docker("rm", "--force", "db").orFail();
        a.warren("network", "remove", "back").orFail();
        assertEquals("", describe(onA, "back"));
        Await.until("b has removed it", () -> describe(onB, "back").isEmpty());
        assertEquals(List.of("front"), a.json("network", "list").findValuesAsString("name"));
    }

    /// Empty if there is no such network.
    private static String describe(Docker docker, String network) {
        String format = "{{.Driver}} {{.Internal}} {{(index .IPAM.Config 0).Subnet}}";
        return docker.docker("network", "inspect", "--format", format, network).out().strip();
    }
}
