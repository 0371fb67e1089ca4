// SPDX-License-Identifier: Apache-2.0
package warren.cluster;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Random;

/// Prints samples of the retired protocol: format and bytes in Base64, separated by a tab.
final class RetiredSamples {
    static void main() {
        Identity sender = Nodes.identity(1);
        ClusterSecret secret = Nodes.secret(1);
        NodeRecord record = Nodes.record(sender, "alpha", 3);
        print("record", record.toBytes());
        print(
                "token",
                new JoinToken(Nodes.CLUSTER, secret, record.content().endpoints())
                        .encode()
                        .getBytes(StandardCharsets.US_ASCII));

        MemberEntry from = new MemberEntry(record, MemberState.ALIVE, 5, 0);
        MemberEntry to =
                new MemberEntry(
                        Nodes.record(Nodes.identity(2), "beta", 3), MemberState.ALIVE, 5, 0);
        print(
                "datagram",
                new GossipSeal(sender, List.of(secret))
                        .seal(
                                to,
                                from,
                                GossipLayout.PING,
                                42,
                                new WireWriter().put(GossipUpdate.node(from))));

        byte[] hello =
                sent(
                        new JoinInitiator(
                                        "seed",
                                        Nodes.CLUSTER,
                                        secret,
                                        sender,
                                        record,
                                        new Random(1))
                                .start());
        print("join-request", hello);
        hello[3]++; // the next version
        print(
                "join-reply",
                sent(
                        new JoinResponder(
                                        Nodes.CLUSTER, List.of(secret), sender, null, new Random(2))
                                .onBytes(hello)));

        ClusterSecret next = new ClusterSecret(2, Nodes.secret(2).toBytes());
        print("rotation", Rotation.sign(next, 0, sender, Nodes.CLUSTER).toBytes());
    }

    private static byte[] sent(List<JoinStep> steps) {
        return ((JoinStep.Send) steps.getFirst()).bytes();
    }

    private static void print(String format, byte[] bytes) {
        IO.println(format + "\t" + Base64.getEncoder().encodeToString(bytes));
    }
}
