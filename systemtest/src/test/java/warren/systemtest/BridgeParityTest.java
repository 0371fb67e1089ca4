// SPDX-License-Identifier: Apache-2.0
package warren.systemtest;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import warren.lab.Docker;
import warren.lab.DockerCluster;
import warren.lab.UpstreamDns;

/// Runs [ParityScenarios] across two Warren hosts, and on the bridges of a third host without
/// Warren. Both must give the expected result.
///
/// `-Dwarren.scenario=REGEX` selects scenarios by name.
@Tag("root")
@Tag("long")
final class BridgeParityTest {
    @AutoClose
    private final DockerCluster cluster = new DockerCluster(Dist.launcher(), "--live-restore");

    @AutoClose private final Docker plain = new Docker(cluster.addHost("plain", 3));
    private final List<UpstreamDns> upstreams = new ArrayList<>();
    private final Deployment bridge = new Deployment(plain, plain, "--driver=bridge");
    private final Deployment warren =
            new Deployment(cluster.onA, cluster.onB, "--driver=warren --ipam-driver=warren");

    @BeforeEach
    void startUpstreams() {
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
    }

    @AfterEach
    void stopUpstreams() throws IOException {
        for (UpstreamDns upstream : upstreams) {
            upstream.close();
        }
    }

    @TestFactory
    Stream<DynamicTest> warrenBehavesLikeABridge() {
        plain.start("--live-restore");
        bridge.createNetwork("warren");
        Stream.of(bridge, warren).parallel().forEach(ParityScenarios::prepare);
        Pattern selected = Pattern.compile(System.getProperty("warren.scenario", ""));
        return ParityScenarios.all()
                .filter(it -> selected.matcher(it.name()).find())
                .map(it -> DynamicTest.dynamicTest(it.name(), () -> compare(it)));
    }

    private void compare(ParityScenarios.Scenario scenario) {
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
