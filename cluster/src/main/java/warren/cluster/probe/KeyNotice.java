// SPDX-License-Identifier: Apache-2.0
package warren.cluster.probe;

import java.util.Arrays;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.Identity;
import warren.cluster.node.IdentityKey;
import warren.cluster.node.LabelledHash;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.WireReader;
import warren.cluster.node.WireWriter;
import warren.cluster.node.WireguardKeys;
import warren.wireguard.ChaCha20Poly1305;

/// Carries a node's record to a peer outside the tunnel. The tunnel cannot carry the record while
/// the two nodes disagree on a WireGuard key.
///
/// ```
/// probe magic (4) | 3 (1) | sender alias (8) | recipient alias (8) | nonce (24) | sealed body
/// body: 1 request or 2 reply (1) | digest (8) | length (2) | record | zero padding
/// ```
///
/// Requests are padded to the maximum length, so a replayed one causes no amplification.
///
/// @param held the [#digest] of the recipient's keys, as the sender knows them
/// @param record the sender's record. Its signature has not been verified
public record KeyNotice(boolean request, long held, NodeRecord record) {
    private static final int KIND = 3;
    private static final int REQUEST = 1;
    private static final int REPLY = 2;
    private static final int HEADER_LENGTH = 21;
    private static final int BODY_AT = HEADER_LENGTH + ChaCha20Poly1305.XNONCE_LENGTH;
    private static final int MAX_BODY = 11 + NodeRecord.MAX_LENGTH;

    /// The unencrypted part, by which a relay forwards the notice.
    public record Header(long sender, long recipient) {
        /// Null if the datagram is not a key notice.
        public static @Nullable Header of(byte[] datagram) {
            int body = datagram.length - BODY_AT - ChaCha20Poly1305.TAG_LENGTH;
            WireReader in = new WireReader(datagram);
            return body > 0 && body <= MAX_BODY && in.u32() == Probe.MAGIC && in.u8() == KIND
                    ? new Header(in.u64(), in.u64())
                    : null;
        }
    }

    /// Identifies a node to members without revealing its ID.
    public static long alias(IdentityKey node) {
        return new WireReader(LabelledHash.of(8, "warren key notice alias", node.toBytes())).u64();
    }

    public static long digest(WireguardKeys keys) {
        WireWriter all = new WireWriter();
        keys.all().forEach(key -> all.put(key.toBytes()));
        return new WireReader(LabelledHash.of(8, "warren key notice digest", all.toBytes())).u64();
    }

    /// The key that encrypts notices between two nodes; the caller wipes it. The key depends only
    /// on the nodes' identities, so no rotation changes it.
    public static byte[] pairKey(Identity self, NodeRecord peer) {
        byte[] shared = self.agree(peer.agreementKey());
        try {
            return LabelledHash.of(ChaCha20Poly1305.KEY_LENGTH, "warren key notice 1", shared);
        } finally {
            Arrays.fill(shared, (byte) 0);
        }
    }

    /// @param random cryptographically strong
    public byte[] seal(IdentityKey recipient, byte[] pairKey, RandomGenerator random) {
        byte[] header =
                new WireWriter()
                        .u32(Probe.MAGIC)
                        .u8(KIND)
                        .u64(alias(record.identity()))
                        .u64(alias(recipient))
                        .toBytes();
        byte[] nonce = new byte[ChaCha20Poly1305.XNONCE_LENGTH];
        random.nextBytes(nonce);
        byte[] body =
                new WireWriter()
                        .u8(request ? REQUEST : REPLY)
                        .u64(held)
                        .u16(record.length())
                        .put(record.toBytes())
                        .toBytes();
        byte[] sealed =
                ChaCha20Poly1305.sealExtended(
                        pairKey, nonce, request ? Arrays.copyOf(body, MAX_BODY) : body, header);
        return new WireWriter().put(header).put(nonce).put(sealed).toBytes();
    }

    /// Null unless the datagram is an authentic notice that contains a record of `sender`.
    public static @Nullable KeyNotice open(byte[] datagram, IdentityKey sender, byte[] pairKey) {
        if (Header.of(datagram) == null) {
            return null;
        }
        byte[] body =
                ChaCha20Poly1305.openExtended(
                        pairKey,
                        Arrays.copyOfRange(datagram, HEADER_LENGTH, BODY_AT),
                        Arrays.copyOfRange(datagram, BODY_AT, datagram.length),
                        Arrays.copyOf(datagram, HEADER_LENGTH));
        KeyNotice notice = body == null ? null : parse(body);
        return notice != null && notice.record.identity().equals(sender) ? notice : null;
    }

    static @Nullable KeyNotice parse(byte[] body) {
        WireReader in = new WireReader(body);
        int kind = in.u8();
        long held = in.u64();
        byte[] bytes = in.take(in.u16());
        boolean valid =
                !in.failed() && (kind == REPLY || (kind == REQUEST && body.length == MAX_BODY));
        return valid && NodeRecord.parse(bytes) instanceof NodeRecord record
                ? new KeyNotice(kind == REQUEST, held, record)
                : null;
    }
}
