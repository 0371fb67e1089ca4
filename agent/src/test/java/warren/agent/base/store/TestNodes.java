// SPDX-License-Identifier: Apache-2.0
package warren.agent.base.store;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import warren.cluster.node.ClusterDescriptor;
import warren.cluster.node.ClusterId;
import warren.cluster.node.HostPort;
import warren.cluster.node.Identity;
import warren.cluster.node.KnownNode;
import warren.cluster.node.NodeContent;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.OverlayNetwork;
import warren.cluster.secret.ClusterSecret;
import warren.net.PrivateKey;
import warren.wireguard.X25519;

/// Nodes created from a seed: the same seed gives the same node.
public final class TestNodes {
    public static final ClusterId CLUSTER = new ClusterId(0x1122334455L);

    public static final ClusterDescriptor DESCRIPTOR =
            new ClusterDescriptor(CLUSTER, "test", OverlayNetwork.DEFAULT, 1);

    private TestNodes() {}

    public static ClusterSecret secret() {
        byte[] bytes = new byte[ClusterSecret.LENGTH];
        Arrays.fill(bytes, (byte) 42);
        return new ClusterSecret(1, bytes);
    }

    public static SavedNode node(String name, int seed, NodeRecord... others) {
        Random random = new Random(seed);
        Identity identity = Identity.generate(random);
        byte[] key = new byte[32];
        random.nextBytes(key);
        PrivateKey tunnelKey = new PrivateKey(key);
        NodeContent content =
                new NodeContent(
                        1,
                        seed,
                        name,
                        new X25519().publicKey(tunnelKey),
                        List.of(HostPort.parse("192.0.2." + seed, 51820)),
                        51821,
                        List.of(),
                        List.of(1));
        return new SavedNode(
                identity,
                tunnelKey,
                List.of(secret()),
                new NodeSettings(
                        name,
                        List.of(),
                        List.of(HostPort.parse("seed.example", 51821)),
                        List.of(),
                        null),
                DESCRIPTOR,
                NodeRecord.sign(content, identity, CLUSTER),
                Stream.of(others).map(KnownNode::unheard).toList());
    }

    /// Saves all files of a node, in the order used for a new one.
    public static void save(NodeFiles files, SavedNode node) throws IOException {
        files.saveKeys(
                node.identity(),
                node.tunnelKey(),
                node.cluster().id(),
                node.secrets(),
                node.settings());
        files.saveRecords(node.cluster(), node.own(), node.others());
    }
}
