// SPDX-License-Identifier: Apache-2.0
package warren.cluster.secret;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.Arrays;
import javax.security.auth.Destroyable;
import warren.cluster.node.Identity;
import warren.cluster.node.IdentityKey;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.WireWriter;
import warren.net.PresharedKey;
import warren.wireguard.Hkdf;

/// The keys that two nodes share. No other node can derive them, whatever secrets it knows. Both
/// nodes derive the same keys.
///
/// ```
/// shared = X25519(agreement keys of both)
/// (preshared key, gossip key) =
///     HKDF-BLAKE2s(secret, "warren pair 2" | number | lesser | greater | shared)
/// ```
///
/// `lesser` and `greater` are the raw identities in the order of their bytes. If either node
/// is a worker, `secret` is the [WorkerSecret].
public final class PairKeys implements Destroyable {
    private static final byte[] LABEL = "warren pair 2".getBytes(US_ASCII);
    private static final int LENGTH = 32;

    private final byte[] presharedKey;
    private final byte[] gossipKey;

    private PairKeys(byte[] presharedKey, byte[] gossipKey) {
        this.presharedKey = presharedKey;
        this.gossipKey = gossipKey;
    }

    /// Derives the keys that `self` shares with `other`, which takes a tenth of a millisecond.
    public static PairKeys derive(EpochSecret secret, Identity self, NodeRecord other) {
        IdentityKey one = self.key();
        IdentityKey two = other.identity();
        boolean inOrder = one.compareTo(two) <= 0;
        byte[] shared = self.agree(other.agreementKey());
        WireWriter input =
                new WireWriter()
                        .put(LABEL)
                        .u32(secret.number())
                        .put((inOrder ? one : two).toBytes())
                        .put((inOrder ? two : one).toBytes())
                        .put(shared);
        EpochSecret common = other.isWorker() ? secret.forWorkers() : secret;
        byte[] key = common.toBytes();
        if (other.isWorker()) {
            common.destroy();
        }
        byte[] message = input.toBytes();
        byte[] presharedKey = new byte[LENGTH];
        byte[] gossipKey = new byte[LENGTH];
        Hkdf hkdf = new Hkdf();
        hkdf.kdf2(key, message, presharedKey, gossipKey);
        hkdf.wipe();
        input.wipe();
        Arrays.fill(shared, (byte) 0);
        Arrays.fill(message, (byte) 0);
        Arrays.fill(key, (byte) 0);
        return new PairKeys(presharedKey, gossipKey);
    }

    /// The key that WireGuard mixes into the handshakes of this pair; the caller destroys it.
    public PresharedKey presharedKey() {
        return new PresharedKey(presharedKey);
    }

    /// The key of the MAC on gossip datagrams; not a copy.
    public byte[] gossipKey() {
        return gossipKey;
    }

    @Override
    public void destroy() {
        Arrays.fill(presharedKey, (byte) 0);
        Arrays.fill(gossipKey, (byte) 0);
    }

    @Override
    public boolean isDestroyed() {
        int any = 0;
        for (byte b : gossipKey) {
            any |= b;
        }
        return any == 0;
    }

    @Override
    public String toString() {
        return "PairKeys(redacted)";
    }
}
