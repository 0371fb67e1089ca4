// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static warren.cluster.gossip.WireDecoder.SENDER;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import warren.cluster.join.Invitation;
import warren.cluster.join.InvitationId;
import warren.cluster.node.HostPort;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.Nodes;
import warren.net.PublicKey;
import warren.net.WebSocketUrl;

/// [ExtensionSamples] with the records of an entry point and an ephemeral node, invitations and the
/// epoch exchange.
final class EntryPointSamples {
    static void main() {
        ExtensionSamples.main();
        WebSocketUrl url = WebSocketUrl.parse("wss://entry.example:8443/warren#" + "ab".repeat(32));
        NodeRecord record =
                NodeRecord.signWithOptionalFields(
                        WireDecoder.entry(SENDER).record.content(),
                        new PublicKey(Nodes.secret(5).toBytes()),
                        url,
                        null,
                        SENDER,
                        Nodes.CLUSTER);
        print("entry-point-record", record.toBytes());
        NodeRecord ephemeral =
                NodeRecord.signWithOptionalFields(
                        record.content(), null, null, Duration.ofHours(20), SENDER, Nodes.CLUSTER);
        print("ephemeral-record", ephemeral.toBytes());

        List<HostPort> seeds = List.of(new HostPort("192.0.2.1", 51821));
        Invitation invitation = Invitation.issue(Nodes.CLUSTER, SENDER, new InvitationId(1), seeds);
        print("invitation", invitation.encode().getBytes(US_ASCII));
        print("invitation", invitation.withEntryPoint(url).encode().getBytes(US_ASCII));

        byte[] request = EntryPointDecoder.epochRequest(EntryPointDecoder.epochExchange());
        print("epoch-request", request);
        print("epoch-reply", EntryPointDecoder.epochReply(request, new ArrayList<>()));
    }

    private static void print(String format, byte[] bytes) {
        String sample = Base64.getEncoder().encodeToString(bytes);
        IO.println(String.join("\t", format, sample, EntryPointDecoder.decode(format, bytes)));
    }
}
