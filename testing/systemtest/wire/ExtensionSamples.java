// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import static warren.cluster.gossip.WireDecoder.RECEIVER;
import static warren.cluster.gossip.WireDecoder.SENDER;

import java.lang.reflect.Proxy;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import warren.cluster.join.JoinPipe;
import warren.cluster.join.JoinResponder;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.Nodes;
import warren.cluster.node.WireWriter;
import warren.cluster.probe.KeyNotice;
import warren.cluster.secret.Epoch;
import warren.net.PrivateKey;
import warren.wireguard.X25519;

/// [NetworkSamples] with key rotation and a migrated cluster's flat overlay.
final class ExtensionSamples {
    static void main() {
        NetworkSamples.main();
        NodeRecord rotating =
                NodeRecord.signWithOptionalFields(
                        WireDecoder.entry(SENDER).record.content(),
                        new X25519().publicKey(new PrivateKey(Nodes.secret(5).toBytes())),
                        null,
                        null,
                        SENDER,
                        Nodes.CLUSTER);
        print("next-key-record", rotating.toBytes());
        NodeRecord peer = WireDecoder.entry(RECEIVER).record;
        for (boolean request : List.of(true, false)) {
            print(
                    "key-notice",
                    new KeyNotice(request, KeyNotice.digest(peer.wireguardKeys()), rotating)
                            .seal(RECEIVER.key(), KeyNotice.pairKey(SENDER, peer), new Random(3)));
        }
        print("flat-join-reply", flatJoinReply());
    }

    private static byte[] flatJoinReply() {
        WireDecoder.RotatedCluster cluster = new WireDecoder.RotatedCluster();
        Object flat =
                Proxy.newProxyInstance(
                        ExtensionSamples.class.getClassLoader(),
                        new Class<?>[] {JoinResponder.Cluster.class},
                        (_, method, arguments) ->
                                method.getName().equals("descriptor")
                                        ? cluster.descriptor().withFlatNetwork(true)
                                        : method.invoke(cluster, arguments));
        WireWriter reply = new WireWriter();
        JoinPipe.run(
                WireDecoder.initiator(),
                new JoinResponder(
                        Nodes.CLUSTER,
                        cluster.epochs().stream().map(Epoch::clusterSecret).toList(),
                        RECEIVER,
                        (JoinResponder.Cluster) flat,
                        new Random(2)),
                _ -> {},
                JoinPipe.Middle.of(
                        request -> request,
                        bytes -> {
                            reply.put(bytes);
                            return bytes;
                        }));
        return reply.toBytes();
    }

    private static void print(String format, byte[] bytes) {
        IO.println(
                String.join(
                        "\t",
                        format,
                        Base64.getEncoder().encodeToString(bytes),
                        ExtensionDecoder.decode(format, bytes)));
    }
}
