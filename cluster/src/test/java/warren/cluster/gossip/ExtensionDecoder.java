// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import static warren.cluster.gossip.WireDecoder.RECEIVER;
import static warren.cluster.gossip.WireDecoder.SENDER;

import java.util.List;
import warren.cluster.join.JoinAction;
import warren.cluster.join.JoinInitiator;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.WireguardKeys;
import warren.cluster.probe.KeyNotice;
import warren.net.PublicKey;

/// Adds the formats of key rotation and flat overlays to [WireDecoder].
final class ExtensionDecoder {
    private ExtensionDecoder() {}

    static String decode(String format, byte[] bytes) {
        return switch (format) {
            case "next-key-record" -> keys((NodeRecord) NodeRecord.parse(bytes));
            case "key-notice" -> keyNotice(bytes);
            case "flat-join-reply" -> {
                JoinInitiator initiator = WireDecoder.initiator();
                initiator.start();
                JoinAction.Joined joined = (JoinAction.Joined) initiator.onBytes(bytes).getLast();
                yield "flat=" + joined.cluster().network().flat();
            }
            default -> WireDecoder.decode(format, bytes);
        };
    }

    private static String keyNotice(byte[] bytes) {
        byte[] key = KeyNotice.pairKey(RECEIVER, WireDecoder.entry(SENDER).record);
        KeyNotice notice = KeyNotice.open(bytes, SENDER.key(), key);
        if (notice == null) {
            return "invalid";
        }
        KeyNotice.Header expected =
                new KeyNotice.Header(
                        KeyNotice.alias(SENDER.key()), KeyNotice.alias(RECEIVER.key()));
        WireguardKeys held = WireDecoder.entry(RECEIVER).record.wireguardKeys();
        return "request=%s addressed=%s held=%s %s"
                .formatted(
                        notice.request(),
                        expected.equals(KeyNotice.Header.of(bytes)),
                        notice.held() == KeyNotice.digest(held),
                        keys(notice.record()));
    }

    private static String keys(NodeRecord record) {
        List<String> keys = record.wireguardKeys().all().stream().map(PublicKey::toBase64).toList();
        return WireDecoder.decode("record", record.toBytes()) + " " + keys;
    }
}
