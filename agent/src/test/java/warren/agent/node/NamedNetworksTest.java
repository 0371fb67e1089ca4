// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static warren.agent.node.TextAssertions.assertRefused;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import warren.cluster.node.FastCurves;
import warren.control.AttachRequest;
import warren.control.DetachRequest;
import warren.control.DeviceRequest;
import warren.control.NetworkReport;
import warren.control.NetworkRequest;
import warren.control.Routes;

/// Named networks with whole agents in memory, without Docker.
@ExtendWith(FastCurves.class)
final class NamedNetworksTest {
    private static final String SUBNET = "10.100.200.0/24";

    @TempDir(factory = Agents.InMemory.class)
    Path directory;

    private Agents agents;
    private Agents.Agent a;
    private Agents.Agent b;

    @BeforeEach
    void start() throws IOException {
        agents = new Agents(directory, Long.getLong("warren.seed", 1));
        a = agents.init("a");
        b = agents.join("b", a);
        agents.pass(Duration.ofSeconds(10));
    }

    @AfterEach
    void stop() throws IOException {
        agents.close();
    }

    private static Daemon on(Agents.Agent agent) throws IOException {
        return agent.daemon();
    }

    @Test
    void reachesLaterMembersAndSurvivesARestartWithoutPeers() throws IOException {
        NetworkReport created =
                on(a).call(Routes.CREATE_NETWORK, new NetworkRequest("back", SUBNET, true)).get();
        Agents.Agent c = agents.join("c", b);
        assertRefused(
                "other options",
                () -> on(c).call(Routes.CREATE_NETWORK, new NetworkRequest("back", null, false)));
        assertEquals(
                created,
                on(c).call(Routes.CREATE_NETWORK, new NetworkRequest("back", null, true)).get());
        agents.divide();
        b.restart();
        assertEquals(created, on(b).call(Routes.NETWORKS));
    }

    @Test
    void aRestartedAgentResolvesPeerNamesWithoutHearingThem() throws IOException {
        a.attach();
        b.attach();
        agents.pass(Duration.ofSeconds(1));
        agents.divide();
        b.restart();
        agents.pass(Duration.ofMillis(100));
        assertTrue(b.resolve("a").contains(a.container().toString()));
    }

    @Test
    void bothSidesOfAPartitionPickTheSameSubnetForAName() throws IOException {
        agents.divide();
        assertEquals(
                on(a).call(Routes.CREATE_NETWORK, new NetworkRequest("back", null, false)),
                on(b).call(Routes.CREATE_NETWORK, new NetworkRequest("back", null, false)));
    }

    @Test
    void twoNamesOnOneSubnetAreReportedEverywhereUntilOneIsRemoved() throws IOException {
        agents.divide();
        on(a).call(Routes.CREATE_NETWORK, new NetworkRequest("older", SUBNET, false));
        agents.pass(Duration.ofSeconds(1));
        on(b).call(Routes.CREATE_NETWORK, new NetworkRequest("newer", SUBNET, false));
        agents.unite();
        agents.pass(Duration.ofSeconds(20));
        for (Agents.Agent each : agents.all()) {
            assertTrue(
                    each.status()
                            .problems()
                            .getFirst()
                            .contains("newer is disabled because older"));
        }
        on(a).call(Routes.REMOVE_NETWORK, new NetworkRequest("newer", null, false));
        agents.pass(Duration.ofSeconds(1));
        assertEquals(List.of(), b.status().problems());
    }

    @Test
    void containersOfTwoNetworksWithOneSubnetNeverMeet() throws IOException {
        agents.divide();
        on(a).call(Routes.CREATE_NETWORK, new NetworkRequest("older", SUBNET, false));
        a.attach("10.100.200.2");
        on(b).call(Routes.CREATE_NETWORK, new NetworkRequest("newer", SUBNET, false));
        b.attach("10.100.200.3");
        agents.unite();
        agents.pass(Duration.ofSeconds(20));
        assertDisconnected();

        b.restart();
        assertDisconnected();

        on(a).call(Routes.REMOVE_NETWORK, new NetworkRequest("newer", null, false));
        assertDisconnected();

        on(b).call(Routes.DETACH, new DetachRequest("b"));
        b.attach("10.100.200.3");
        agents.settle();
        assertEquals(List.of(), b.status().problems());
    }

