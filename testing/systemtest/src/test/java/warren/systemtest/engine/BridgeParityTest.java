// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.engine;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestMethodOrder;
import warren.lab.Docker;
import warren.lab.DockerCluster;
import warren.lab.UpstreamDns;
import warren.systemtest.Deployment;
import warren.systemtest.DiscoveryChecks;
import warren.systemtest.Dist;
import warren.systemtest.ParityScenarios;
import warren.systemtest.Upstreams;

/// Runs [ParityScenarios] across two Warren hosts, and on the bridges of a third host without
/// Warren. Both must give the expected result. [DockerDnsChecks] and [EngineChecks] share the
/// cluster.
///
/// `-Dwarren.scenario=REGEX` selects scenarios and DNS checks by name. The order puts tests last
/// that remove containers or reconfigure a daemon; none depends on an earlier one.
@Tag("root")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("docker")
@Tag("long")
final class BridgeParityTest {
    private static final Pattern SELECTED =
            Pattern.compile(System.getProperty("warren.scenario", ""));
    private static final List<UpstreamDns> upstreams = new ArrayList<>();

    @AutoClose private static DockerCluster cluster;
    private static Deployment bridge;
    private static Deployment warren;

    @BeforeAll
    static void startHosts() {
        cluster = new DockerCluster(Dist.launcher(), ParityScenarios.DOCKERD_OPTIONS);
        Docker plain = new Docker(cluster.addHost("plain", 3));
        upstreams.add(Upstreams.onGateway(cluster));
        upstreams.add(Upstreams.start(cluster.gateway, "fd09::9", Upstreams.EXTERNAL));
        upstreams.add(
                Upstreams.start(
                        cluster.addHost("resolver", 10),
                        ParityScenarios.OTHER_RESOLVER,
                        ParityScenarios.OTHER_ANSWER));
        for (Docker host : List.of(plain, cluster.onA)) {
            upstreams.add(Upstreams.start(host.machine(), "127.0.0.53", Upstreams.EXTERNAL));
        }
        plain.start(ParityScenarios.DOCKERD_OPTIONS);
        bridge = Deployment.onBridges(plain, cluster.gateway);
        warren = Deployment.onWarren(cluster);
        bridge.createNetwork("warren");
        Stream.of(bridge, warren).parallel().forEach(ParityScenarios::prepare);
    }

    @AfterAll
    static void stopUpstreams() throws IOException {
        for (UpstreamDns upstream : upstreams) {
            upstream.close();
        }
    }

    @TestFactory
    @Order(1)
    Stream<DynamicTest> warrenBehavesLikeABridge() {
        return selected(ParityScenarios.core().map(BridgeParityTest::comparison));
    }

    @Test
    @Order(2)
    void containersOfAllEnginesReachAndResolveEachOther() {
        new EngineChecks(cluster, warren).containersReachAndResolveEachOther();
    }

    @Test
    @Order(2)
    void anIsolatedContainerReachesOnlyDockersPublishedPortsOnItsNode() {
        new EngineChecks(cluster, warren).anIsolatedContainerReachesOnlyDockersPublishedPorts();
    }

    @Test
    @Order(3)
    void agentDetectsPodmanAndContainerdExits() {
        new EngineChecks(cluster, warren).agentDetectsContainerExits();
    }

    @TestFactory
    @Order(4)
    Stream<DynamicTest> dnsDoesMoreThanOnABridge() {
        return selected(new DockerDnsChecks(cluster, warren).all());
    }

    @Test
    @Order(5)
    void dockerListsAnotherHostsContainerThroughDiscovery() {
        new DiscoveryChecks(cluster).dockerListsAnotherHostsContainer();
    }

    @TestFactory
    @Order(6)
    Stream<DynamicTest> warrenBehavesLikeABridgeUnderLoadAndWithOtherSettings() {
        return selected(ParityScenarios.extended().map(BridgeParityTest::comparison));
    }

    private static Stream<DynamicTest> selected(Stream<DynamicTest> tests) {
        return tests.filter(it -> SELECTED.matcher(it.getDisplayName()).find());
    }

    private static DynamicTest comparison(ParityScenarios.Scenario scenario) {
        return DynamicTest.dynamicTest(scenario.name(), () -> compare(scenario));
    }

    private static void compare(ParityScenarios.Scenario scenario) {
        var onBridge = CompletableFuture.supplyAsync(() -> run(scenario, bridge));
        assertAll(
                scenario.name(),
                () ->
                        assertEquals(
                                scenario.expected(), run(scenario, warren), "across Warren hosts"),
                () -> assertEquals(scenario.expected(), onBridge.join(), "on a bridge"));
    }

    private static String run(ParityScenarios.Scenario scenario, Deployment deployment) {
        return deployment.normalize(scenario.action().apply(deployment));
    }
}
