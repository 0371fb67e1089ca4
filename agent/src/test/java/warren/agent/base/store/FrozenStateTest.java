// SPDX-License-Identifier: Apache-2.0
package warren.agent.base.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import warren.agent.machine.container.Containers;
import warren.agent.machine.container.FakeAttacher;
import warren.agent.machine.container.Readiness;
import warren.agent.machine.migration.Migration;
import warren.agent.machine.tunnel.KeyOwners;
import warren.cluster.node.ClusterDescriptor;
import warren.cluster.node.KnownNode;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.OverlayNetwork;
import warren.cluster.secret.EpochSecret;
import warren.cluster.secret.Epochs;
import warren.cluster.store.PendingPeer;
import warren.net.IpPrefix;
import warren.wireguard.X25519;

/// State written by earlier commits opens with the content that those commits reported.
final class FrozenStateTest {
    @TempDir Path directory;

    @ParameterizedTest
    @CsvSource({
        "4000774, true",
        "3e15212, false",
        "110ed4d3, false",
        "44c7da73, false",
        "542508b9, false",
        "82335dca, false"
    })
    void loadsCompletely(String commit, boolean flat) throws IOException {
        String sample = commit + "/b";
        JsonNode status = StateSamples.status(sample, "");
        NodeFiles files = StateSamples.copy(sample, directory);
        Migration.run(files);
        SavedNode node = files.load();
        ClusterDescriptor cluster = node.cluster();

        assertEquals(status.at("/cluster").stringValue(), cluster.id().toString());
        assertEquals("a", cluster.name());
        assertEquals(new OverlayNetwork(IpPrefix.parse("10.100.0.0/16"), flat), cluster.network());
        assertEquals(StateSamples.id(sample), node.identity().id().toString());
        assertEquals(
                status.at("/node/address").stringValue(),
                NodeAddress.of(cluster.id(), node.identity().id()).toString());
        assertEquals(
                status.at("/node/publicKey").stringValue(),
                new X25519().publicKey(node.tunnelKey()).toBase64());
        assertTrue(node.own().isSignedFor(cluster.id()));
        assertEquals("b", node.settings().name());
        assertEquals("[192.168.0.3:51820]", node.settings().endpoints().toString());
        assertEquals("192.168.0.2:51821", node.settings().seeds().getFirst().toString());

        assertEquals(List.of(3, 2, 1), node.secrets().stream().map(EpochSecret::number).toList());
        assertEquals(
                node.own().content().epochs(),
                node.secrets().stream().map(EpochSecret::tag).toList());
        assertTrue(new Epochs(files.secrets().epochs()).isSound(cluster.id()));
        assertEquals(
                List.of("e " + status.at("/secret/evicted/0/id").stringValue()),
                files.secrets().evictions().stream()
                        .map(it -> it.name() + " " + it.evicted())
                        .toList());

        Containers containers = containers(files);
        assertEquals("{web=10.100.200.2}", containers.allocations().toString());
        assertEquals(node.own().content().claims(), containers.claims());
        assertNotNull(containers.hostAddress());
        assertEquals(
                List.of("web /run/netns/web eth0 10.100.200.2"),
                containers.all().stream()
                        .map(
                                it ->
                                        "%s %s %s %s"
                                                .formatted(
                                                        it.title(),
                                                        it.netns(),
                                                        it.interfaceName(),
                                                        it.address()))
                        .toList());
    }

    @ParameterizedTest
    @CsvSource({"4000774/b", "110ed4d3/migrated"})
    void format1KeepsItsPeersAndItsFlatOverlay(String sample) throws IOException {
        NodeFiles files = StateSamples.copy(sample, directory);
        Migration.run(files);
        assertTrue(files.load().cluster().network().flat());
        Map<String, PendingPeer> peers = new TreeMap<>();
        files.pendingPeers(files.load().cluster().id()).forEach(it -> peers.put(it.name(), it));

        assertEquals(Set.of("a", "c"), peers.keySet());
        assertEquals(StateSamples.id("4000774/c"), peers.get("c").id().toString());
        assertEquals("[192.168.0.4:51821]", peers.get("c").joinAddresses().toString());
        assertTrue(peers.get("c").claims().contains(IpPrefix.parse("10.100.0.4/32")));
    }

    @Test
    void format2KeepsItsPeersAndOptionalFilesWithoutARewrite() throws IOException {
        NodeFiles files = StateSamples.copy("3e15212/b", directory);
        Migration.run(files);
        SavedNode node = files.load();
        List<NodeRecord> peers = node.others().stream().map(KnownNode::record).toList();

        assertEquals(List.of("a", "c"), peers.stream().map(NodeRecord::name).sorted().toList());
        assertTrue(peers.stream().allMatch(peer -> peer.isSignedFor(node.cluster().id())));
        assertEquals(
                Map.of(peers.getFirst().content().wireguardKey(), peers.getFirst().id()),
                KeyOwners.file(files.directory()).load());
        assertEquals("[10.9.0.0/24]", node.settings().trusted().toString());
        assertEquals("wg0", files.interfaceFor("wg0"));
        assertTrue(files.isDockerEnabled() && files.isCniEnabled());
        assertEquals(
                StateSamples.contents(StateSamples.path("3e15212/b")),
                StateSamples.contents(directory));
    }

    @ParameterizedTest
    @CsvSource({"542508b9/runner", "82335dca/runner"})
    void anEphemeralNodeKeepsItsTimeout(String sample) throws IOException {
        SavedNode node = StateSamples.copy(sample, directory).load();
        assertEquals(Duration.ofHours(2), node.settings().forgetAfter());
        assertEquals(Duration.ofHours(2), node.own().forgetAfter());
    }

    @ParameterizedTest
    @CsvSource({"542508b9/runner", "82335dca/runner"})
    void containersKeepTheirReadinessAndShares(String sample) throws IOException {
        var shop = containers(StateSamples.copy(sample, directory)).all().iterator().next();
        assertEquals(Readiness.STARTING, shop.readiness());
        assertEquals(
                List.of(StateSamples.status(sample, "/shared").stringValue() + " STARTING"),
                shop.names().availability().shares().stream()
                        .map(it -> it.id() + " " + it.readiness())
                        .toList());
    }

    @ParameterizedTest
    @CsvSource({"44c7da73/gateway", "542508b9/gateway", "82335dca/gateway"})
    void containersKeepTheirAccessRules(String sample) throws IOException {
        Containers containers = containers(StateSamples.copy(sample, directory));
        assertEquals(
                List.of("api admits cache, *:8080"),
                containers.all().stream().map(it -> it.title() + " admits " + it.rule()).toList());
    }

    private static Containers containers(NodeFiles files) throws IOException {
        SavedNode node = files.load();
        return new Containers(
                files.directory(),
                new FakeAttacher(null),
                node.cluster().id(),
                node.cluster().network(),
                node.identity().id(),
                new Random(1));
    }
}
