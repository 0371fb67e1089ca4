// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import warren.cluster.join.EpochExchange;
import warren.cluster.join.Invitation;
import warren.cluster.join.JoinAction;
import warren.cluster.join.JoinResponder;
import warren.cluster.node.Capability;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.Nodes;

/// Adds further formats to [ExtensionDecoder]: an entry point's record and
/// invitation, an ephemeral node's record, and the epoch exchange.
final class EntryPointDecoder {
    private EntryPointDecoder() {}

    static String decode(String format, byte[] bytes) {
        return switch (format) {
            case "entry-point-record" -> {
                NodeRecord record = (NodeRecord) NodeRecord.parse(bytes);
                yield "%s %s access-rules=%s"
                        .formatted(
                                ExtensionDecoder.decode("next-key-record", bytes),
                                record.entryPoint(),
                                record.supports(Capability.ACCESS_RULES));
            }
            case "ephemeral-record" -> {
                NodeRecord record = (NodeRecord) NodeRecord.parse(bytes);
                yield "%s signed=%s expiry=%s"
                        .formatted(
                                record.forgetAfter(),
                                record.isSignedFor(Nodes.CLUSTER),
                                record.supports(Capability.EXPIRY));
            }
            case "invitation" -> {
                String text = new String(bytes, US_ASCII);
                Invitation invitation = Invitation.parse(text);
                yield "%s %s %s %s issuer=%s rewritten=%s"
                        .formatted(
                                invitation.cluster(),
                                invitation.id(),
                                invitation.seeds(),
                                invitation.entryPoint(),
                                invitation.issuer().equals(WireDecoder.SENDER.key()),
                                invitation.encode().equals(text));
            }
            case "epoch-request" -> {
                List<String> reports = new ArrayList<>();
                byte[] reply = epochReply(bytes, reports);
                yield reports + " " + Base64.getEncoder().encodeToString(reply);
            }
            case "epoch-reply" -> {
                try (EpochExchange exchange = epochExchange()) {
                    epochRequest(exchange);
                    exchange.onBytes(bytes);
                    yield "epoch=" + exchange.peerEpoch().orElseThrow();
                }
            }
            default -> ExtensionDecoder.decode(format, bytes);
        };
    }

    static EpochExchange epochExchange() {
        return new EpochExchange(
                Nodes.CLUSTER, WireDecoder.SENDER, WireDecoder.entry(WireDecoder.RECEIVER).record);
    }

    /// The ephemeral key is fixed, so that a recorded reply can be replayed.
    static byte[] epochRequest(EpochExchange exchange) {
        return exchange.start(7, new Random(1));
    }

    /// @param reports receives the member and the epoch that the responder read
    static byte[] epochReply(byte[] request, List<String> reports) {
        JoinResponder responder = WireDecoder.responder();
        responder.exchangeEpochsWith(
                new EpochExchange.Peers() {
                    @Override
                    public List<NodeRecord> members() {
                        return List.of(WireDecoder.entry(WireDecoder.SENDER).record);
                    }

                    @Override
                    public void reported(NodeId member, int epoch) {
                        reports.add(member + " epoch=" + epoch);
                    }
                });
        return ((JoinAction.Send) responder.onBytes(request).getFirst()).bytes();
    }
}