    @Test
    void aStoppedContainerOfTheDisabledNetworkDoesNotRestartInTheOther() throws IOException {
        agents.divide();
        on(a).call(Routes.CREATE_NETWORK, new NetworkRequest("older", SUBNET, false));
        a.attach("10.100.200.2");
        on(b).call(Routes.CREATE_NETWORK, new NetworkRequest("newer", SUBNET, false));
        b.attach("10.100.200.3");
        on(b).call(Routes.DETACH, new DetachRequest("b"));
        agents.unite();
        agents.pass(Duration.ofSeconds(20));

        b.attach("10.100.200.3");
        assertDisconnected();
    }

    @Test
    void aDeviceOfTheDisabledNetworkIsDisconnected() throws IOException {
        agents.divide();
        on(a).call(Routes.CREATE_NETWORK, new NetworkRequest("older", SUBNET, false));
        agents.pass(Duration.ofSeconds(1));
        on(b).call(Routes.CREATE_NETWORK, new NetworkRequest("newer", SUBNET, false));
        on(b).call(Routes.ADD_DEVICE, new DeviceRequest("phone", "newer", null, null, false, null));
        agents.pass(Duration.ofSeconds(1));
        assertTrue(
                b.host().kernel().render().contains("route 10.100.200."),
                b.host().kernel()::render);

        agents.unite();
        agents.pass(Duration.ofSeconds(20));
        assertFalse(
                b.host().kernel().render().contains("route 10.100.200."),
                b.host().kernel()::render);
    }

    private void assertDisconnected() throws IOException {
        agents.pass(Duration.ofSeconds(5));
        assertNull(b.host().kernel().route(b.container()));
        assertEquals(List.of(), b.host().filter().rules().containers().getFirst().addresses());
        assertNotNull(a.host().kernel().route(a.container()));
        assertFalse(a.resolve(a.container(), "b").contains("10.100.200.3"));
        assertTrue(b.status().problems().toString().contains("in " + SUBNET + " are disconnected"));
    }

    @Test
    void removalWaitsForContainersOnAnyNode() throws IOException {
        on(a).call(Routes.CREATE_NETWORK, new NetworkRequest("back", SUBNET, false));
        attachToSubnet();
        for (Agents.Agent each : agents.all()) {
            assertRefused(
                    "containers, devices or exposed machines on b",
                    () ->
                            on(each).call(
                                            Routes.REMOVE_NETWORK,
                                            new NetworkRequest("back", null, false)));
        }
        b.daemon().call(Routes.DETACH, new DetachRequest("db"));
        agents.pass(Duration.ofSeconds(1));
        on(a).call(Routes.REMOVE_NETWORK, new NetworkRequest("back", null, false));
        agents.pass(Duration.ofSeconds(1));
        assertEquals(List.of(), on(b).call(Routes.NETWORKS).networks());
    }

    @Test
    void picksEverySubnetOnceExceptThoseInUse() throws IOException {
        attachToSubnet();
        Set<String> used = new HashSet<>(Set.of(SUBNET));
        for (int i = 0; i < 63; i++) {
            assertTrue(
                    used.add(
                            on(a).call(
                                            Routes.CREATE_NETWORK,
                                            new NetworkRequest("n" + i, null, false))
                                    .get()
                                    .networks()
                                    .getFirst()
                                    .subnet()));
        }
        assertRefused(
                "all isolated subnets",
                () -> on(a).call(Routes.CREATE_NETWORK, new NetworkRequest("last", null, false)));
        assertRefused(
                "containers, devices or exposed machines on b",
                () -> on(a).call(Routes.CREATE_NETWORK, new NetworkRequest("last", SUBNET, false)));
    }

    @Test
    void refusesBadInput() {
        for (String name : List.of("", "warren", "host", "../x", "a b", "x".repeat(64))) {
            assertRefused(
                    "invalid or reserved",
                    () -> on(a).call(Routes.CREATE_NETWORK, new NetworkRequest(name, null, false)));
        }
        for (String subnet :
                List.of(
                        "",
                        "x",
                        "10.100.0.0/16",
                        "10.100.1.0/24",
                        "10.100.200.1/24",
                        "10.100.200.0/25",
                        "fd00::/64")) {
            assertRefused(
                    "no such isolated subnet",
                    () ->
                            on(a).call(
                                            Routes.CREATE_NETWORK,
                                            new NetworkRequest("x", subnet, false)));
        }
        assertRefused(
                "no network named",
                () -> on(a).call(Routes.REMOVE_NETWORK, new NetworkRequest("x", null, false)));
    }

    private void attachToSubnet() throws IOException {
        b.host().containers().add("/run/netns/db", 1);
        b.daemon().call(Routes.ATTACH, new AttachRequest("db", "/run/netns/db", SUBNET, null));
        agents.pass(Duration.ofSeconds(1));
    }
}
